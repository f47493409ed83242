import type { ReservationStatus, ReservedSeat } from '@seatlog/booking';
import { type Hall, type HallSeat, type HallSection, type Logo, type StoredEvent } from '@seatlog/seating-plans';
import { DEFAULT_DURATION_MS, type StoredHall } from '@seatlog/seating-plans/definitions';
import { type Selectable, sql } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { requestedIds } from '../connection/rows-of.ts';
import type { EventsTable, SeatsTable } from '../schema.ts';

export type CatalogueEvent = StoredEvent;
export type CatalogueSeat = HallSeat;

/** A sold seat and its reservation. */
export type LiveReservation = ReservedSeat;

const NO_FLAGS: HallSeat['flags'] = [];

function selectEvents(database: BookingDatabase) {
  return database
    .selectFrom('events')
    .select(['id as eventId', 'name', 'venue', 'currency', 'sections', 'revision', 'test'])
    .select(['time_zone as timeZone', 'starts_at as startsAt', 'ends_at as endsAt'])
    .select(['sale_starts_at as saleStartsAt', 'sale_ends_at as saleEndsAt', 'refundable_until as refundableUntil'])
    .select(['max_seats_per_order as maxSeatsPerOrder', 'cancelled_at as cancelledAt'])
    .select(['description', 'organiser', 'require_contact as requireContact'])
    .orderBy('starts_at')
    .orderBy('id');
}

/** An event is over when it has ended, and its tickets can neither be bought nor cancelled. */
export const isCurrent = sql<boolean>`
  greatest(coalesce(ends_at, starts_at + ${DEFAULT_DURATION_MS} * interval '1 ms'), sale_ends_at, refundable_until) > now()`;

/** Returns the events that are not over, sorted by start time. */
export function readEvents(
  database: BookingDatabase,
  { includeOver = false }: { readonly includeOver?: boolean | undefined } = {},
): Promise<CatalogueEvent[]> {
  return selectEvents(database)
    .$if(!includeOver, (query) => query.where(isCurrent))
    .execute();
}

/** Returns a hash that changes when an event is added, changed or deleted, and when one is over. */
export async function readCatalogueDigest(database: BookingDatabase): Promise<string> {
  const { rows } = await sql<{ digest: string | null }>`
    SELECT sum(hashtextextended(id, 2 * revision + (${isCurrent})::integer))::text AS digest FROM events`.execute(
    database,
  );
  return rows[0]?.digest ?? '';
}

export interface SectionCounts {
  readonly eventId: string;
  readonly section: string;
  /** For sale, including the sold ones. */
  readonly seats: number;
  /** Including those that an operator has issued. */
  readonly blocked: number;
  readonly sold: number;
}

export function countSeats(database: BookingDatabase, eventIds: readonly string[]): Promise<SectionCounts[]> {
  return database
    .selectFrom('seats')
    .leftJoin('reservations as r', (join) =>
      join.onRef('seat_id', '=', 'seats.id').on('r.status', '=', sql.lit('CONFIRMED')),
    )
    .select(({ fn }) => [
      'seats.event_id as eventId',
      'section',
      fn.countAll<number>().filterWhere('seats.status', '=', 'ON_SALE').as('seats'),
      fn.countAll<number>().filterWhere('seats.status', '=', 'BLOCKED').as('blocked'),
      fn.count<number>('r.id').filterWhere('seats.status', '=', 'ON_SALE').as('sold'),
    ])
    .where('seats.event_id', '=', anyOf(eventIds))
    .groupBy(['seats.event_id', 'section'])
    .execute();
}

const eventById = compileOnce((database, eventId: string) => selectEvents(database).where('id', '=', eventId));

/** Also finds an event that is over. */
export async function readEvent(database: BookingDatabase, eventId: string): Promise<CatalogueEvent | null> {
  return (await database.executeQuery(eventById(database, eventId))).rows[0] ?? null;
}

export interface StoredLogo extends Logo {
  readonly bytes: Buffer;
}

/** Returns null if the event does not exist, or has no logo. */
export async function readLogo(database: BookingDatabase, eventId: string): Promise<StoredLogo | null> {
  const event = await database
    .selectFrom('events')
    .select(['organiser', 'logo'])
    .where('id', '=', eventId)
    .executeTakeFirst();
  return event?.logo && event.organiser?.logo ? { ...event.organiser.logo, bytes: event.logo } : null;
}

/** The hall of an unknown event is empty. */
export async function readHall(database: BookingDatabase, eventId: string): Promise<Hall> {
  const event = await database
    .selectFrom('events')
    .select(['sections', 'drawing'])
    .where('id', '=', eventId)
    .executeTakeFirst();
  if (event === undefined) return { categories: [], areas: [], stage: null, sections: [], seats: [] };
  const rows = await database
    .selectFrom('seats')
    .select(seatColumns)
    .where('event_id', '=', eventId)
    .where('status', '<>', 'REMOVED')
    .orderBy('ordinal')
    .orderBy('section')
    // Sort by length first, because most rows are numbers and 2 comes before 10.
    .orderBy((builder) => builder.fn('length', ['row_name']))
    .orderBy('row_name')
    .orderBy('number')
    .execute();
  return toHall({ ...event, seats: rows });
}

/** The seats are those that are not removed, in the order of the hall. */
interface HallRows extends Pick<Selectable<EventsTable>, 'sections' | 'drawing'> {
  readonly seats: readonly Omit<Selectable<SeatsTable>, 'event_id' | 'currency'>[];
}

function toHall({ sections, drawing, seats }: HallRows): Hall {
  const described = new Map(sections.map((section) => [section.name, section]));
  const groups = [...Map.groupBy(seats, ({ section }) => section)].map(([name, ofSection]) => ({
    section: { name, ...described.get(name), ...(ofSection[0]?.ordinal === null ? { hasGaps: true } : {}) },
    ofSection,
  }));
  return {
    ...drawing,
    sections: groups.map(({ section }) => section),
    seats: groups.flatMap(({ section, ofSection }) => ofSection.map((row) => toSeat(row, section))),
  };
}

/** Like `readHall`, with the removed sections and seats. */
export async function readStoredHall(
  database: BookingDatabase,
  { eventId, sections }: CatalogueEvent,
): Promise<StoredHall> {
  const hall = await readHall(database, eventId);
  const rows = await database
    .selectFrom('seats')
    .select(seatColumns)
    .where('event_id', '=', eventId)
    .where('status', '=', 'REMOVED')
    .orderBy('id')
    .execute();
  const current = new Set(hall.sections.map(({ name }) => name));
  return {
    ...hall,
    removedSections: sections.filter(({ name }) => !current.has(name)),
    removedSeats: rows.map((row) => toSeat(row, { name: row.section })),
  };
}

/** Returns the seats in the order of the hall, including blocked ones. */
export async function readSeats(database: BookingDatabase, eventId: string): Promise<readonly CatalogueSeat[]> {
  return (await readHall(database, eventId)).seats;
}

/** Returns seats by id, for tickets. Includes those of events that are over, and removed seats, which are blocked. */
export async function findSeats(
  database: BookingDatabase,
  seatIds: readonly string[],
): Promise<Map<string, CatalogueSeat>> {
  const rows = await database
    .selectFrom('seats')
    .select([...seatColumns, 'event_id'])
    .where('id', '=', anyOf(seatIds))
    .execute();
  const seats = new Map<string, CatalogueSeat>();
  for (const [eventId, ofEvent] of Map.groupBy(rows, (row) => row.event_id)) {
    const event = await readEvent(database, eventId);
    const sections = new Map(event?.sections.map((section) => [section.name, section]));
    for (const row of ofEvent) seats.set(row.id, toSeat(row, sections.get(row.section) ?? { name: row.section }));
  }
  return seats;
}

const seatColumns = [
  'id',
  'section',
  'row_name',
  'number',
  'price',
  'has_zero_price',
  'row_label',
  'seat_label',
  'category',
  'x',
  'y',
  'flags',
  'ordinal',
  'status',
] as const;

export type LabelRow = Pick<Selectable<SeatsTable>, 'row_name' | 'number' | 'row_label' | 'seat_label'>;

export function labelsOf(
  row: LabelRow,
  section: HallSection,
): Pick<HallSeat, 'sectionLabel' | 'rowLabel' | 'seatLabel' | 'standing'> {
  return {
    sectionLabel: section.title ?? section.name,
    rowLabel: row.row_label ?? row.row_name,
    seatLabel: row.seat_label ?? String(row.number),
    standing: section.standing ?? false,
  };
}

function toSeat(row: Omit<Selectable<SeatsTable>, 'event_id' | 'currency'>, section: HallSection): HallSeat {
  const { sectionLabel, rowLabel, seatLabel, standing } = labelsOf(row, section);
  return {
    seatId: row.id,
    section: section.name,
    row: row.row_name,
    number: row.number,
    sectionLabel,
    rowLabel,
    seatLabel,
    category: row.category ?? sectionLabel,
    price: row.price,
    position: row.x === null || row.y === null ? null : { x: row.x, y: row.y },
    flags: row.flags.length === 0 ? NO_FLAGS : row.flags,
    blocked: row.status !== 'ON_SALE',
    standing,
    ...(row.has_zero_price && row.status === 'BLOCKED' && row.price === 0 && { hasZeroPrice: true }),
  };
}

/** Returns those of the events that have ever had a reservation. */
export async function findEventsWithSales(database: BookingDatabase, eventIds: readonly string[]): Promise<string[]> {
  // With ORDER BY, the planner uses the index even if one event has nearly all reservations.
  const { rows } = await sql<{ id: string }>`
    SELECT id FROM unnest(${eventIds}::text[]) AS requested (id)
    WHERE id = (SELECT event_id FROM reservations WHERE event_id >= requested.id ORDER BY event_id LIMIT 1)`.execute(
    database,
  );
  return rows.map(({ id }) => id);
}

/** Returns the ids of the event's seats that have ever had a reservation. All others are free. */
export async function readReservedSeats(database: BookingDatabase, eventId: string): Promise<string[]> {
  const rows = await database
    .selectFrom('reservations')
    .select('seat_id')
    .distinct()
    .where('event_id', '=', eventId)
    .execute();
  return rows.map((row) => row.seat_id);
}

/** Probes the index once per seat, because the planner has no statistics when a sale starts on an empty table. */
export function readLiveReservations(
  database: BookingDatabase,
  seatIds: readonly string[],
): Promise<LiveReservation[]> {
  const live = database.selectFrom('reservations').selectAll().where('status', '=', sql.lit('CONFIRMED'));
  return database
    .selectFrom(requestedIds(seatIds, 'text'))
    .crossJoinLateral(({ ref }) => live.where('seat_id', '=', ref('requested.id')).limit(sql.lit(1)).as('r'))
    .select(['seat_id as seatId', 'order_id as orderId', 'r.id as reservationId', 'epoch'])
    .execute();
}

/** Omits unknown reservations. */
export async function readReservationStatuses(
  database: BookingDatabase,
  reservationIds: readonly string[],
): Promise<Map<string, ReservationStatus>> {
  const rows = await database
    .selectFrom('reservations')
    .select(['id', 'status'])
    .where('id', '=', anyOf(reservationIds))
    .execute();
  return new Map(rows.map(({ id, status }) => [id, status]));
}
