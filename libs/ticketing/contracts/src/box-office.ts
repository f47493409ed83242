/** Orders that an operator issues, and the figures of the exports. */
import {
  contactFields,
  type IssueKind,
  issueKinds,
  MAX_SEATS_PER_ORDER,
  seatIdSchema,
  totalSchema,
} from '@seatlog/booking';
import { z } from 'zod';

/** `POST /api/sale/:eventId/orders` of the console, which passes it on to `POST /events/:id/issued-orders` of the booking API. */
export const issueRequestSchema = z.object({
  kind: z.enum(issueKinds),
  seats: z.array(seatIdSchema).min(1).max(MAX_SEATS_PER_ORDER),
  ...contactFields,
  /** The total that the operator has seen. An order with another total is refused. */
  expectedTotal: totalSchema.optional(),
  /** A repeated request with the same key issues nothing more. */
  key: z.string().regex(/^[\w-]{8,64}$/, 'must be 8 to 64 letters, digits or hyphens, such as a UUID'),
});

export type IssueRequest = z.infer<typeof issueRequestSchema>;
export type { IssueKind };

/** The console's response. `GET /api/orders/:id/link` returns the same for any order. */
export interface OrderLink {
  readonly orderId: string;
  /** Of the ticket page. */
  readonly url: string;
}

export interface OfferedSeat {
  readonly seatId: string;
  /** Such as `Stalls, row A, seat 12a`. */
  readonly place: string;
  readonly row: string;
  /** Empty for standing room. */
  readonly label: string;
  /** Null for a blocked seat without a price, which only a guest can get. */
  readonly price: number | null;
  /** Missing if it has none. */
  readonly flags?: readonly ('wheelchair' | 'companion' | 'restricted-view')[];
  /** `blocked` is free, but not on sale. */
  readonly state: 'free' | 'blocked' | 'held' | 'sold';
}

/** `GET /api/sale/:eventId/seats?part=0`. A part is a section, or some rows of a large one. */
export interface SeatOffer {
  readonly eventName: string;
  /** The name with the date and time, such as `Hamlet (Sat 19 May 2035, 14:30)`. */
  readonly performance: string;
  readonly currency: string;
  readonly maxSeats: number;
  /** The names of all parts. */
  readonly parts: readonly string[];
  readonly seats: readonly OfferedSeat[];
}

/** Of one order, or of several. Amounts are in minor units. */
export interface OrderFigures {
  /** Confirmed ones. */
  readonly orders: number;
  /** Valid ones, including those that are admitted. */
  readonly tickets: number;
  /** Of the valid ones. */
  readonly admitted: number;
  readonly cancelled: number;
  /** By the payment provider. */
  readonly captured: number;
  readonly refunded: number;
  /** Failed refunds that an operator has paid another way. */
  readonly repaid: number;
  readonly boxOfficeTaken: number;
  /** The price of cancelled tickets. Seatlog does not know whether the box office has paid it back. */
  readonly boxOfficeReturned: number;
}

export interface ChannelTotals extends OrderFigures {
  readonly channel: IssueKind | 'online';
}
