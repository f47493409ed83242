/** What an attempt has in addition if its buyers are fans, who rehearse a whole sale. */
import type { FanState, FanStep, FanWait } from '@seatlog/shop-client';

/**
 * The steps of a fan in their order, and the time that 99 % of each may take by default. An order includes the payment
 * provider, and a ticket the workers.
 */
export const FAN_STEPS = {
  page: { name: 'loading the page', maxMs: 2000 },
  files: { name: 'loading the files', maxMs: 2000 },
  place: { name: 'getting a place', maxMs: 2000 },
  seatMap: { name: 'loading the seat map', maxMs: 2000 },
  basket: { name: 'holding seats', maxMs: 2000 },
  order: { name: 'paying', maxMs: 10_000 },
  ticket: { name: 'waiting after the payment', maxMs: 10_000 },
} as const satisfies Record<FanStep, unknown>;

export const FAN_WAITS = ['firstScreen', 'turn', 'payToTicket', 'mail', 'soldOutTold'] as const satisfies (
  | FanWait
  | 'mail'
  | 'soldOutTold'
)[];

/** `mostSoldMs` is the time to this share of the orders. The rest depends on the slowest fans and on abandoned baskets. */
export const MOST_ORDERS_SHARE = 0.9;

/** The names of the figures that only a rehearsal has. A time is missing if no fan got that far. */
export const FAN_FIGURES = [
  ...[...Object.keys(FAN_STEPS), ...FAN_WAITS].flatMap((name) => [`${name}P50Ms`, `${name}P99Ms`]),
  ...['mostSoldMs', 'allTakenMs', 'admittedFans', 'foundPace', 'cpuMsPerWaitingFan', 'cpuMsPerBuyingFan'],
  ...[
    'soldOutMs',
    'lastTicketMs',
    'lastSeatsMs',
    'pacePerSecond',
    'errorFans',
    'earlyFans',
    'frontPageFans',
    'unsentMails',
  ],
];

/** How many fans are in each state. */
export type FanCounts = Readonly<Record<FanState, number>>;

/** What the fans did in one second. */
export interface FanActivity {
  /** Fans who went from the queue to the shop. */
  readonly entries: number;
  /** The steps that fans finished, those of them that did not seem instant, and those that exceeded their `maxMs`. */
  readonly steps: number;
  readonly delayedSteps: number;
  readonly slowSteps: number;
}

/** One second of the queues of a sale, from the metrics of the shop. */
export interface AdmissionPoint {
  /** The orders per second for which buyers may be admitted, and the name of what limits them. */
  readonly pace: number;
  readonly limit: string | null;
  readonly admittedPerSecond: number;
}

type QueueLimit = 'workers' | 'provider' | 'shoppers' | 'operator';

/** One step of `--pace find`. It is `limited` if the queue stayed below the pace without any fan feeling it. */
export type PaceStep = { readonly pace: number; readonly seconds: number; readonly enteredPerSecond: number } & (
  | { readonly outcome: 'held'; readonly reason: null }
  | { readonly outcome: 'too-high'; readonly reason: 'errors' | 'slow' | 'brake' }
  | { readonly outcome: 'limited'; readonly reason: QueueLimit }
);

export interface FoundPace {
  /** The value for `WAITING_ROOM_SHOP_PACE`, which is `heldPerSecond` less a margin. Null if no rate held. */
  readonly pace: number | null;
  readonly heldPerSecond: number;
  /** What ended the search. `shop` means that a step was too high. */
  readonly limit: 'shop' | 'fans' | 'seats' | QueueLimit;
  /** Whether the search ended before it had reached what the shop can take. */
  readonly isLowerBound: boolean;
  readonly steps: readonly PaceStep[];
  /** The sale to rehearse next, if the fans or the seats ran out. */
  readonly larger?: { readonly fans: number; readonly seats: number; readonly command: string } | undefined;
}

export interface StepErrors {
  readonly step: FanStep;
  readonly fans: number;
  /** A clause about the first error. */
  readonly explanation: string;
}

/** One thing on which fans spent their time. */
export interface FanTime {
  readonly name: string;
  /** Over all fans. */
  readonly meanMs: number;
}

/** What the booking API reports as the limit of a queue's pace, in words. */
export const QUEUE_LIMITS: Readonly<Record<string, string>> = {
  growth: 'the automatic pace',
  setting: 'the pace that was set',
  operator: "the operator's limit or pause",
  api: 'requests that waited for the API',
  workers: 'the workers',
  'first-orders': 'the wait for the first orders',
  arrivals: 'a rush of arrivals',
  provider: 'the payment provider',
  seats: 'the free seats',
  shoppers: 'WAITING_ROOM_MAX_SHOPPERS',
};

/** One of several events that were on sale together. */
export interface RehearsedDate {
  readonly eventId: string;
  readonly fans: number;
  readonly seats: Rehearsal['seats'];
  /** The median wait in its queue. Null if the queue admitted nobody. */
  readonly turnP50Ms: number | null;
  /** Since the opening of the sale. Null if no fan got one. */
  readonly lastTicketMs: number | null;
}

export interface Rehearsal {
  /** The seats that fans have tickets for, and those that are free or in baskets at the end. Null if unknown. */
  readonly seats: { readonly bought: number; readonly free: number | null; readonly held: number | null };
  /** The step with the most fans first. */
  readonly errors: readonly StepErrors[];
  /** Only with several dates. The most popular one comes first. */
  readonly dates?: readonly RehearsedDate[];
  readonly time?: readonly FanTime[];
  /** Only with `--pace find`. */
  readonly foundPace?: FoundPace | undefined;
}
