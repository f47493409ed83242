import { partitionKeyTypes } from '@seatlog/booking';
import { groupFields, milliseconds, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3003),
  ...groupFields('refund-notifier'),
  /** Maximum time until the service notices new partitions. */
  METADATA_MAX_AGE_MS: milliseconds(5000),
  /** Key of the refund requests that this service repeats. */
  PARTITION_KEY: z.enum(partitionKeyTypes).default('seat'),
});

export type Configuration = z.infer<typeof configurationSchema>;
