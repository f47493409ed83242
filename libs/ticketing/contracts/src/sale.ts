/** The back office of the console. Amounts are in minor units (cents), times in milliseconds of the console's clock. */
import type { ChannelTotals } from './box-office.ts';
import type { HallProgress } from './halls.ts';

/** The three places that know whether a seat is sold. */
export type SeatCopy = 'log' | 'database' | 'lock';
export type SaleSource = SeatCopy | 'brokers';

/** A seat in each copy. Null if that copy is not available. */
export interface ComparedSeat extends Readonly<Record<SeatCopy, 'sold' | 'held' | 'free' | null>> {
  /** Such as `A-4-12`. */
  readonly label: string;
  /** As people read it, such as `Stalls 4-12`. */
  readonly place: string;
  readonly price: number;
  /** Time since its latest sale or cancellation. */
  readonly ageMs: number;
}

export interface SeatComparison {
  readonly sold: Readonly<Record<SeatCopy, number | null>>;
  /** Seats whose copies differ after a recent change. */
  readonly inFlight: number;
  /** Seats whose copies still differ ten seconds after a change. */
  readonly stuck: number;
  /** The oldest of the stuck seats. */
  readonly differences: readonly ComparedSeat[];
  /** The seats that were sold last, oldest first. */
  readonly latest: readonly ComparedSeat[];
}

export interface SaleStatistics {
  readonly revenue: number;
  /** Blocked seats that an operator has issued. The other counts of seats leave them out. */
  readonly issuedBlocked: number;
  readonly orders: Readonly<Record<'pending' | 'confirmed' | 'rejected' | 'cancelled', number>>;
  readonly sections: readonly {
    readonly name: string;
    readonly title: string;
    /** The lowest and the highest price. */
    readonly price: number;
    readonly maxPrice: number;
    readonly sold: number;
    readonly seats: number;
  }[];
  /** Seats sold in each of the last 20 minutes, oldest first. */
  readonly minutes: readonly { readonly people: number; readonly ghosts: number }[];
  readonly outbox: { readonly messages: number; readonly oldestMs: number };
}

export interface StuckPayment {
  readonly orderId: string;
  readonly reference: string;
  /** A payment with two problems is listed twice. */
  readonly problem:
    | 'refund-failed'
    | 'no-response'
    | 'disputed'
    | 'inquiry'
    | 'dispute-lost'
    | 'refunded-elsewhere'
    | 'capture-failed';
  /** The provider's reason, or the latest error. Empty if there is none. */
  readonly reason: string;
  readonly amount: number;
  /** The provider keeps not finding it. `POST /api/payments/:orderId/closure` with `{ reference, note }` closes it. */
  readonly isNotFound: boolean;
  /** When the money became due, or when the dispute or the refund was noticed. */
  readonly since: number;
}

/** The money of an event by Seatlog's record. `POST /api/payments/:orderId/retry` with `{ reference }` retries a payment. */
export interface SaleMoney {
  /** Reserved at the provider, and neither captured nor cancelled yet. */
  readonly authorized: number;
  readonly captured: number;
  /** Includes refunds that were made at the provider, and lost disputes. */
  readonly refunded: number;
  /** Failed refunds that an operator has paid another way. */
  readonly repaid: number;
  /** Held by banks during open disputes. */
  readonly disputed: number;
  /** Refunds that the provider has neither confirmed nor refused yet. */
  readonly refunding: number;
  /** Failed refunds, and payments about which the provider does not respond. */
  readonly stuck: number;
  readonly failedCaptures: number;
  /** Payments with a refund that has certainly failed. `POST /api/sale/:eventId/refunds/retry` retries only those refunds. */
  readonly failedRefunds: number;
  /** The length of the whole list of problems. */
  readonly stuckCount: number;
  /** Its first page. `GET /api/sale/:eventId/payments?page=2` returns the next one. */
  readonly stuckPayments: readonly StuckPayment[];
}

/** `GET /api/sale/:eventId/cancellation` is the dry run, and later the progress. `POST` cancels the event. */
export interface EventCancellation {
  /** Null in a dry run. */
  readonly cancelledAt: string | null;
  /** Orders that have seats, or had them until the cancellation, or arrived after it. */
  readonly orders: number;
  readonly seats: number;
  /** The price of those of these seats that the provider refunds, less what an operator has refunded there. */
  readonly amount: number;
  /** The price of the others, which the box office must pay back. */
  readonly boxOfficeAmount: number;
  /** Orders whose money the provider has refunded or released. */
  readonly doneOrders: number;
  readonly failedOrders: number;
  readonly doneAmount: number;
}

export interface ServiceLag {
  readonly group: string;
  /** The app that consumes in this group. */
  readonly service: string;
  /** A group that reads two topics has two entries. */
  readonly topic: string;
  /** Records without a committed offset, by partition. */
  readonly records: readonly number[];
  /** Age of the oldest of them. Null while the group keeps up. */
  readonly oldestMs: number | null;
  /** The partitions whose first unread record is overdue. Others may have records that have just arrived. */
  readonly stuckPartitions: readonly number[];
  /** Time since the console first saw the group without members. Null if it has members, or needs none. */
  readonly emptyMs: number | null;
}

export interface StuckItem {
  readonly type:
    | 'group-stalled'
    | 'group-empty'
    | 'order-pending'
    | 'outbox-old'
    | 'no-progress'
    | 'outbox-failing'
    | 'payment-failing'
    | 'mail-failing';
  /** A group, an order, `outbox`, a message of the outbox, or a service and its work, as in `outbox-relay: publishing`. */
  readonly id: string;
  readonly sinceMs: number;
  readonly cause: string;
  readonly remedy: string;
}

export interface ParkedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly code: string;
  readonly message: string;
  readonly attempts: number;
  /** Null if the record cannot be decoded. */
  readonly type: string | null;
  /** Like `type`, but null outside `reservation-events`. */
  readonly eventType: 'ReservationCreated' | 'ReservationCancelled' | 'SeatReturned' | null;
  /** The beginning of the value, as UTF-8. */
  readonly value: string;
}

/** `GET /api/parked` returns a list of at most 10,000 of these. */
export interface ParkedKey {
  /** `-` for records without a key. */
  readonly key: string;
  readonly count: number;
  /** The first records, in log order. */
  readonly records: readonly ParkedRecord[];
}

/**
 * `POST /api/parked/:key/replay`, and `POST /api/parked/:key/discard` with `{ reason }`. A `key` in the body replaces
 * that of the path, because a path cannot hold every key.
 */
export interface ResolvedKey {
  /** The number of records, in all topics. */
  readonly count: number;
  /** What the booking rules decided for each record, such as `confirm`. */
  readonly decisions: readonly string[];
  /** Discarded records whose order is unknown. */
  readonly undecodable: number;
}

/** `GET /api/foreign-records`: what `POST /api/foreign-records/discard` with `{ lastId, reason }` would discard. */
export interface ForeignRecordsPlan {
  /** `example` is the beginning of the first value, as UTF-8. */
  readonly topics: readonly { readonly topic: string; readonly count: number; readonly example: string }[];
  /** The number of other dead letters, which stay parked. */
  readonly kept: number;
  /** Records that are parked after the plan have higher ids, and are not discarded with it. */
  readonly lastId: number;
}

/** `GET /api/sale/:eventId`, and the subject `sale/<eventId>`. The subject `sale` is the earliest event. */
export interface Sale extends SeatComparison {
  readonly at: number;
  readonly event: {
    readonly eventId: string;
    readonly name: string;
    readonly startsAt: string;
    readonly timeZone: string;
    readonly currency: string;
    /** From the highest. */
    readonly prices: readonly number[];
  };
  readonly events: readonly EventChoice[];
  readonly statistics: SaleStatistics | null;
  readonly money: SaleMoney | null;
  /** The orders of the box office and of guests, if there are any. */
  readonly issued: readonly ChannelTotals[];
  /** Money that is authorized for orders that the database does not have, so that `money` lacks it. */
  readonly unrecorded: {
    /** For orders that wait in the log. */
    readonly waiting: number;
    /** For the orders that spikes of the control room have lost. */
    readonly lost: number;
    readonly lostOrders: number;
  };
  /** Null unless the event is cancelled. */
  readonly cancellation: EventCancellation | null;
  readonly lag: readonly ServiceLag[] | null;
  readonly attention: readonly StuckItem[];
  /** Set while captures, refunds, mails and statistics give way to a crowd. */
  readonly crowd?: { readonly delayMs: number; readonly maxDelayMs: number };
  /** The first parked keys of all events. */
  readonly parked: readonly ParkedKey[];
  readonly parkedCount: number;
  /** Set while the seat map reads the topics from the start. */
  readonly building: HallProgress | null;
  /** The latest rebuild of the seat map that this console has requested. */
  readonly rebuilt: { readonly at: number; readonly records: number; readonly tookMs: number } | null;
  readonly unavailable: Readonly<Partial<Record<SaleSource, { readonly since: number; readonly reason: string }>>>;
  /** Set if the database responds, but its queries are slow. The figures are those of the time `at`, or are missing. */
  readonly slow?: { readonly at: number; readonly tookMs: number };
}

/** An event in the lists from which an operator chooses. */
export interface EventChoice {
  readonly eventId: string;
  readonly name: string;
  readonly startsAt?: string;
  readonly timeZone?: string;
  readonly isOver?: true;
}
