/** The changes of an order. Each runs in one transaction, and writes its decision to the outbox. */
import { randomUUID } from 'node:crypto';
import type { Transaction } from 'kysely';
import type { Tables } from './database.js';
import type { DecidedOrder, Order } from './topics.js';

/** Confirms the order if all its seats are free, and rejects it otherwise. */
export async function decide(transaction: Transaction<Tables>, order: Order): Promise<void> {
  // Idempotent consumer: a record can be read twice, and a retried request is published twice. Only the first counts.
  if (!(await addToInbox(transaction, order.id))) return;

  const status = (await takeSeats(transaction, order)) ? 'CONFIRMED' : 'REJECTED';
  const decided: DecidedOrder = { ...order, status };
  await transaction.insertInto('orders').values(decided).execute();
  await announce(transaction, decided);
}

/** Rejects an order that `decide` cannot store. An order that has a decision keeps it. */
export async function refuse(transaction: Transaction<Tables>, order: Order, reason: string): Promise<void> {
  if (await addToInbox(transaction, order.id, reason)) await announce(transaction, { ...order, status: 'REJECTED' });
}

/** Cancels a confirmed order, and frees its seats. A second call changes nothing. */
export async function cancel(transaction: Transaction<Tables>, id: string): Promise<void> {
  const cancelled = await transaction
    .updateTable('orders')
    .set({ status: 'CANCELLED' })
    .where('id', '=', id)
    .where('status', '=', 'CONFIRMED')
    .returningAll()
    .executeTakeFirst();
  if (!cancelled) return;
  await freeSeats(transaction, id);
  await announce(transaction, cancelled);
}

/** Returns false if the order is there already. If another worker is adding it, this waits for that transaction. */
async function addToInbox(transaction: Transaction<Tables>, id: string, refusal?: string): Promise<boolean> {
  const added = await transaction
    .insertInto('inbox')
    .values({ id, refusal })
    .onConflict((conflict) => conflict.doNothing())
    .returning('id')
    .executeTakeFirst();
  return added !== undefined;
}

/** Takes all seats of the order, or none. The unique index keeps out the seats that are sold. */
async function takeSeats(transaction: Transaction<Tables>, { id, seats }: Order): Promise<boolean> {
  // Transactions cannot deadlock, because each has only one order, and all take their seats in the same order.
  const tickets = seats.toSorted().map((seat) => ({ order_id: id, seat }));
  const taken = await transaction
    .insertInto('tickets')
    .values(tickets)
    .onConflict((conflict) => conflict.doNothing())
    .returning('seat')
    .execute();
  if (taken.length === seats.length) return true;
  await freeSeats(transaction, id);
  return false;
}

async function freeSeats(transaction: Transaction<Tables>, id: string): Promise<void> {
  await transaction.deleteFrom('tickets').where('order_id', '=', id).execute();
}

/**
 * Transactional outbox: the message is stored in the same transaction as the order, and the relay publishes it. A send
 * before the commit could announce an order that is rolled back. A send after the commit would be lost in a crash.
 */
async function announce(transaction: Transaction<Tables>, order: DecidedOrder): Promise<void> {
  const decision = { ...order, messageId: randomUUID() };
  await transaction.insertInto('outbox').values({ decision }).execute();
}
