import { z } from 'zod';
import { totalSchema } from '../payments/money.ts';

/** Entry in the ledger of the in-process simulator of a payment provider. */
export const paymentEntrySchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('authorized'),
    attemptId: z.string(),
    reference: z.string(),
    orderId: z.uuid(),
    /** Absent in the entries of releases that did not capture. */
    eventId: z.string().optional(),
    total: totalSchema,
  }),
  /** Also applies to an authorization that is granted later. */
  z.object({ type: z.literal('voided'), attemptId: z.string() }),
  z.object({ type: z.literal('captured'), attemptId: z.string(), total: totalSchema }),
  z.object({ type: z.literal('refunded'), attemptId: z.string(), refundId: z.string(), total: totalSchema }),
]);

export type PaymentEntry = z.infer<typeof paymentEntrySchema>;
