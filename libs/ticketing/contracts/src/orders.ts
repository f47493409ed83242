/** Orders in the booking API. Requests carry the buyer's session in a cookie that the shop issues. */
import {
  contactFields,
  issueKinds,
  MAX_IDEMPOTENCY_KEY_LENGTH,
  MAX_SEATS_PER_ORDER,
  moneySchema,
  orderDetailFields,
  orderStatuses,
  refundStates,
  reservationStatuses,
  seatIdSchema,
  totalSchema,
  userIdSchema,
} from '@seatlog/booking';
import { z } from 'zod';
import { orderTicketsSchema } from './tickets.ts';

/** Baskets and the list of orders were released without a range for their amounts. */
export const anyMoneySchema = moneySchema.extend({ amount: z.int() });
export const pricedSeatSchema = z.object({ seatId: seatIdSchema, price: anyMoneySchema });
export const basketTokenSchema = z.uuid().meta({ description: 'Token of the basket that holds the seats' });

/** Many JSON libraries write null for a field that is not set. */
const orNull = <Schema extends z.ZodType>(schema: Schema) =>
  schema
    .nullable()
    .transform((value) => value ?? undefined)
    .optional();

export const optionalBasketTokenSchema = orNull(basketTokenSchema);

/** `POST /events/:id/reservations`, with an `Idempotency-Key` header. */
export const reservationRequestSchema = z
  .object({
    userId: z
      .string()
      .trim()
      .regex(/^[^@]*$/, 'must not be an e-mail address, because nothing can erase it from the log; send that as email')
      .check(...(userIdSchema.def.checks as z.core.$ZodCheck<string>[])),
    ...contactFields,
    ...orderDetailFields,
    seats: z.array(seatIdSchema).min(1).max(MAX_SEATS_PER_ORDER),
    basketToken: optionalBasketTokenSchema,
    expectedTotal: orNull(totalSchema).meta({
      description: 'The total that the buyer has seen. An order with another total is refused with `TOTAL_CHANGED`',
    }),
    payment: orNull(
      z.object({
        method: z.literal('card'),
        cardToken: z
          .string()
          .trim()
          .min(1)
          .max(128)
          .regex(
            /^[\x21-\x7e]+$/,
            'expected a token of the payment provider, such as tok_ok: ASCII characters without spaces',
          )
          .meta({ examples: ['tok_ok', 'tok_declined'] }),
      }),
    ).meta({ description: 'Required unless the total is 0' }),
  })
  .meta({ id: 'ReservationRequest' });

export const idempotencyKeySchema = z
  .string()
  .max(MAX_IDEMPOTENCY_KEY_LENGTH)
  .regex(/^[\x21-\x7e]+$/);

export const acceptedReservationSchema = z
  .object({
    orderId: z.uuid(),
    token: z.string().meta({ description: 'Grants access to read and cancel the reservation; keep it secret' }),
    statusUrl: z.string(),
    seats: z.array(z.object({ seatId: seatIdSchema, reservationId: z.uuid(), price: moneySchema })),
    total: totalSchema,
    lockedUntil: z.iso.datetime(),
    records: z
      .array(z.object({ seatId: seatIdSchema, partition: z.int(), offset: z.int() }))
      .optional()
      .meta({
        description: 'Records of `reservation-events`. Missing if Redis has lost the original response',
      }),
  })
  .meta({ id: 'AcceptedReservation' });

/** `GET /reservations/:token`. `DELETE` cancels the order. */
export const reservationStatusSchema = z
  .object({
    orderId: z.uuid(),
    eventId: z.string(),
    status: z.enum(orderStatuses),
    reason: z
      .string()
      .nullable()
      .meta({ description: 'Why the reservation was rejected or cancelled, otherwise null' }),
    seats: z.array(
      z.object({
        seatId: seatIdSchema,
        reservationId: z.uuid(),
        status: z.enum(['PENDING', ...reservationStatuses]),
        reason: z.string().nullable(),
        price: moneySchema,
        refund: z.enum(refundStates).nullable().meta({
          description:
            'The money of a seat that has ended, otherwise null. `refunded`, and `released` if it was never captured, are confirmed by the payment provider',
        }),
        admitted: z.boolean().meta({ description: 'The ticket has been used at the door' }),
        source: z.object({ partition: z.int(), offset: z.int() }).nullable().meta({
          description: 'Record of `reservation-events` from which this state was written to the database',
        }),
      }),
    ),
    issuedAs: z.enum(issueKinds).optional().meta({
      description: 'Set if an operator has issued the order. Its seats never have a `refund`',
    }),
    maxSettlementDelayMs: z.int().optional().meta({
      description:
        'Set while a crowd is buying. Captures, refunds and mails can then wait for up to this many milliseconds',
    }),
    nextPollMs: z.int().nullable().meta({
      description: 'Recommended delay before the next poll in milliseconds; null once the status is final',
    }),
    tickets: orderTicketsSchema.nullable().optional().meta({
      description:
        'Only for a confirmed order, and if the query asks for them. null if they cannot be read at the moment',
    }),
  })
  .meta({ id: 'ReservationStatus' });

export const statusQuerySchema = z.object({
  // Any other value is ignored, like any other parameter.
  with: z.string().optional().meta({
    description: '`tickets` adds the tickets. A busy shop then waits for up to a second while a new order is pending',
  }),
});

export const returnRequestSchema = z
  .object({ seats: z.array(seatIdSchema).min(1).max(MAX_SEATS_PER_ORDER) })
  .meta({ id: 'ReturnRequest' });

export const cancellationSchema = z
  .object({ orderId: z.uuid(), statusUrl: z.string() })
  .meta({ id: 'AcceptedCancellation' });

/** `GET /reservations`: the orders of the session, latest first. */
export const listedOrderSchema = z.object({
  orderId: z.string(),
  /** Grants access to the order. */
  token: z.string(),
  status: z.enum(orderStatuses),
  eventId: z.string(),
  eventName: z.string(),
  startsAt: z.iso.datetime(),
  timeZone: z.string(),
  /** Name and address in one line. */
  venue: z.string().nullable(),
  /** Without seats that were returned. `description` is such as `Stalls, row 4, seat 18`. */
  seats: z.array(
    pricedSeatSchema.extend({
      description: z.string(),
      /** The parts of the description. Missing if the hall no longer has the seat. */
      labels: z
        .object({ sectionLabel: z.string(), rowLabel: z.string(), seatLabel: z.string(), standing: z.boolean() })
        .optional(),
    }),
  ),
});

export type Money = z.infer<typeof moneySchema>;
export type ReservationRequest = z.infer<typeof reservationRequestSchema>;
export type AcceptedReservation = z.infer<typeof acceptedReservationSchema>;
export type ReservationStatus = z.infer<typeof reservationStatusSchema>;
export type ReturnRequest = z.infer<typeof returnRequestSchema>;
export type ListedOrder = z.infer<typeof listedOrderSchema>;
