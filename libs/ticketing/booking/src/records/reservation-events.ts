/**
 * Ticketing events, one record each. `epoch` is the fencing token of the seat lock. It increases with every
 * acquisition of the seat, so that a late event of an earlier holder can be distinguished from the current one.
 */
import { z } from 'zod';
import { MAX_SEATS_PER_ORDER, MAX_USER_ID_LENGTH, ORDER_VERSION } from '../limits.ts';
import { recordedDetailFields } from '../order-details.ts';
import { amountSchema, moneySchema } from '../payments/money.ts';
import { eventIdSchema, seatIdSchema } from '../seats/seat-id.ts';

const epochSchema = z.int().positive();
/** Milliseconds since the epoch. */
const instantSchema = z.int().nonnegative();

// No spaces, control characters or `|`, because Redis values contain user ids and use `|` as a separator.
// Stored records can have an `@`, which the API refuses in a new order.
export const userIdSchema = z
  .string()
  .max(MAX_USER_ID_LENGTH)
  .regex(
    /^[A-Za-z0-9][A-Za-z0-9._@+-]*$/,
    'only A-Z, a-z, 0-9 and . _ + - are allowed (no spaces or accents), starting with a letter or digit',
  );

export const paymentReferenceSchema = z
  .string()
  .min(1)
  .max(128)
  .describe("The provider's id of the payment, `free`, or `guest` or `box-office` if an operator has issued the order");

/** One seat of an order. Every event of the order lists all of its seats. */
export const orderSeatSchema = z.object({ seatId: seatIdSchema, epoch: epochSchema, amount: amountSchema });

const seatEventFields = {
  version: z.literal([1, ORDER_VERSION]),
  reservationId: z.uuid(),
  orderId: z.uuid(),
  eventId: eventIdSchema,
  seatId: seatIdSchema,
  userId: userIdSchema,
  epoch: epochSchema,
  occurredAt: instantSchema,
  price: moneySchema,
};

/** All seats of the order, sorted by seat id, so that a single event shows everything that was paid for. */
const orderSeats = z.array(orderSeatSchema).min(1).max(MAX_SEATS_PER_ORDER);

export const reservationCreatedSchema = z
  .object({
    type: z.literal('ReservationCreated'),
    ...seatEventFields,
    ...recordedDetailFields,
    orderSeats,
    paymentReference: paymentReferenceSchema,
    lockedUntil: instantSchema,
    /** The session that can list the order. Its id grants no access without the signature. */
    sessionId: z
      .string()
      .regex(/^[\w-]{1,64}$/)
      .optional(),
    hasEmail: z.literal(true).optional().describe('The buyer gave an e-mail address, which the log does not contain'),
  })
  .describe('The seat is locked and paid for. The database may still reject the order.');

/** Also announces an order that was cancelled in the database, and then changes only the seat locks and the statistics. */
export const reservationCancelledSchema = z
  .object({
    type: z.literal('ReservationCancelled'),
    ...seatEventFields,
    orderSeats,
  })
  .describe('The whole order is to be cancelled. There is one record per seat.');

/** A type of its own, or an older worker would cancel all seats (P14). */
export const seatReturnedSchema = reservationCancelledSchema
  .extend({ type: z.literal('SeatReturned') })
  .describe('The buyer returns one seat of a confirmed order.');

/** A seat has ended, because it was cancelled or its order was rejected. Despite its released name, it moves no money. */
export const refundRequestedSchema = z.object({
  type: z.literal('RefundRequested'),
  ...seatEventFields,
  version: z.literal(1),
  /** Derived from the reservation id, so that each reservation is refunded only once. */
  refundId: z.uuid(),
  reason: z.string().min(1).max(64),
  /**
   * null if the cancellation overtook the creation, which contains the reference. Look up the payment by order id
   * instead.
   */
  paymentReference: z.string().min(1).max(128).nullable(),
});

/** Value of the records in `reservation-events`. */
export const reservationEventSchema = z.discriminatedUnion('type', [
  reservationCreatedSchema,
  reservationCancelledSchema,
  seatReturnedSchema,
]);

export type OrderSeat = z.infer<typeof orderSeatSchema>;
export type ReservationCreated = z.infer<typeof reservationCreatedSchema>;
export type ReservationCancelled = z.infer<typeof reservationCancelledSchema>;
export type SeatReturned = z.infer<typeof seatReturnedSchema>;
export type ReservationEvent = z.infer<typeof reservationEventSchema>;
export type RefundRequested = z.infer<typeof refundRequestedSchema>;
