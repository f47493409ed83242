import { partitionKeyTypes } from '@seatlog/booking';
import { paymentFields } from '@seatlog/payments';
import { field, giveWayFields, groupFields, serviceFields } from '@seatlog/service';
import { z } from 'zod';
import { mailFields } from './mail/configuration.ts';

export const configurationSchema = z.object({
  ...serviceFields(3003),
  ...groupFields('refund-notifier'),
  ...giveWayFields,
  METADATA_MAX_AGE_MS: field
    .duration()
    .default(5000)
    .describe('Maximum time until the service notices new partitions.'),
  PARTITION_KEY: field
    .choice(partitionKeyTypes)
    .default('seat')
    .describe('Key of the records that this service writes, which must be the same as in the booking API.'),
  ...mailFields,
  ERASE_CONTACTS_AFTER_MS: field
    .duration()
    .pipe(z.number().min(86_400_000, 'must be at least a day; add a unit, as in 30d'))
    .optional()
    .describe(
      'Time after the end of an event, such as 30d, at which the names, addresses and mails of its orders are erased.',
    ),
  ...paymentFields,
  PAYMENT_SETTLEMENT_PERCENT: field
    .integer({ min: 1, max: 100 })
    .default(50)
    .describe('Share of PAYMENT_RATE_LIMIT that this process uses for captures, cancellations and refunds.'),
  PAYMENT_CONCURRENCY: field
    .integer({ min: 1, max: 100_000 })
    .default(2000)
    .describe('Maximum number of payments for which this process waits at the same time.'),
  SETTLEMENT_TIMEOUT_MS: field
    .delay()
    .default(80_000)
    .describe('How long a capture, a cancellation or a refund may take before its outcome counts as unknown.'),
  PAYMENT_RECONCILE_INTERVAL_MS: field
    .delay({ min: 100 })
    .default(300_000)
    .describe(
      'Pause between two searches for unsettled payments, authorizations without an order, and refunds and disputes at the provider. After an hour without a payment, the provider is searched at most once an hour.',
    ),
  PAYMENT_ORPHAN_AGE_MS: field
    .duration()
    .default(1_800_000)
    .describe(
      'Age at which an authorization without an order is cancelled, which must be longer than a checkout can take.',
    ),
  WORKER_GROUP: field.name.default('db-writer').describe('Consumer group of the reservation workers.'),
});

export type Configuration = z.infer<typeof configurationSchema>;
