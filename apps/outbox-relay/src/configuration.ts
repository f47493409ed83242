import { milliseconds, serviceFields } from '@seatlog/service';
import { z } from 'zod';

export const configurationSchema = z.object({
  ...serviceFields(3002),
  /** Maximum delay between two polls of the outbox when no notification arrives. */
  POLL_INTERVAL_MS: z.coerce.number().int().min(10).default(250),
  /** Maximum number of messages per claim. */
  BATCH_MAX_MESSAGES: z.coerce.number().int().min(1).max(1000).default(100),
  /** How long a claim is valid. Must be longer than publishing can take. */
  LEASE_MS: z.coerce.number().int().min(1000).default(30_000),
  /** Maximum time until the service notices new partitions. */
  METADATA_MAX_AGE_MS: milliseconds(5000),
});

export type Configuration = z.infer<typeof configurationSchema>;
