/** The waiting room of the booking API. Times are in milliseconds since the epoch. */
import { admissionControlSchema, type PaceLimit } from '@seatlog/booking';
import { z } from 'zod';
import type { EventSummary } from './events.ts';

/** `GET /waiting-room/:eventId`. The same for all buyers. */
export const queueStatusSchema = z.object({
  /** `off`: there is no queue. `last-seats`: the admitted buyers are expected to buy all remaining seats. */
  phase: z.enum(['off', 'before-draw', 'admitting', 'paused', 'last-seats', 'sold-out']),
  /** Numbers are only valid within one queue. */
  queueId: z.int().nullable(),
  places: z.int(),
  /** Highest number that has been called. Buyers who were away then are admitted when they request their place. */
  admitted: z.int(),
  /** How many buyers have been admitted. */
  turns: z.int(),
  /** Waiting buyers who are present. */
  waiting: z.int(),
  /** Average of the last minute. */
  admittedPerSecond: z.number(),
  seatsLeft: z.int().nullable(),
  /**
   * The first `likelyTurns` waiting buyers can expect a seat, and are admitted at about `turnsPerSecond`. Beyond
   * `possibleTurns`, a ticket is unlikely. Missing until the seats have been counted. With `isPaceUnknown`, the queue
   * waits for its first orders, and `turnsPerSecond` may be far too high.
   */
  outlook: z
    .object({
      likelyTurns: z.int(),
      possibleTurns: z.int(),
      turnsPerSecond: z.number(),
      isPaceUnknown: z.boolean().optional(),
    })
    .optional(),
  /**
   * Read the status again after `msPerPlace` for each buyer ahead, within the limits. Request the place instead once
   * `checkInMs` have passed since you last did, or you count as gone.
   */
  poll: z.object({ minMs: z.int(), maxMs: z.int(), msPerPlace: z.number(), checkInMs: z.int() }),
  saleStartsAt: z.int().nullable(),
  now: z.int(),
});

/** `PUT /waiting-room/:eventId/place` */
export const placeSchema = z.object({
  /** `after-draw`: the buyer gets a number behind those who are `in-draw`. */
  state: z.enum(['not-needed', 'in-draw', 'after-draw', 'waiting', 'admitted', 'used', 'expired']),
  /** From 1; null while a place is `not-needed`, and before the draw. */
  number: z.int().nullable(),
  turnEndsAt: z.int().nullable(),
  /**
   * Only while `waiting`: the buyers ahead who are present. It falls as `turns` rises. It rises if buyers with lower
   * numbers return.
   */
  ahead: z.int().optional(),
  queue: queueStatusSchema,
});

export type QueueStatus = z.infer<typeof queueStatusSchema>;
export type Place = z.infer<typeof placeSchema>;

/** `POST /api/sale/:eventId/admission` of the console, which passes it on to the API. A missing field stays as it is. */
export const admissionChangeSchema = admissionControlSchema.partial().strict();
export type AdmissionChange = z.infer<typeof admissionChangeSchema>;

export interface PacePoint {
  readonly at: number;
  readonly pace: number;
  /** Buyers. */
  readonly admitted: number;
  /** Orders. */
  readonly confirmed: number;
}

/** The response to that POST, and to a GET. */
export interface Admission extends z.infer<typeof admissionControlSchema> {
  /** `WAITING_ROOM_MAX_PACE`, which applies while `maxPace` is null. */
  readonly defaultMaxPace: number | null;
  /** `WAITING_ROOM_PACE`, which applies while `pace` is null. */
  readonly defaultPace: number | null;
  /** null without a queue. */
  readonly queue: {
    readonly waiting: number;
    readonly admittedPerSecond: number;
    /** The pace of the latest round, and what kept it from being higher. The limit is null before the first round. */
    readonly pace: number;
    readonly limit: PaceLimit | null;
    /** The last ten minutes in which the queue was busy, oldest first. */
    readonly history: readonly PacePoint[];
  } | null;
}

/** `POST /api/admission` of the console, which passes it on to `/admission` of the API. It applies to all events together. */
export const shopAdmissionChangeSchema = admissionChangeSchema.omit({ maxPace: true });

/** The response to that POST, and to a GET. `queue` has the sums of all queues, and `defaultPace` is `WAITING_ROOM_SHOP_PACE`. */
export interface ShopAdmission extends Admission {
  /** How many queues are open. */
  readonly queues: number;
}

export interface WaitingEvent
  extends Pick<EventSummary, 'eventId' | 'name' | 'venue' | 'startsAt' | 'timeZone' | 'currency' | 'priceFrom'>,
    Pick<EventSummary, 'saleStartsAt' | 'saleEndsAt' | 'cancelledAt'> {
  readonly hasQueue: boolean;
}

/** The data that the API writes into the waiting page. It is the same for all visitors. */
export interface WaitingDocument {
  /** All listed events at `/`. At the address of an event, that event, or none if it is unknown. */
  readonly events: readonly WaitingEvent[];
  /** False for crawlers and link previews. The page then takes a place only after a click. */
  readonly takesPlace: boolean;
}
