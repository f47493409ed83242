import { partitionKeyTypes } from '@seatlog/booking';
import { field, groupFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3003),
  ...groupFields('refund-notifier'),
  METADATA_MAX_AGE_MS: field
    .duration()
    .default(5000)
    .describe('Maximum time until the service notices new partitions.'),
  PARTITION_KEY: field
    .choice(partitionKeyTypes)
    .default('seat')
    .describe('Key of the refund requests that this service repeats.'),
});

export type Configuration = z.infer<typeof configurationSchema>;
