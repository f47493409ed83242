import { partitionKeyTypes } from '@seatlog/booking';
import { field, giveWayFields, redisFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

/** Shorter keys could be guessed. */
const MIN_KEY_LENGTH = 16;

export const configurationSchema = z.object({
  ...serviceFields(3004),
  ...redisFields,
  ...giveWayFields,
  CONSUMER_GROUP: field.name
    .default('seat-map')
    .describe('Group whose committed offsets only show the lag. Instances may share it.'),
  WORKER_GROUP: field.name
    .default('db-writer')
    .describe('Group of the reservation workers, whose offsets are the starting point if the topics are incomplete.'),
  PARTITION_KEY: field
    .choice(partitionKeyTypes)
    .default('seat')
    .describe('Key of the reservation records as in the booking API; with user, the topic seat-states is not used.'),
  SHOP_URL: field.httpUrl
    .default('http://localhost:8080')
    .describe('Address of the shop in browsers, whose pages alone can open the live streams.'),
  CONSOLE_KEY: field
    .key(MIN_KEY_LENGTH)
    .optional()
    .describe('Bearer token for `POST /halls/rebuild`, without which that route does not exist.'),
  CATALOGUE_REFRESH_MS: field.delay().default(1000).describe('Interval at which events are read from the database.'),
  MAX_VIEWERS: field.integer({ min: 1 }).default(15_000).describe('Maximum number of open live streams.'),
});

export type Configuration = z.infer<typeof configurationSchema>;
