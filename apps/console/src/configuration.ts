import { fileURLToPath } from 'node:url';
import { featuredEventsField, partitionKeyTypes } from '@seatlog/booking';
import { bearerSecretField, field, giveWayFields, redisFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3005),
  ...redisFields,
  ...giveWayFields,
  SHOP_URL: field.httpUrl.describe(
    'Address of the shop in browsers, whose pages may read journeys and audits and set the ghost buyers.',
  ),
  BOOKING_API_URL: field.httpUrl
    .optional()
    .describe('Address at which the console reaches the booking API to issue tickets, if that is not SHOP_URL.'),
  CONSOLE_URL: field.httpUrl.describe('Address of this console in browsers.'),
  FEATURED_EVENTS: featuredEventsField,
  OPERATOR_SECRET: bearerSecretField
    .optional()
    .describe('Secret for the routes that change the system or show orders and mail, which are closed without it.'),
  DOOR_SECRET: bearerSecretField
    .optional()
    .describe('The door secret of the booking API, for the link that operators pass on.'),
  PROTECT_CONSOLE: field.boolean.default(false).describe('Requires OPERATOR_SECRET on all routes of the console.'),
  PUBLIC_SHOP: field.boolean
    .default(false)
    .describe('Turns PROTECT_CONSOLE on, and refuses to start without it or with lab controls.'),
  MAP_URL: field.httpUrl
    .optional()
    .describe('Address of the seat projector, without which journeys end at the database.'),
  PUBLIC_MAP_URL: field.httpUrl.optional().describe('Address of the seat projector in browsers, if it is not MAP_URL.'),
  CONSOLE_KEY: field.key().optional().describe('Key of the seat projector, for rebuilding the seat map.'),
  BROKER_HTTP_URLS: field.httpUrls
    .optional()
    .describe(
      "URLs of the HTTP ports of Seatlog's brokers, separated by commas, without which the console uses only Kafka's protocol.",
    ),
  // The default is the same from `src` and from `dist`.
  PAGES_FOLDER: field.path
    .default(fileURLToPath(new URL('../../web/dist/console', import.meta.url)))
    .describe('Folder with the built pages of the console.'),
  SEATLOG_LAB: field.boolean
    .default(false)
    .describe('Allows the console to change the system, which it otherwise only watches.'),
  STAGE_URL: field.httpUrl
    .optional()
    .describe(
      'Control port of the process that started the system, without which ghost buyers and processes cannot be controlled.',
    ),
  STAGE_KEY: field.key().optional().describe('Key of the control port in STAGE_URL, if it is not OPERATOR_SECRET.'),
  CONSUMER_GROUP: field.name.default('db-writer').describe('Consumer group of the reservation workers.'),
  MAP_GROUP: field.name.default('seat-map').describe('Consumer group of the seat projector.'),
  REFUND_GROUP: field.name.default('refund-notifier').describe('Consumer group of the fulfilment service.'),
  PARTITION_KEY: field
    .choice(partitionKeyTypes)
    .default('seat')
    .describe('Key of the reservation records, which must be the same as in the reservation workers.'),
  SEAT_LOCK_TTL_MS: field
    .duration()
    .default(120_000)
    .describe('How long the seats of an order stay locked, which must be the same as in the booking API.'),
});

export type Configuration = z.infer<typeof configurationSchema>;

/** For a console without a sale. */
export const clusterSchema = configurationSchema.partial({ DATABASE_URL: true, REDIS_URL: true, SHOP_URL: true });

export type ClusterConfiguration = z.infer<typeof clusterSchema>;
