/** What an attempt records about the buyers, the members of the shop, and the events of a sale. */

/** Each buyer is in exactly one of these counts. */
export interface BuyerCounts {
  readonly ticket: number;
  /** For a reason of their own: a taken seat, a declined card, or leaving. */
  readonly turnedAway: number;
  readonly failed: number;
  /** The shop accepted their order, and lost it. */
  readonly lost: number;
  /** They still waited when the test was interrupted, or when its check gave up. */
  readonly unfinished: number;
  /** The generator was late, or had no connection for them. Missing if it sent all, and in runs that count them as failed. */
  readonly notSent?: number;
}

/** What only a spike has, whose buyers retry. */
export interface Spike {
  readonly seats: number;
  readonly unsoldSeats: number;
  /** How many buyers needed each number of requests for their answer, or until they gave up. */
  readonly buyersByRequests: Readonly<Record<string, number>>;
}

/** The names of its figures. A time is missing if it did not occur. */
export const SPIKE_FIGURES = ['soldOutMs', 'turnedAwayP50Ms', 'turnedAwayP99Ms', 'requestsPerBuyer'];

/** The buyers who ordered in one second. A time is null if there is no buyer for it. */
export interface TicketPoint {
  readonly ticketP99Ms: number | null;
  /** Of those who got a ticket. */
  readonly longestTicketMs: number | null;
  readonly failedBuyers: number;
  readonly lostBuyers: number;
}

/** One step of a fault, such as `pause:redis`, until its process ran again. The times count from the first buyer. */
export interface FaultSpan {
  readonly name: string;
  readonly fromMs: number;
  readonly toMs: number | null;
}

/** The mean of the fifth of some times around their median, and that of their slowest 5 %. */
export interface Times {
  readonly typicalMs: number;
  readonly slowMs: number;
}

interface Member {
  readonly name: string;
  /** Its part of the records, or for an API of the orders. */
  readonly share: number;
}

export interface Worker extends Member {
  /** Those that it had at the end of the selling. */
  readonly partitions: readonly number[];
  /** The part of the selling in which it had undecided seats. */
  readonly busyShare: number;
  readonly msPerSeat: number | null;
  /** From the response to the decision. */
  readonly wait: Times | null;
}

export interface Partition extends Member {
  readonly records: number;
  /** At the beginning of the selling. */
  readonly leader: string | null;
  readonly acknowledgement: Times | null;
  readonly wait: Times | null;
}

export interface Broker extends Member {
  /** To requests of the test, which need no other broker. Only one of several brokers is asked. */
  readonly response: Times | null;
  /** The part of those requests at which it was the only replica that lacked records. Null if a broker was away. */
  readonly behindShare: number | null;
}

export interface Api extends Member {
  readonly response: Times | null;
}

/** A list is empty if the shop does not reveal these members. */
export interface Members {
  readonly workers: readonly Worker[];
  readonly partitions: readonly Partition[];
  readonly brokers: readonly Broker[];
  readonly apis: readonly Api[];
}

export interface SaleEvent {
  readonly type:
    | 'fault'
    | 'change'
    | 'no-leader'
    | 'few-replicas'
    | 'replication'
    | 'database'
    | 'stall'
    | 'no-ticket'
    | 'capture'
    | 'failures';
  /** Since the first buyer. */
  readonly fromMs: number;
  /** Null if the event was a moment. */
  readonly toMs: number | null;
  readonly text: string;
  /** The config that applies, as in `min.insync.replicas=2`. */
  readonly setting?: string | undefined;
}

/** Workers decide in batches, so every sale has shorter gaps between its tickets. */
export const MIN_TICKET_GAP_MS = 1000;
