import { bearerSecretField, clientFields, field } from '@seatlog/service';
import { z } from 'zod';

/** Kafka has the same limit. */
const MAX_REPLICAS = 32_767;
const MAX_RETRY_MS = 86_400_000;

const ownServer = field.choice(['with-overlay', 'without-overlay']).optional();

export const configurationSchema = z.object({
  ...clientFields,
  // No default, because the operator must decide how many broker failures to tolerate.
  REPLICATION_FACTOR: field.integer({ min: 1, max: MAX_REPLICAS }).describe('Replication factor of the topics.'),
  RETRY_FOR_MS: field
    .delay({ min: 0, max: MAX_RETRY_MS })
    .default(0)
    .describe('Time for which provisioning retries while the database or the brokers are slow or unreachable.'),
  SEED_DEMO_EVENT: field.boolean.default(false).describe('Puts the events of the demo on sale.'),
  PUBLIC_SHOP: field.boolean
    .optional()
    .describe(
      'Refuses SEED_DEMO_EVENT, and marks the database as that of a public shop, on which no demo starts. Only `false` removes the mark.',
    ),
  EVENTS_FOLDER: field.path
    .optional()
    .describe(
      'Folder of event files. A start creates their new events. It names each file that differs from its event, and so does `doctor`.',
    ),
  SEATLOG_COMMAND: z.string().optional().describe('How the log spells the command. Compose and Kubernetes set it.'),
  ALLOW_OTHER_TABLES: field.boolean
    .default(false)
    .describe('Creates the tables even if the database contains tables of another application.'),
  REBUILD_DATABASE: field.boolean
    .default(false)
    .describe('Creates the tables beside the topics of a shop that has lost its database and has no backup.'),
  OWN_POSTGRES: ownServer.describe('Set by Compose if DATABASE_URL is set. `without-overlay` is refused.'),
  OWN_REDIS: ownServer.describe('Like OWN_POSTGRES, for REDIS_URL.'),
  OWN_KAFKA: ownServer.describe('Like OWN_POSTGRES, for BROKERS.'),
  IGNORED_VARIABLES: z.string().optional().describe('Set by Compose to the variables that it ignores, for a warning.'),
  IGNORED_BY_OVERLAY: z.string().optional().describe('Like IGNORED_VARIABLES, for the overlay of a public shop.'),
  REDIS_URL: z.string().optional().describe('Only checked, together with OWN_REDIS.'),
  OPERATOR_SECRET_FILE: field.path.optional().describe('Like TOKEN_SECRET_FILE, for OPERATOR_SECRET.'),
  DOOR_SECRET_FILE: field.path.optional().describe('Like TOKEN_SECRET_FILE, for DOOR_SECRET.'),
  OPERATOR_SECRET: bearerSecretField.optional().describe('If it is set, the logged link to the console has no secret.'),
  DOOR_SECRET: bearerSecretField.optional().describe('If it is set, the logged link to the door has no secret.'),
  CONSOLE_URL: field.baseUrl
    .optional()
    .describe('Address of the console, for a link in the log, which has the generated secret only on localhost.'),
  SHOP_URL: field.baseUrl.optional().describe('Address of the shop, for such a link to the door.'),
  TOKEN_SECRET: z.string().optional().describe('Only checked, because a public shop does not use a generated one.'),
  TOKEN_SECRET_FILE: field.path
    .optional()
    .describe('File that stores a generated TOKEN_SECRET, for use with `node --env-file`.'),
});

export type Configuration = z.infer<typeof configurationSchema>;
