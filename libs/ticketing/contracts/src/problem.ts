import { moneySchema, seatIdSchema, totalSchema } from '@seatlog/booking';
import { z } from 'zod';

/** Body of every error response (RFC 9457). */
export const problemSchema = z
  .object({
    type: z.string(),
    title: z.string(),
    status: z.int(),
    code: z.string().meta({ description: 'Stable, machine-readable error code' }),
    detail: z.string(),
    hint: z.string(),
    issues: z
      .array(z.object({ field: z.string(), message: z.string() }))
      .optional()
      .meta({ description: '`VALIDATION`: the invalid fields' }),
    seats: z.array(seatIdSchema).optional().meta({ description: '`SEAT_TAKEN` and `NOT_FOUND`: the ids of the seats' }),
    reason: z.string().optional().meta({
      description:
        '`PAYMENT_DECLINED`: the reason of the payment provider. Otherwise `payment_processing` while the provider has not responded',
    }),
    searching: z.literal(true).optional().meta({
      description:
        'With `payment_processing`: the provider had a server error, and the search for the payment can take a minute or more',
    }),
    orderId: z.uuid().optional().meta({ description: '`RESERVATION_UNKNOWN` and `PAYMENT_ACTION_REQUIRED`' }),
    challengeUrl: z.string().optional().meta({ description: '`PAYMENT_ACTION_REQUIRED`: the page of the bank' }),
    expiresAt: z.iso.datetime().optional().meta({ description: 'When the order stops waiting for its payment' }),
    total: totalSchema.optional().meta({ description: '`TOTAL_CHANGED`: the current total' }),
    prices: z
      .array(z.object({ seatId: seatIdSchema, price: moneySchema }))
      .optional()
      .meta({ description: '`TOTAL_CHANGED`: the current prices' }),
    holder: z
      .enum(['session', 'card', 'address'])
      .optional()
      .meta({ description: '`HOLD_LIMIT_REACHED` and `PURCHASE_LIMIT_REACHED`: whose limit is reached' }),
    maxSeats: z.int().optional().meta({ description: 'The limit of `holder`' }),
  })
  .meta({ id: 'Problem' });

/** Without the members that only the booking API sends, so it also describes an error of the console. */
export type Problem = Omit<z.infer<typeof problemSchema>, 'type' | 'title' | 'status'>;
