/**
 * Kysely types of the tables, which `migrations/` creates and explains. After you add a migration, `schema.test.ts` shows
 * what to change here. The type check then finds the statements of the builder that are affected.
 *
 * Some statements are SQL text, which only their tests check. bigint columns are returned as
 * numbers (see `openDatabase`).
 */
import type { EndReason, OrderSeat, OrderStatus, Payment, PaymentRefund, ReservationStatus } from '@seatlog/booking';
import type { MailMessage, MailSummary } from '@seatlog/contracts';
import type { HallDrawing, HallSection, Organiser, SeatFlag, Venue } from '@seatlog/seating-plans';
import type { ColumnType, Generated, JSONColumnType } from 'kysely';
import type { Schedule } from './catalogue/event-moves.ts';
import type { MailRequest } from './tickets/mail-repository.ts';

type CreatedAt = ColumnType<Date, Date | undefined, never>;

export interface EventsTable {
  id: string;
  name: string;
  starts_at: Date;
  sale_starts_at: Date | null;
  sale_ends_at: Date;
  refundable_until: Date;
  cancelled_at: Date | null;
  sections: JSONColumnType<HallSection[], string | undefined>;
  drawing: ColumnType<HallDrawing, string | undefined, string>;
  venue: ColumnType<Venue | null, string | null | undefined, string | null>;
  description: string | null;
  organiser: ColumnType<Organiser | null, string | null | undefined, string | null>;
  logo: ColumnType<Buffer | null, Uint8Array | null, Uint8Array | null>;
  require_contact: Generated<boolean>;
  time_zone: Generated<string>;
  ends_at: Date | null;
  max_seats_per_order: Generated<number>;
  test: Generated<boolean>;
  currency: string;
  revision: Generated<number>;
  edition: Generated<number>;
  edited_at: Date | null;
  known_schedule: ColumnType<Schedule | null, never, string | null>;
  created_at: CreatedAt;
}

export interface SeatsTable {
  id: string;
  event_id: string;
  section: string;
  row_name: string;
  number: number;
  price: number;
  has_zero_price: Generated<boolean>;
  row_label: string | null;
  seat_label: string | null;
  category: string | null;
  x: number | null;
  y: number | null;
  flags: Generated<SeatFlag[]>;
  currency: string | null;
  ordinal: number | null;
  status: Generated<'ON_SALE' | 'BLOCKED' | 'REMOVED'>;
}

export interface OrdersTable {
  id: string;
  event_id: string;
  user_id: string;
  seats: JSONColumnType<OrderSeat[]>;
  currency: string;
  status: OrderStatus;
  reason: EndReason | null;
  payment_reference: string | null;
  session_id: string | null;
  created_at: CreatedAt;
  settled_at: Date | null;
}

export interface ReservationsTable {
  id: string;
  order_id: string;
  event_id: string;
  seat_id: string;
  user_id: string;
  epoch: number;
  status: ReservationStatus;
  reason: EndReason | null;
  price: number;
  currency: string;
  occurred_at: Date;
  source_partition: number | null;
  source_offset: number | null;
  recorded_at: CreatedAt;
  ended_at: Date | null;
  admitted_at: Date | null;
}

export interface OutboxTable {
  id: Generated<number>;
  message_id: string;
  topic: string;
  record_key: string;
  payload: JSONColumnType<object>;
  created_at: CreatedAt;
  attempts: Generated<number>;
  claimed_by: string | null;
  claimed_until: Date | null;
  trace_context: Readonly<Record<string, string>> | null;
  error: string | null;
  error_code: string | null;
}

/** Rows are never deleted, because a message can be delivered again after an outage of any length. */
export interface InboxTable {
  consumer: string;
  message_id: string;
  received_at: CreatedAt;
}

export interface RefundsTable {
  id: string;
  reservation_id: string;
  order_id: string;
  user_id: string;
  seat_id: string;
  amount: number;
  currency: string;
  reason: string;
  payment_reference: string | null;
  requested_at: Date;
  notified_at: CreatedAt;
}

export interface PaymentsTable {
  order_id: string;
  reference: string;
  event_id: string;
  amount: number;
  currency: string;
  status: Generated<Payment['status']>;
  capture_failure: string | null;
  refunds: JSONColumnType<PaymentRefund[], string | undefined>;
  refunded: Generated<number>;
  created_at: CreatedAt;
  settled_at: Date | null;
  due_at: Date | null;
  claim: string | null;
  attempts: Generated<number>;
  error: string | null;
  is_woken: Generated<boolean>;
  must_look_up: Generated<boolean>;
  provider_refunds: JSONColumnType<NonNullable<Payment['providerRefunds']>, string | undefined>;
  disputes: JSONColumnType<NonNullable<Payment['disputes']>, string | undefined>;
  due_since: Generated<Date>;
  error_code: string | null;
  closed_note: string | null;
  edition: Generated<number>;
  edited_at: Date | null;
}

export interface ParkedRecordsTable {
  id: Generated<number>;
  topic: string;
  partition: number;
  record_offset: number;
  record_key: Buffer | null;
  record_value: Buffer | null;
  headers: Generated<Record<string, string>>;
  code: string;
  message: string;
  attempts: number;
  parked_at: CreatedAt;
  replayed_at: Date | null;
}

export interface ContactsTable {
  order_id: string;
  name: string | null;
  email: string | null;
  search_text: string;
}

export interface MailsTable {
  id: Generated<number>;
  message_id: string;
  order_id: string;
  request: JSONColumnType<MailRequest>;
  status: Generated<MailSummary['status']>;
  attempts: Generated<number>;
  next_attempt_at: Generated<Date>;
  error: string | null;
  message: JSONColumnType<MailMessage | null, string | null, string | null>;
  created_at: CreatedAt;
}

export interface AdmissionsTable {
  reservation_id: string;
  scan_id: string;
  gate: string;
  admitted_at: Date | null;
}

export interface UndoneAdmissionsTable {
  reservation_id: string;
  admitted_at: Date;
  gate: string;
  undone_at: CreatedAt;
  undone_at_gate: string | null;
}

export interface EventMovesTable {
  event_id: string;
  moved_at: Date;
  previous: JSONColumnType<Schedule>;
  refundable_until: Date | null;
}

export interface PackedHallsTable {
  event_id: string;
  revision: number;
  seats: number;
  prices: string;
  blocked: string;
  bytes: Buffer;
  file_digest: string | null;
}

export interface UnfinishedEventsTable {
  event_id: string;
}

export interface EventPartsTable {
  event_id: string;
  edited_at: Date;
  part: number;
  data: string;
}

export interface LogPositionsTable {
  consumer: string;
  partition: number;
  topic_id: string | null;
  next_offset: number;
  record_id: string | null;
}

export interface LogLossesTable {
  id: Generated<number>;
  topic: string;
  noticed_at: CreatedAt;
  repaired_at: Date | null;
  rejected_orders: Generated<number>;
}

export interface RecoveryTable {
  is_only_row: Generated<boolean>;
  published_until: number | null;
  append_margin_ms: Generated<number>;
  replay_id: string | null;
  pending: Generated<string[]>;
  began_at: Date | null;
  /** The driver does not parse an array of ranges. */
  replays: Generated<string>;
}

export interface PublishedOutcomesTable {
  order_id: string;
  seat_id: string;
  is_confirmed: boolean;
  reason: EndReason | null;
  ended_at: Date | null;
}

export interface TokenSecretsTable {
  service: string;
  signs: string;
  accepts: string[];
  used_until: Date;
}

export interface StallsTable {
  service: string;
  name: string;
  since: Date;
  reason: string;
  code: Generated<string>;
  valid_until: Date;
}

export interface BookingSchema {
  events: EventsTable;
  seats: SeatsTable;
  orders: OrdersTable;
  reservations: ReservationsTable;
  outbox: OutboxTable;
  inbox: InboxTable;
  refunds: RefundsTable;
  payments: PaymentsTable;
  parked_records: ParkedRecordsTable;
  contacts: ContactsTable;
  mails: MailsTable;
  admissions: AdmissionsTable;
  undone_admissions: UndoneAdmissionsTable;
  event_moves: EventMovesTable;
  event_parts: EventPartsTable;
  packed_halls: PackedHallsTable;
  unfinished_events: UnfinishedEventsTable;
  log_positions: LogPositionsTable;
  log_losses: LogLossesTable;
  recovery: RecoveryTable;
  published_outcomes: PublishedOutcomesTable;
  token_secrets: TokenSecretsTable;
  stalls: StallsTable;
}
