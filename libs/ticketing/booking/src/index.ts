/**
 * Rules for reserving seats: ids, events and their topics, decisions of the worker, status tokens and HTTP problems.
 * Pure: no I/O, clock or randomness. Times are in milliseconds since the epoch.
 */
export { DEFAULT_SEATS_PER_ORDER, MAX_IDEMPOTENCY_KEY_LENGTH, MAX_SEATS_PER_ORDER } from './limits.ts';
export { eventIdOf, eventIdSchema, formatSeatId, seatIdSchema, seatLabelOf, sectionOf } from './seats/seat-id.ts';
export { featuredEventsField, featuredFirst } from './settings/featured-events.ts';
export { refundProblem, saleProblem, type EventTimes } from './orders/event-times.ts';
export {
  amountSchema,
  currencySchema,
  decimalsOf,
  formatMoney,
  formatPrice,
  MAX_AMOUNT,
  minChargeOf,
  moneySchema,
  totalSchema,
} from './payments/money.ts';
/** @public The amounts in the records have this type, so the consumers of a fork may import it. */
export type { Money } from './payments/money.ts';
export {
  refundRequestedSchema,
  userIdSchema,
  type OrderSeat,
  type RefundRequested,
  type ReservationCreated,
  type ReservationEvent,
} from './records/reservation-events.ts';
export { NewerRecordError, versionProblem } from './records/format-version.ts';
export type { PaymentEntry } from './records/payment-entry.ts';
export type { PaymentEvent } from './records/payment-events.ts';
/** @public The services of `nx g consumer` import these. */
export type { OrderConfirmed, SeatsEnded } from './records/payment-events.ts';
export {
  cancellationReasonOf,
  DOUBTFUL_FAILURES,
  nextStep,
  OUTCOME_UNKNOWN,
  type PaidOrder,
  type Payment,
  type PaymentDispute,
  type PaymentRefund,
  planSettlement,
  type RefundAtProvider,
  refundedAmount,
  refundRequestOf,
  refundStateOf,
  refundStates,
  repaidAmount,
  repayFailedRefunds,
  retryFailedRefunds,
  retryRefusedRefunds,
  returnsBetween,
  type SettlementStep,
  withProviderState,
  withRefund,
} from './payments/settlement.ts';
export {
  addTotals,
  type MinuteTotals,
  STATISTICS_VERSION,
  type StatisticsRecord,
  totalsOf,
} from './records/minute-totals.ts';
export type { SeatState } from './records/seat-state.ts';
export {
  decodeOrNull,
  eventStatistics,
  paymentEvents,
  recordFormats,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  seatStates,
  shopChanges,
  simulatedPayments,
  waitingRoom,
} from './records/topics.ts';
export { partitionKey, partitionKeyTypes, type PartitionKeyType } from './records/partition-key.ts';
export {
  orderIdOf,
  refundIdOf,
  requestFingerprint,
  reservationIdOf,
  paymentMessageIdOf,
} from './orders/identifiers.ts';
export {
  hasFailed,
  isLive,
  openedOrder,
  orderStatuses,
  reservationStatuses,
  type EndReason,
  type OrderStatus,
  type ReservationStatus,
  type ShopCancellationReason,
  type StoredOrder,
  type StoredReservation,
} from './orders/reservation-state.ts';
export {
  type EventEdited,
  type PaymentEdited,
  MAX_RESOLVED_OFFSETS,
  type ShopChange,
  supersedes,
} from './records/shop-changes.ts';
export type { Ending, Outcomes } from './orders/outcomes.ts';
export type { Decision } from './orders/decision.ts';
export {
  ReservationLedger,
  type EventSource,
  type LedgerChanges,
  type StoredState,
} from './orders/reservation-ledger.ts';
export type { ReservedSeat, SeatUpdate } from './seats/seat-update.ts';
export { MAX_SPEED_AGE_MS, type WorkerReport } from './records/worker-report.ts';
export {
  type AdmissionControl,
  admissionControlSchema,
  type ApiLoad,
  MAX_PACE,
  PACE_LIMITS,
  type PaceLimit,
  type QueueRecord,
  type QueueRecordOf,
  queueRecordSchema,
  type SaleTimes,
  WHOLE_SHOP,
} from './records/queue-record.ts';
export { captureRequest, returnRequest } from './payments/payment-requests.ts';
export { SeatTexts } from './seats/seat-texts.ts';
export { SoldSeats } from './seats/sold-seats.ts';
export {
  lockedAt,
  normalizeSeatIds,
  reservationCancelledEvents,
  reservationCreatedEvents,
  seatReturnedEvents,
  type PlacedOrder,
} from './orders/order-request.ts';
export { type Contact, contactFields, contactOf, emailSchema, searchForm } from './buyers/contact.ts';
export { authorizedAmount, type IssueKind, issueKindOf, issueKinds } from './orders/issued-orders.ts';
export { roughPattern, searchPattern, sortForm, surnameOf } from './buyers/name-search.ts';
export {
  declaredDetails,
  describeDetails,
  detailsOf,
  formatDetail,
  orderDetailFields,
  type OrderDetails,
} from './order-details.ts';
export { orderNumberOf, signTicketCode, verifyTicketCode } from './tokens/ticket-code.ts';
export { signSession, verifySession } from './tokens/session.ts';
export { acceptedSecrets, fingerprintOf, MIN_TOKEN_SECRET_LENGTH, type TokenSecrets } from './tokens/signature.ts';
export { signStatusToken, MAX_TOKEN_LENGTH, verifyStatusToken } from './tokens/status-token.ts';
export { BookingProblem, problems, type ProblemCode, type ProblemDefinition } from './problems.ts';
export { type Acceptance, decodeAcceptance, encodeAcceptance } from './orders/acceptance.ts';
