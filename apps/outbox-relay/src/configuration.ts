import { field, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3002),
  POLL_INTERVAL_MS: field
    .delay({ min: 10 })
    .default(250)
    .describe(
      'Delay between two polls of the outbox when no notification arrives, twice that in a busy shop, and eight times that in an idle one.',
    ),
  BATCH_MAX_MESSAGES: field
    .integer({ min: 1, max: 1000 })
    .default(500)
    .describe('Maximum number of messages per claim.'),
  LEASE_MS: field
    .duration({ min: 1000 })
    .default(30_000)
    .describe('Maximum time for publishing a message, and for which a claim is valid without a renewal.'),
  METADATA_MAX_AGE_MS: field
    .duration()
    .default(5000)
    .describe('Maximum time until the service notices new partitions.'),
});

export type Configuration = z.infer<typeof configurationSchema>;
