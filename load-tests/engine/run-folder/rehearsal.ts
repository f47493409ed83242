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
  ticket: { name: 'getting the tickets', maxMs: 10_000 },
} as const satisfies Record<FanStep, unknown>;

export const FAN_WAITS = ['firstScreen', 'turn', 'payToTicket', 'mail'] as const satisfies (FanWait | 'mail')[];

/** The names of the figures that only a rehearsal has. A time is missing if no fan got that far. */
export const FAN_FIGURES = [
  ...[...Object.keys(FAN_STEPS), ...FAN_WAITS].flatMap((name) => [`${name}P50Ms`, `${name}P99Ms`]),
  ...['allTakenMs', 'admittedFans'],
  ...['soldOutMs', 'lastTicketMs', 'lastSeatsMs', 'pacePerSecond', 'errorFans', 'earlyFans', 'unsentMails'],
];

/** How many fans are in each state. */
export type FanCounts = Readonly<Record<FanState, number>>;

export interface StepErrors {
  readonly step: FanStep;
  readonly fans: number;
  /** A clause about the first error. */
  readonly explanation: string;
}

export interface Pace {
  readonly setBy: 'fans' | 'queue' | 'provider' | 'api' | 'workers' | 'generator';
  /** A sentence. */
  readonly text: string;
}

export interface Rehearsal {
  /** The seats that fans have tickets for, and those that are free or in baskets at the end. Null if unknown. */
  readonly seats: { readonly bought: number; readonly free: number | null; readonly held: number | null };
  /** The step with the most fans first. */
  readonly errors: readonly StepErrors[];
  /** A clause with the most frequent reason for which fans gave up. */
  readonly gaveUpBecause: string | null;
  readonly pace?: Pace;
}
