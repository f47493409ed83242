/** Records of `payment-events`, by order id. All of them leave through the outbox (P3), and none has personal data. */
import { z } from 'zod';
import { amountSchema, totalSchema } from '../payments/money.ts';
import { eventIdSchema, seatIdSchema } from '../seats/seat-id.ts';
import { paymentReferenceSchema } from './reservation-events.ts';

const paymentFields = {
  // A new optional field does not change the version.
  version: z.literal(1),
  messageId: z.uuid().describe('The same in every copy of a record'),
  orderId: z.uuid(),
  eventId: eventIdSchema,
  paymentReference: paymentReferenceSchema,
  total: totalSchema.describe('The amount that the provider has authorized, which is 0 for an order of the box office'),
  occurredAt: z.int().nonnegative(),
};

const seatSchema = z.object({ seatId: seatIdSchema, amount: amountSchema });

const orderConfirmedSchema = z
  .object({
    type: z.literal('CaptureRequested'),
    ...paymentFields,
    seats: z.array(seatSchema).optional().describe('Missing in the records of releases up to 0.3.0'),
  })
  .meta({ title: 'Order confirmed', description: 'The database has confirmed this order, which may be free.' });

const seatsEndedSchema = z
  .object({
    type: z.literal('ReturnRequested'),
    ...paymentFields,
    seats: z
      .array(seatSchema.extend({ reason: z.string() }))
      .optional()
      .describe('All seats of the order that have ended so far. Missing in the records of releases up to 0.3.0'),
  })
  .meta({
    title: 'Seats ended',
    description: 'These seats were rejected, cancelled or returned. An empty list only returns a duplicate payment.',
  });

export const paymentEventSchema = z.discriminatedUnion('type', [
  orderConfirmedSchema,
  seatsEndedSchema,
  z
    .object({
      type: z.literal('PaymentReturned'),
      ...paymentFields,
      seatIds: z.array(seatIdSchema),
      amount: totalSchema.shape.amount,
      how: z.enum(['refunded', 'released']).describe('`released`: the money was never captured'),
    })
    .describe('The provider has confirmed that the buyer has the money of these seats.'),
]);

export type OrderConfirmed = z.infer<typeof orderConfirmedSchema>;
export type SeatsEnded = z.infer<typeof seatsEndedSchema>;
export type PaymentEvent = z.infer<typeof paymentEventSchema>;
