import type {
  Payment,
  PaymentEntry,
  QueueRecord,
  RefundRequested,
  ReservationEvent,
  StoredOrder,
  StoredReservation,
} from '@seatlog/booking';
import type { ProviderName, ProviderPayment } from '@seatlog/payments';
import type { JournalEntry } from './journal.ts';

export interface LogPosition {
  readonly partition: number;
  readonly offset: number;
}

export type OrderFact = Pick<StoredOrder, 'orderId' | 'userId' | 'seats' | 'status' | 'reason' | 'paymentReference'>;

export interface ReservationFact extends Omit<StoredReservation, 'eventId' | 'reason'> {
  readonly reason: string | null;
  /** Time of its first record. If that was missing, the time up to which the worker had read the log. */
  readonly occurredAt: number;
  /** The first record of this reservation; null if it was recorded without one, or before the brokers lost their data. */
  readonly source: LogPosition | null;
  readonly isOlderThanLog?: boolean;
  /** Also if the admission was undone, because a cancellation may have been ignored until then. */
  readonly isAdmitted?: boolean;
  /** A replay has recorded it, so it may repeat an outcome whose cause the restore has lost. */
  readonly isReplayed?: boolean;
  /** Its seat is not for sale in its currency, or its event has been edited since the order. */
  readonly mayHaveBeenWithdrawn?: boolean;
}

export interface RefundFact
  extends Pick<RefundRequested, 'refundId' | 'reservationId' | 'orderId' | 'price' | 'reason'> {
  /** Null if the refund was requested before the payment was known. */
  readonly paymentReference: string | null;
}

/** Our record of a payment. The audit uses it only to know what fulfilment has met, and what was repaid another way. */
export interface PaymentFact extends Partial<Pick<Payment, 'refunds' | 'providerRefunds' | 'disputes'>> {
  readonly orderId: string;
  readonly reference: string;
  readonly isDue: boolean;
}

export interface ProviderFacts {
  readonly asked: readonly ProviderName[];
  /** Providers that hold payments of orders, but are not configured for the audit. */
  readonly notAsked: readonly ProviderName[];
  readonly payments: readonly ProviderPayment[];
  /** The reconciliation should have cancelled an authorization without an order that is older than this. */
  readonly orphansBefore: number;
}

export interface DatabaseFacts {
  readonly seatIds: readonly string[];
  readonly orders: readonly OrderFact[];
  readonly reservations: readonly ReservationFact[];
  readonly outbox: readonly string[];
  readonly refunds: readonly RefundFact[];
  readonly payments?: readonly PaymentFact[];
  /** Ids of records that are parked because an earlier record of the same seat failed. */
  readonly parked: readonly string[];
  /** Ids of the parked records that an operator has replayed or discarded. */
  readonly resolved?: readonly string[];
  /** When the brokers have lost records, oldest first. */
  readonly logLosses?: readonly { readonly noticedAt: Date; readonly isRepaired: boolean }[];
  /** Events that are over. Redis does not get their seats back after it has lost its data. */
  readonly pastEventIds?: readonly string[];
  /** The ids that this shop's payments can have at the provider. Empty if no service has announced one yet. */
  readonly shopIds?: readonly string[];
}

export interface Logged<T> extends LogPosition {
  readonly value: T;
  readonly timestamp?: number;
}

export interface LogFacts {
  readonly reservationEvents: readonly Logged<ReservationEvent>[];
  readonly refundEvents: readonly Logged<RefundRequested>[];
  readonly payments: readonly Logged<PaymentEntry>[];
  readonly waitingRoom: readonly Logged<QueueRecord>[];
  /** `value` is the id of the original record. */
  readonly deadLetters: readonly (LogPosition & { readonly value?: string })[];
  /** First available offset by partition of `reservation-events`. Retention has deleted the records before it. */
  readonly firstOffsets: ReadonlyMap<number, number>;
  /** Names of the topics of which retention has deleted records, or the brokers have lost some. */
  readonly truncatedTopics: ReadonlySet<string>;
}

export interface LockFact {
  readonly seatId: string;
  readonly state: 'HELD' | 'SOLD';
  /** Null if the seat is in a basket. */
  readonly orderId: string | null;
  /** Null unless the seat is SOLD. */
  readonly reservationId: string | null;
}

export interface LagFact {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly lag: number;
  /** The first offset that the group has not committed. */
  readonly nextOffset?: number;
}

export interface AcceptedFact {
  readonly orderId: string;
  readonly eventId: string;
  readonly reservationIds: readonly string[];
}

export interface AuditFacts {
  /** Responses that clients received; null without a journal. */
  readonly journal: readonly JournalEntry[] | null;
  /** Without a journal: the orders whose responses Redis still has. They are read before the database and the log. */
  readonly accepted?: readonly AcceptedFact[];
  readonly database: DatabaseFacts;
  readonly log: LogFacts;
  readonly provider?: ProviderFacts;
  readonly locks: readonly LockFact[];
  readonly lags: readonly LagFact[];
  /** The position of the workers names a record that is not in the log. */
  readonly hasDiverged?: boolean;
  /** Ids of the confirmed orders whose address was lost before their tickets were mailed. */
  readonly lostAddresses?: readonly string[];
}
