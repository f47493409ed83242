import { describeTicketPlace, type SeatFlag, type Venue } from '@seatlog/seating-plans';
import { sortForm, surnameOf } from '@seatlog/booking';
import type {
  ChannelTotals,
  DoorCounts,
  DoorListOrder,
  OrderFigures,
  TimelineStep,
  UndoneAdmission,
} from '@seatlog/contracts';
import { sql } from 'kysely';
import { confirmedOrdersOf } from '../catalogue/event-moves.ts';
import { type CatalogueEvent, type LabelRow, labelsOf, readEvent } from '../catalogue/read-catalogue.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { orderFields } from '../orders/ledger-rows.ts';
import { hasOpenDispute } from '../payments/payment-rows.ts';
import { type Admission, admit, type Scan, undoAdmission, type Undoing } from './admit.ts';
import { findOrderIds, type OrderSearch } from './find-orders.ts';
import { countAdmissions, readOrderFigures, readTotals } from './order-figures.ts';
import { placedAtOf, readTimeline } from './order-timeline.ts';
import type { OrderRow, StoredTicket, TicketOrder } from './ticket-order.ts';

/** It arrives as JSON, where times are text. */
interface TicketRow extends Omit<StoredTicket, 'place' | 'state' | 'admittedAt' | 'endedAt'>, LabelRow {
  readonly status: string;
  readonly admittedAt: string | null;
  readonly endedAt: string | null;
  /** Null, like the other columns of the seat, if that has been deleted. */
  readonly section: string | null;
  readonly flags: readonly SeatFlag[];
}

const ORDERS_PER_READ = 500;

/** Orders as people see them: with names, seat labels and admissions. */
export class TicketRepository {
  readonly #database: BookingDatabase;

  constructor(database: BookingDatabase) {
    this.#database = database;
  }

  /** Returns the orders in the order of the ids. Unknown ids are omitted. */
  async readOrders(orderIds: readonly string[]): Promise<TicketOrder[]> {
    // One index probe per row. A join would scan whole tables, whose statistics lag behind during a sale.
    const { rows: orders } = await sql<OrderRow & { readonly tickets: readonly TicketRow[] | null }>`
      SELECT ${orderFields}, o.settled_at AS "settledAt", c.name, c.email, accepted.at AS "acceptedAt", tickets, (
        SELECT coalesce(json_agg(previous ORDER BY moved_at), '[]') FROM event_moves AS m
        WHERE m.event_id = o.event_id AND moved_at > accepted.at
      ) AS "earlierSchedules", (
        SELECT CASE WHEN disputes @> '[{"status": "lost"}]' THEN 'lost' WHEN ${hasOpenDispute} THEN 'open' END
        FROM payments WHERE reference = o.payment_reference AND order_id = o.id
      ) AS dispute
      FROM unnest(${orderIds}::uuid[]) WITH ORDINALITY AS requested (id, position)
      CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = requested.id OFFSET 0) AS o
      LEFT JOIN LATERAL (SELECT * FROM contacts WHERE order_id = o.id OFFSET 0) AS c ON true
      CROSS JOIN LATERAL (
        SELECT coalesce(min(occurred_at), o.created_at) AS at, json_agg(ticket ORDER BY length(seat_id), seat_id) AS tickets
        FROM (SELECT * FROM reservations WHERE order_id = o.id OFFSET 0) AS r
        LEFT JOIN LATERAL (SELECT * FROM seats WHERE id = r.seat_id OFFSET 0) AS s ON true
        CROSS JOIN LATERAL (
          SELECT r.id AS "reservationId", seat_id AS "seatId", r.price AS amount, r.status, reason,
                 admitted_at AS "admittedAt", ended_at AS "endedAt", source_partition AS partition, source_offset AS "offset",
                 coalesce((SELECT gate FROM admissions WHERE reservation_id = r.id), '') AS gate,
                 section, row_name, number, row_label, seat_label, flags
        ) AS ticket
      ) AS accepted
      ORDER BY position`.execute(this.#database);
    const events = await this.#readEvents(orders);
    return orders.map((order) => {
      const event = events.get(order.eventId) ?? null;
      return {
        ...order,
        createdAt: placedAtOf(order, order.acceptedAt) ?? order.acceptedAt,
        event,
        venue: describeVenue(event?.venue ?? null),
        tickets: (order.tickets ?? []).map((row) => toTicket(row, order, event)),
      };
    });
  }

  async #readEvents(orders: readonly OrderRow[]): Promise<Map<string, CatalogueEvent | null>> {
    const events = new Map<string, CatalogueEvent | null>();
    for (const id of new Set(orders.map(({ eventId }) => eventId))) events.set(id, await readEvent(this.#database, id));
    return events;
  }

  readTimeline(order: TicketOrder): Promise<TimelineStep[]> {
    return readTimeline(this.#database, order);
  }

  /** Returns the latest matching orders. */
  async search({ limit, ...search }: OrderSearch): Promise<{ orders: TicketOrder[]; hasMore: boolean }> {
    const ids = await findOrderIds(this.#database, { ...search, limit: limit + 1 });
    return { orders: await this.readOrders(ids.slice(0, limit)), hasMore: ids.length > limit };
  }

  /** Returns the confirmed orders of an event by name, in parts. Orders without a name are last. */
  async confirmedOrders(eventId: string, by: DoorListOrder = 'name'): Promise<AsyncIterable<readonly TicketOrder[]>> {
    const rows = await confirmedOrdersOf(this.#database, eventId)
      .leftJoin('contacts', 'order_id', 'id')
      .select(['id', 'name'])
      .orderBy('id')
      .execute();
    const keyOf = (name: string): string => sortForm(by === 'name' ? name : `${surnameOf(name)} ${name}`);
    const sorted = rows
      .map(({ id, name }) => ({ id, key: name === null ? '\uffff' : keyOf(name) }))
      .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
    return inParts(sorted, (orderIds) => this.readOrders(orderIds));
  }

  /** Returns all orders of an event, oldest first, in parts. */
  async ordersWithFigures(eventId: string): Promise<AsyncIterable<readonly [TicketOrder, OrderFigures][]>> {
    const ofEvent = this.#database.selectFrom('orders').select('id').where('event_id', '=', eventId);
    const rows = await ofEvent.orderBy('created_at').orderBy('id').execute();
    return inParts(rows, async (orderIds) => {
      const orders = await this.readOrders(orderIds);
      const figures = await readOrderFigures(this.#database, orderIds);
      return orders.flatMap((order): [TicketOrder, OrderFigures][] => {
        const ofOrder = figures.get(order.orderId);
        return ofOrder === undefined ? [] : [[order, ofOrder]];
      });
    });
  }

  readTotals(eventId: string, options?: { readonly onlyIssued?: boolean }): Promise<ChannelTotals[]> {
    return readTotals(this.#database, eventId, options);
  }

  countAdmissions(eventId: string): Promise<DoorCounts> {
    return countAdmissions(this.#database, eventId);
  }

  admit(scan: Scan): Promise<Admission | null> {
    return admit(this.#database, scan);
  }

  undoAdmission(undoing: Undoing): Promise<boolean> {
    return undoAdmission(this.#database, undoing);
  }

  /** Oldest first. */
  async readUndoneAdmissions(orderId: string): Promise<UndoneAdmission[]> {
    const rows = await this.#database
      .selectFrom('undone_admissions as undone')
      .innerJoin('reservations', 'id', 'reservation_id')
      .select(['seat_id as seatId', 'undone.admitted_at as admittedAt', 'gate'])
      .select(['undone_at as undoneAt', 'undone_at_gate as undoneAtGate'])
      .where('order_id', '=', orderId)
      .orderBy('undone_at')
      .execute();
    return rows.map((row) => ({
      ...row,
      admittedAt: row.admittedAt.toISOString(),
      undoneAt: row.undoneAt.toISOString(),
    }));
  }
}

/** Reads two parts at a time, so that PostgreSQL and this process do not wait for each other. */
async function* inParts<Part>(
  orders: readonly { readonly id: string }[],
  read: (orderIds: readonly string[]) => Promise<Part>,
): AsyncIterable<Part> {
  const readFrom = (start: number): Promise<Part> | null =>
    start < orders.length ? read(orders.slice(start, start + ORDERS_PER_READ).map(({ id }) => id)) : null;
  let next = readFrom(0);
  for (let start = ORDERS_PER_READ; next !== null; start += ORDERS_PER_READ) {
    const current = next;
    next = readFrom(start);
    // The caller gets the error when it asks for that part, which it may never do.
    next?.catch(() => {});
    yield await current;
  }
}

function toTicket(row: TicketRow, order: OrderRow, event: CatalogueEvent | null): StoredTicket {
  const { reservationId, seatId, amount, gate, partition, offset, section: name } = row;
  const section = name === null ? null : (event?.sections.find((each) => each.name === name) ?? { name });
  // Fulfilment may not have reached this order of a cancelled event yet (P15).
  const isVoid = Boolean(event?.cancelledAt);
  const state = isVoid ? 'cancelled' : stateOf(row, order);
  return {
    reservationId,
    seatId,
    place: section === null ? seatId : describeTicketPlace({ seatId, ...labelsOf(row, section) }),
    flags: section === null ? undefined : row.flags,
    amount,
    state,
    reason: row.reason ?? (isVoid ? 'EVENT_CANCELLED' : null),
    admittedAt: row.admittedAt === null ? null : new Date(row.admittedAt),
    gate,
    endedAt: row.endedAt === null ? null : new Date(row.endedAt),
    partition,
    offset,
    disputed: state === 'valid' && order.dispute === 'open',
  };
}

/** A seat of a pending order is not valid yet, because another seat can still fail the order. */
function stateOf(ticket: TicketRow, order: OrderRow): StoredTicket['state'] {
  if (ticket.status !== 'CONFIRMED') return 'cancelled';
  if (ticket.admittedAt !== null) return 'admitted';
  return order.status === 'PENDING' ? 'pending' : 'valid';
}

function describeVenue(venue: Venue | null): string | null {
  return venue === null ? null : [venue.name, venue.address ?? []].flat().join(', ');
}
