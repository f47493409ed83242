/**
 * Rules for reserving seats: ids, events and their topics, decisions of the worker, status tokens and HTTP problems.
 * Pure: no I/O, clock or randomness. Times are in milliseconds since the epoch.
 */
export { DEFAULT_SEATS_PER_ORDER, MAX_IDEMPOTENCY_KEY_LENGTH, MAX_SEATS_PER_ORDER } from './limits.ts';
export { eventIdOf, eventIdSchema, formatSeatId, seatIdSchema, seatLabelOf, sectionOf } from './seat-id.ts';
export { featuredEventsField, featuredFirst } from './featured-events.ts';
export { refundProblem, saleProblem, type EventTimes } from './event-times.ts';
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
  type Money,
} from './money.ts';
export {
  refundRequestedSchema,
  userIdSchema,
  type OrderSeat,
  type RefundRequested,
  type ReservationCreated,
  type ReservationEvent,
} from './reservation-events.ts';
export { NewerRecordError, versionProblem } from './format-version.ts';
export type { PaymentEntry } from './payment-entry.ts';
export type { PaymentEvent } from './payment-events.ts';
/** @public The services of `nx g consumer` import these. */
export type { OrderConfirmed, SeatsEnded } from './payment-events.ts';
export {
  cancellationReasonOf,
  nextStep,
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
  returnsBetween,
  type SettlementStep,
  withProviderState,
  withRefund,
} from './settlement.ts';
export { addTotals, type MinuteTotals, STATISTICS_VERSION, type StatisticsRecord, totalsOf } from './minute-totals.ts';
export type { SeatState } from './seat-state.ts';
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
} from './topics.ts';
export { partitionKey, partitionKeyTypes, type PartitionKeyType } from './partition-key.ts';
export { orderIdOf, refundIdOf, requestFingerprint, reservationIdOf, paymentMessageIdOf } from './identifiers.ts';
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
} from './reservation-state.ts';
export {
  type Edition,
  type EventEdited,
  type PaymentEdited,
  MAX_RESOLVED_OFFSETS,
  type ShopChange,
  supersedes,
} from './shop-changes.ts';
export type { Ending, Outcomes } from './outcomes.ts';
export type { Decision } from './decision.ts';
export { ReservationLedger, type EventSource, type LedgerChanges, type StoredState } from './reservation-ledger.ts';
export type { ReservedSeat, SeatUpdate } from './seat-update.ts';
export { MAX_SPEED_AGE_MS, type WorkerReport } from './worker-report.ts';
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
} from './queue-record.ts';
export { captureRequest, returnRequest } from './payment-requests.ts';
export { SeatTexts } from './seat-texts.ts';
export { SoldSeats } from './sold-seats.ts';
export {
  lockedAt,
  normalizeSeatIds,
  reservationCancelledEvents,
  reservationCreatedEvents,
  seatReturnedEvents,
  type PlacedOrder,
} from './order-request.ts';
export { type Contact, contactFields, contactOf, emailSchema, searchForm } from './contact.ts';
export { authorizedAmount, type IssueKind, issueKindOf, issueKinds } from './issued-orders.ts';
export { roughPattern, searchPattern, sortForm, surnameOf } from './name-search.ts';
export {
  declaredDetails,
  describeDetails,
  detailsOf,
  formatDetail,
  orderDetailFields,
  type OrderDetails,
} from './order-details.ts';
export { orderNumberOf, signTicketCode, verifyTicketCode } from './ticket-code.ts';
export { signSession, verifySession } from './session.ts';
export { acceptedSecrets, fingerprintOf, MIN_TOKEN_SECRET_LENGTH, type TokenSecrets } from './signature.ts';
export { signStatusToken, MAX_TOKEN_LENGTH, readStatusToken, verifyStatusToken } from './status-token.ts';
export { BookingProblem, problems, type ProblemCode, type ProblemDefinition } from './problems.ts';
export { type Acceptance, decodeAcceptance, encodeAcceptance } from './acceptance.ts';
