/** What the worker does in its transactions. Each function is idempotent, because a record can be read twice. */
import { randomUUID } from 'node:crypto';
import type { Transaction } from 'kysely';
import type { Tables } from '../sale/database.js';
import type { DecidedOrder, Order, Status } from '../sale/topics.js';

/** The unique index lets the first order of a free seat through, and the others are rejected. */
export async function place(transaction: Transaction<Tables>, batch: readonly Order[]): Promise<void> {
  const open = await undecided(transaction, batch);
  const losers = await insert(transaction, open, 'CONFIRMED');
  await insert(transaction, losers, 'REJECTED');
}

/** Rejects an order that the table `orders` does not take. An order that has a decision keeps it. */
export async function refuse(transaction: Transaction<Tables>, order: Order, reason: string): Promise<void> {
  if ((await undecided(transaction, [order])).length === 0) return;
  await transaction.insertInto('refusals').values({ id: order.id, reason }).execute();
  await announce(transaction, [{ ...order, status: 'REJECTED' }]);
}

/** Returns each order once, unless it has a decision. */
async function undecided(transaction: Transaction<Tables>, batch: readonly Order[]): Promise<Order[]> {
  if (batch.length === 0) return [];
  const ids = batch.map(({ id }) => id);
  const refused = transaction.selectFrom('refusals').select('id').where('id', 'in', ids);
  const rows = await transaction.selectFrom('orders').select('id').where('id', 'in', ids).union(refused).execute();
  const decided = new Set(rows.map(({ id }) => id));
  return batch.filter(({ id }, index) => !decided.has(id) && ids.indexOf(id) === index);
}

/** Returns the orders that a unique index has kept out. */
async function insert(transaction: Transaction<Tables>, batch: readonly Order[], status: Status): Promise<Order[]> {
  if (batch.length === 0) return [];
  const rows = batch.map((order) => ({ ...order, status }));
  const inserted = await transaction
    .insertInto('orders')
    .values(rows)
    // If an index also keeps the rejection out, the statement must fail. Otherwise the order would get no status.
    .onConflict((conflict) => (status === 'REJECTED' ? conflict.column('id') : conflict).doNothing())
    .returning('id')
    .execute();
  const ids = new Set(inserted.map(({ id }) => id));
  const stored = rows.filter(({ id }) => ids.has(id));
  await announce(transaction, stored);
  return batch.filter(({ id }) => !ids.has(id));
}

/** Writes a message about each order to the outbox, so that it is published only if the transaction commits. */
async function announce(transaction: Transaction<Tables>, decided: readonly DecidedOrder[]): Promise<void> {
  const messages = decided.map((order) => ({ decision: { ...order, messageId: randomUUID() } }));
  if (messages.length > 0) await transaction.insertInto('outbox').values(messages).execute();
}
