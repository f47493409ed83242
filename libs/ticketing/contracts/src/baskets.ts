/** Baskets in the booking API, which hold seats before the payment. */
import { MAX_SEATS_PER_ORDER, seatIdSchema } from '@seatlog/booking';
import { z } from 'zod';
import { anyMoneySchema, basketTokenSchema, optionalBasketTokenSchema, pricedSeatSchema } from './orders.ts';

/** `PUT /events/:id/basket` replaces the contents of a basket. Without a token it creates one. */
export const basketRequestSchema = z
  .object({ seats: z.array(seatIdSchema).max(MAX_SEATS_PER_ORDER), token: optionalBasketTokenSchema })
  .meta({ id: 'BasketRequest' });

export const extensionRequestSchema = z.object({ token: basketTokenSchema }).meta({ id: 'ExtensionRequest' });

export const extensionSchema = z.object({
  /** End of the hold. `POST /events/:id/basket/extension` extends it, and so can a failed payment. */
  heldUntil: z.int(),
  now: z.int(),
  extensionsLeft: z.int(),
});

export const basketSchema = extensionSchema.extend({
  token: z.string(),
  seats: z.array(pricedSeatSchema),
  /** Requested seats that other buyers have. */
  refused: z.array(z.object({ seatId: z.string(), state: z.enum(['HELD', 'SOLD']) })),
  total: anyMoneySchema,
});

/** `GET /events/:id/basket`: the basket of the session, whichever tab has filled it. */
export const currentBasketSchema = basketSchema.omit({ refused: true }).extend({
  /** Null if the session has no basket. */
  token: z.string().nullable(),
  /** Ids of the orders that wait for 3-D Secure. `POST /events/:id/challenges/:orderId` returns their outcome. */
  challenges: z.array(z.string()),
});

const priceSchema = z.int().min(0).optional();

/** `POST /events/:id/basket/best` picks seats and holds them. */
export const bestSeatsRequestSchema = z
  .object({
    count: z.int().min(1).max(MAX_SEATS_PER_ORDER),
    price: priceSchema.describe('Only seats of this price, in minor units'),
    maxPrice: priceSchema.describe('Only seats up to this price, in minor units'),
    section: z.string().max(64).optional().describe('The `name` of a section or standing room in the seating plan'),
    keep: z.array(seatIdSchema).max(MAX_SEATS_PER_ORDER).optional().describe('Seats that stay in the basket'),
    token: optionalBasketTokenSchema,
  })
  .meta({ id: 'BestSeatsRequest' });

/** `together` is false if no neighbours were free. */
export const bestSeatsSchema = basketSchema.extend({ together: z.boolean() });

export type BasketRequest = z.infer<typeof basketRequestSchema>;
export type Basket = z.infer<typeof basketSchema>;
export type CurrentBasket = z.infer<typeof currentBasketSchema>;
export type Extension = z.infer<typeof extensionSchema>;
export type BestSeatsRequest = z.infer<typeof bestSeatsRequestSchema>;
export type BestSeats = z.infer<typeof bestSeatsSchema>;
