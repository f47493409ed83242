import { partitionKeyTypes } from '@seatlog/booking';
import { groupFields, milliseconds, redisFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3001),
  ...redisFields,
  ...groupFields('db-writer'),
  /** Maximum number of events per transaction. */
  BATCH_MAX_RECORDS: z.coerce.number().int().min(1).max(1000).default(500),
  /**
   * Must be the same as in the booking API, because both use the same seat lock. The worker itself renews no locks.
   */
  SEAT_LOCK_TTL_MS: milliseconds(120_000),
  /** Time to publish the missing seats of an order. It is rejected once all records of that time have been processed. */
  ORDER_COMPLETION_TIMEOUT_MS: milliseconds(120_000),
  /** Maximum time until the service notices new partitions. Must be much shorter than a seat lock lasts. */
  METADATA_MAX_AGE_MS: milliseconds(5000),
  PARTITION_KEY: z.enum(partitionKeyTypes).default('seat'),
});

export type Configuration = z.infer<typeof configurationSchema>;
