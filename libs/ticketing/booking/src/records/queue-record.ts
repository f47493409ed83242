/**
 * Records of the topic `waiting-room`. Each one is a proposal of a booking API. The waiting room decides whether it has an effect,
 * so records may be repeated, late, or in conflict with those of other processes.
 */
import { z } from 'zod';
import { eventIdSchema } from '../seats/seat-id.ts';

/** Stands for the id of an event in the setting of the whole shop. */
export const WHOLE_SHOP = '*';

const count = z.int().nonnegative();
const queueFields = {
  eventId: eventIdSchema,
  /** The time at which the queue was opened. */
  queueId: count,
  /** Milliseconds since the epoch, by the clock of the writer. */
  at: count,
};
/**
 * The longest pause between two polls that the writer gives the buyers of this queue. It depends on all queues of the shop,
 * and decides when a buyer counts as gone. Releases up to 0.10.0 omit it.
 */
const pollMs = count.optional();
const placeFields = { ...queueFields, sessionId: z.string().min(1).max(64) };

/** The times of a sale in one revision of its event. The sale of a cancelled event has ended at 0. */
const saleTimesSchema = z.object({ revision: z.int(), startsAt: z.int().nullable(), endsAt: z.int() });
/** `sale` has the times that have caused the step. Releases up to 0.9.0 omit it, and so does a queue that closes for lack of a crowd. */
const transitionFields = { ...queueFields, sale: saleTimesSchema.optional() };

/** How busy the shop is, as one API process sees it. */
const apiLoadSchema = z.object({
  /** Identifies the process. */
  api: z.string(),
  /** How much of a core the process may use, up to 1. */
  coreShare: z.number().positive(),
  /** The speed of that core in the warm-up of the process, up to 1 for a fast one. */
  coreSpeed: z.number().positive(),
  /** The shop's pace from the console or the configuration. Missing for the automatic pace. */
  setPace: z.number().positive().optional(),
  /** Whether requests wait for the process, or its orders are slow. */
  isSlow: z.boolean(),
  /** Whether orders wait for a rate limit that was not configured. */
  isProviderSlow: z.boolean(),
  /** Orders per second of workers that are behind; null while they keep up. */
  confirmedPerSecond: z.number().nullable(),
  /** The orders per second that the workers can confirm. Missing until they have reported it. */
  workersPerSecond: z.number().positive().optional(),
  /** The orders that wait for the workers. */
  backlog: z.number().nonnegative().optional(),
  /** New visitors whose requests wait for the process. */
  newcomers: count.optional(),
});

/**
 * What keeps the pace from being higher. `growth` is the automatic pace, `setting` is the pace that the operator has set,
 * and `operator` is the operator's limit or pause.
 */
export const PACE_LIMITS = [
  'growth',
  'setting',
  'operator',
  'first-orders',
  'workers',
  'api',
  'arrivals',
  'provider',
  'seats',
  'shoppers',
] as const;

export const MAX_PACE = 100_000;
const limitedPace = z.object({ perSecond: z.number(), limit: z.enum(PACE_LIMITS) });
const perSecond = z.int().min(1).max(MAX_PACE).nullable();

/** What the operator has decided. `pace` replaces the automatic pace, and `maxPace` limits either. */
export const admissionControlSchema = z.object({
  isPaused: z.boolean(),
  maxPace: perSecond,
  pace: perSecond.optional(),
});

export const queueRecordSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('Opened'),
    ...transitionFields,
    /** null if the sale has started. With `maxPerAddress` 0, there is no limit. */
    draw: z.object({ maxPerAddress: count }).nullable(),
    /** Repeats the event's setting, for releases that store it with the queue. */
    control: admissionControlSchema.optional(),
    /** The queue that this lobby closes. Its buyers who are present take part in the new draw. */
    replaces: count.optional(),
  }),
  z.object({
    type: z.literal('Joined'),
    ...placeFields,
    /** Keyed hash of the buyer's address. Only buyers who arrive before the start of the sale have it. */
    earlyFrom: z.string().optional(),
    /** The same hash for all other buyers. It counts if the sale gets a new start. */
    lateFrom: z.string().optional(),
    /** Number of the buyer's previous place, which has ended. */
    replaces: count.optional(),
    /** Only for a visitor from before the queue: whether that visitor has probably gone. */
    isAway: z.boolean().optional(),
    pollMs,
  }),
  /** Waiting buyers who have checked in. Each process adds its `load` to one of these records per second, of any queue. */
  z.object({
    type: z.literal('Present'),
    ...queueFields,
    numbers: z.array(count),
    pollMs,
    load: apiLoadSchema.optional(),
  }),
  z.object({ type: z.literal('Drawn'), ...transitionFields, seed: z.string(), pollMs }),
  z.object({
    type: z.literal('Admitted'),
    ...queueFields,
    /** From 1. Only the first record of each round has an effect. */
    round: count,
    /** Highest number that has been called. */
    upTo: count,
    /** The admitted buyers. Without it, they are all whose numbers this round calls. */
    numbers: z.array(count).optional(),
    phase: z.enum(['admitting', 'paused', 'last-seats', 'sold-out']),
    /** Seats that are not sold; null if unknown. */
    seatsLeft: count.nullable(),
    /** As in the status of the queue. */
    outlook: z.object({ likelyTurns: count, possibleTurns: count, turnsPerSecond: z.number() }).optional(),
    /** The orders per second for which this queue could admit buyers, and what kept that from being higher. */
    pace: limitedPace.optional(),
    /** The same for all queues together. */
    shopPace: limitedPace.optional(),
    /** Whether the queue would have admitted more buyers if the shop had had the turns. */
    isShopFull: z.boolean().optional(),
  }),
  z.object({ type: z.literal('Entered'), ...placeFields }),
  z.object({ type: z.literal('Left'), ...placeFields, number: count }),
  z.object({ type: z.literal('Ordered'), ...placeFields, orderId: z.string() }),
  /** Changes the setting of an event or the shop. `queueId` is 0 without a queue. */
  z.object({
    type: z.literal('Controlled'),
    ...queueFields,
    eventId: z.union([eventIdSchema, z.literal(WHOLE_SHOP)]),
    control: admissionControlSchema.partial(),
    /** Marks a copy of the whole setting, which is written so that older records can be deleted. */
    isRepeated: z.boolean().optional(),
  }),
  z.object({ type: z.literal('Closed'), ...transitionFields }),
]);

export type AdmissionControl = z.infer<typeof admissionControlSchema>;
export type ApiLoad = z.infer<typeof apiLoadSchema>;
export type SaleTimes = z.infer<typeof saleTimesSchema>;
export type PaceLimit = (typeof PACE_LIMITS)[number];
export type QueueRecord = z.infer<typeof queueRecordSchema>;
export type QueueRecordOf<Type extends QueueRecord['type']> = Extract<QueueRecord, { readonly type: Type }>;
