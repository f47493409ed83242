/** The search for orders. Each step runs only if the cheaper ones before it have not given the answer. */
import { issueKindOf, roughPattern, searchForm, searchPattern } from '@seatlog/booking';
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';

/** A common word is found often enough among this many orders, so the older ones need not be read. */
export const LATEST_ORDERS = 5000;
const ID_FORM = '00000000-0000-0000-0000-000000000000';
const ORDER_NUMBER_LENGTH = 8;

export interface OrderSearch {
  /**
   * Every word must occur in the name, the address or the user id, or begin the order id or a payment's reference. If a
   * word is the complete address, number or reference of some matching orders, only those are found. `guest` and
   * `box-office` mean the orders that were issued as such, and not a part of a user id.
   */
  readonly text: string;
  /** Default: all events. */
  readonly eventId?: string | undefined;
  /** Leaves out user ids and payment references, which the staff at the door can neither see nor ask a guest for. */
  readonly isAtDoor?: boolean;
  readonly limit: number;
}

type Sql = RawBuilder<unknown>;

/** Returns the ids of the latest matching orders. */
export async function findOrderIds(
  database: BookingDatabase,
  { text, eventId, isAtDoor = false, limit }: OrderSearch,
): Promise<string[]> {
  const words = text.split(/[\s,#\0]+/).filter((word) => searchForm(word) !== '');
  const isOfEvent = eventId === undefined ? sql`true` : sql`event_id = ${eventId}`;
  const matchesOrder = (word: string): Sql => isInOrder(word, isOfEvent, isAtDoor);
  const conditions = [isOfEvent, ...words.map((word) => sql`(${isInContact(word)} OR ${matchesOrder(word)})`)];
  const findAmong = async (orders: Sql): Promise<string[]> => {
    const { rows } = await sql<{ id: string }>`
      SELECT o.id FROM ${orders} AS o
      LEFT JOIN LATERAL (SELECT * FROM contacts WHERE order_id = o.id OFFSET 0) AS c ON true
      WHERE ${sql.join(conditions, sql` AND `)} ORDER BY o.created_at DESC, o.id LIMIT ${limit}`.execute(database);
    return rows.map(({ id }) => id);
  };

  const indexed = words.flatMap(selectByIndex);
  const exact = indexed.length === 0 ? [] : await findAmong(ordersIn(indexed));
  if (exact.length > 0) return exact;
  if (words.length === 0 || eventId !== undefined) return findAmong(sql`orders`);
  const latest = await findAmong(sql`(SELECT * FROM orders ORDER BY created_at DESC, id LIMIT ${LATEST_ORDERS})`);
  if (latest.length === limit) return latest;
  // No index finds a part of a name. Reading each table by itself is several times faster than joining them.
  return findAmong(
    ordersIn([
      sql`SELECT order_id FROM contacts AS c WHERE ${sql.join(words.map(isInContact), sql` AND `)}`,
      sql`SELECT id FROM orders AS o WHERE ${sql.join(words.map(matchesOrder), sql` OR `)}`,
    ]),
  );
}

/** Whether the id of the order `o` begins with this text in lower case. It is a range, so it can use the primary key. */
export function idBeginsWith(prefix: string): Sql {
  if (!isIdPrefix(prefix)) return sql`false`;
  const rest = ID_FORM.slice(prefix.length);
  return sql`o.id BETWEEN ${prefix + rest}::uuid AND ${prefix + rest.replaceAll('0', 'f')}::uuid`;
}

function isIdPrefix(text: string): boolean {
  return ID_FORM.startsWith(text.replaceAll(/[\da-f]/g, '0'));
}

function ordersIn(selections: readonly Sql[]): Sql {
  return sql`(SELECT * FROM orders WHERE id = ANY(ARRAY(${sql.join(selections, sql` UNION ALL `)})) OFFSET 0)`;
}

function selectByIndex(word: string): Sql[] {
  if (word.includes('@')) return [sql`SELECT order_id FROM contacts WHERE lower(email) = lower(${word})`];
  if (canBeReference(word)) return [sql`SELECT order_id FROM payments WHERE reference = ${word}`];
  const prefix = searchForm(word);
  const isNumber = prefix.length >= ORDER_NUMBER_LENGTH && isIdPrefix(prefix);
  return isNumber ? [sql`SELECT id FROM orders AS o WHERE ${idBeginsWith(prefix)}`] : [];
}

function isInContact(word: string): Sql {
  return sql`(c.search_text LIKE ${roughPattern(word)} AND concat(c.name, ' ', c.search_text) ~* ${searchPattern(word)})`;
}

/** The payments also have the duplicates of an order. */
function isInOrder(typed: string, isOfEvent: Sql, isAtDoor: boolean): Sql {
  const word = searchForm(typed);
  if (issueKindOf(word) !== null) return sql`o.payment_reference = ${word}`;
  if (isAtDoor) return idBeginsWith(word);
  const isInIds = sql`strpos(lower(o.user_id), ${word}) > 0 OR ${idBeginsWith(word)}`;
  if (!canBeReference(word)) return isInIds;
  return sql`${isInIds} OR starts_with(lower(o.payment_reference), ${word})
             OR o.id IN (SELECT order_id FROM payments WHERE ${isOfEvent} AND starts_with(lower(reference), ${word}))`;
}

/** Every reference has an underscore, so a name or an address needs no look at the payments. */
function canBeReference(word: string): boolean {
  return word.includes('_') && !word.includes('@');
}
