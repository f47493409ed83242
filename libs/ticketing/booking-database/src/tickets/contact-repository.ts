import { randomUUID } from 'node:crypto';
import { type Contact, searchForm } from '@seatlog/booking';
import { sql } from 'kysely';
import { isCurrent } from '../catalogue/read-catalogue.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { rowsOf } from '../connection/rows-of.ts';
import { executeAlone, inTransaction } from '../connection/transaction.ts';
import { erasureOf, makeChange } from '../outbox/shop-changes.ts';
import { idBeginsWith } from './find-orders.ts';

/** Names and addresses of buyers, by order id. */
export class ContactRepository {
  readonly #database: BookingDatabase;

  constructor(database: BookingDatabase) {
    this.#database = database;
  }

  /**
   * Returns the contacts of these orders, whether or not the mail has copied them from Redis (`pending`) to the database.
   * The mail stores a contact before it lets it expire, so reading in this order misses none. An erased one has only nulls.
   */
  async read(
    orderIds: readonly string[],
    pending: { read(orderIds: readonly string[]): Promise<Map<string, Contact>> },
  ): Promise<Map<string, Contact>> {
    const contacts = await pending.read(orderIds);
    const rows = await this.#database
      .selectFrom('contacts')
      .select(['order_id as id', 'name', 'email'])
      .where('order_id', '=', anyOf(orderIds))
      .execute();
    for (const { id, ...contact } of rows) contacts.set(id, contact);
    return contacts;
  }

  /** Keeps a contact that is already stored or erased. */
  async add(contacts: ReadonlyMap<string, Contact>): Promise<void> {
    if (contacts.size === 0) return;
    const rows = rowsOf([...contacts], {
      order_id: ['uuid', ([orderId]) => orderId],
      name: ['text', ([, contact]) => contact.name],
      email: ['text', ([, contact]) => contact.email],
      search_text: ['text', ([, contact]) => searchTextOf(contact)],
    });
    await this.#database
      .insertInto('contacts')
      .columns(rows.columns)
      .expression((eb) => eb.selectFrom(rows.as('new')).selectAll())
      .onConflict((conflict) => conflict.doNothing())
      .execute();
  }

  async replace(orderId: string, contact: Contact): Promise<void> {
    const values = { name: contact.name, email: contact.email, search_text: searchTextOf(contact) };
    await this.#database
      .insertInto('contacts')
      .values({ order_id: orderId, ...values })
      .onConflict((conflict) => conflict.column('order_id').doUpdateSet(values))
      .execute();
  }

  /** Returns the ids of the orders with this address, in any case, or whose id begins with this text. */
  async findOrders(emailOrOrder: string): Promise<string[]> {
    const wanted = emailOrOrder.toLowerCase();
    // `lower` depends on the locale of the database, so the addresses are compared here.
    const { rows } = await sql<{ id: string; email: string | null }>`
      SELECT order_id AS id, email FROM contacts WHERE strpos(search_text, ${searchForm(wanted)}) > 0
      UNION ALL SELECT id, NULL FROM orders AS o WHERE ${idBeginsWith(wanted)}`.execute(this.#database);
    return rows.filter(({ id, email }) => email?.toLowerCase() === wanted || id.startsWith(wanted)).map(({ id }) => id);
  }

  /** Returns the latest confirmed orders with this address, in any case, for events that are neither over nor cancelled. */
  findCurrentOrders(email: string, limit: number): Promise<{ orderId: string; isTest: boolean }[]> {
    return this.#database
      .selectFrom('contacts')
      .innerJoin('orders', 'orders.id', 'order_id')
      .innerJoin('events', 'events.id', 'event_id')
      .select(['order_id as orderId', 'test as isTest'])
      .where((eb) => eb(eb.fn('lower', ['email']), '=', eb.fn('lower', [eb.val(email)])))
      .where('status', '=', 'CONFIRMED')
      .where('cancelled_at', 'is', null)
      .where(isCurrent)
      .orderBy('orders.created_at', 'desc')
      .limit(limit)
      .execute();
  }

  /** Returns the ids of orders of these events that still have a name or an address. */
  async findOrdersOfEvents(eventIds: readonly string[], limit: number): Promise<string[]> {
    const rows = await this.#database
      .selectFrom('orders')
      .innerJoin('contacts', 'order_id', 'id')
      .select('id')
      .where('event_id', '=', anyOf(eventIds))
      .where((eb) => eb('name', 'is not', null).or('email', 'is not', null))
      .limit(limit)
      .execute();
    return rows.map(({ id }) => id);
  }

  /** Also deletes the mails of these orders. A restore brings both back, so the caller must repeat it by itself. */
  async erase(orderIds: readonly string[]): Promise<void> {
    const erasure = erasureOf(sql`SELECT DISTINCT unnest(${orderIds}::uuid[])`);
    await executeAlone(this.#database, sql`WITH ${erasure} SELECT`);
  }

  /** Like `erase`, but the log has the erasure, so that a restored database repeats it (T19). */
  eraseForGood(orderIds: readonly string[]): Promise<void> {
    return inTransaction(this.#database, async (transaction) => {
      for (const orderId of orderIds)
        await makeChange(transaction, { type: 'ContactErased', version: 1, orderId, erasureId: randomUUID() });
    });
  }
}

function searchTextOf({ name, email }: Contact): string {
  return searchForm(`${name ?? ''} ${email ?? ''}`);
}
