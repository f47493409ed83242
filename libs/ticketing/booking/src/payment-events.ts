/** Records of `payment-events`, by order id. All of them leave through the outbox (P3). */
import { z } from 'zod';
import { totalSchema } from './money.ts';
import { eventIdSchema, seatIdSchema } from './seat-id.ts';

const paymentFields = {
  version: z.literal(1),
  /** The same in every copy of a record. */
  messageId: z.uuid(),
  orderId: z.uuid(),
  eventId: eventIdSchema,
  paymentReference: z.string().min(1).max(128),
  /** The authorized amount. */
  total: totalSchema,
  occurredAt: z.int().nonnegative(),
};

export const paymentEventSchema = z.discriminatedUnion('type', [
  /** The order is confirmed. */
  z.object({ type: z.literal('CaptureRequested'), ...paymentFields }),
  /** Seats have ended, or the payment is a duplicate. It is cancelled if it has not been captured, and else refunded. */
  z.object({ type: z.literal('ReturnRequested'), ...paymentFields }),
  /** The provider has confirmed that the buyer has the money of these seats. `released`: it was never captured. */
  z.object({
    type: z.literal('PaymentReturned'),
    ...paymentFields,
    seatIds: z.array(seatIdSchema),
    amount: totalSchema.shape.amount,
    how: z.enum(['refunded', 'released']),
  }),
]);

export type PaymentEvent = z.infer<typeof paymentEventSchema>;
