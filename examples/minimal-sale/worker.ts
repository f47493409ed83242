import type { KafkaClient } from '@seatlog/kafka-client';
import type { Pool, PoolClient } from 'pg';
import type { SeatLocks } from './seat-locks.ts';
import { type Order, orders, type PaymentCommand } from './topics.ts';
import { inTransaction } from './transaction.ts';

/** Decides who gets each seat. After a crash, it reads the records since its last commit again, which changes nothing. */
export async function runWorker(
  kafka: KafkaClient,
  database: Pool,
  locks: SeatLocks,
  signal: AbortSignal,
): Promise<void> {
  const consumer = kafka.consumer({ groupId: 'minimal-worker', topics: [orders], autoOffsetReset: 'earliest' });
  for await (const batch of consumer.batches({ signal })) {
    const seats = batch.records.map(({ value }) => value.seat);
    // One transaction for the whole batch: under load, batches grow, and the cost of an order falls.
    const { rows: sold } = await inTransaction(database, async (transaction) => {
      for (const { value } of batch.records) await decide(transaction, value);
      return transaction.query<{ id: string; seat: string }>(
        `SELECT id, seat FROM minimal_sale.orders WHERE seat = ANY($1) AND status = 'CONFIRMED'`,
        [seats],
      );
    });
    await Promise.all(sold.map(({ id, seat }) => locks.markSold(seat, id)));
    // The offsets are committed last, so no record is skipped.
    await batch.commit();
  }
}

async function decide(transaction: PoolClient, { orderId, seat, payment }: Order): Promise<void> {
  const insert = async (status: 'CONFIRMED' | 'REJECTED') => {
    const text = 'INSERT INTO minimal_sale.orders VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
    return (await transaction.query(text, [orderId, seat, status])).rowCount === 1;
  };
  // The row and its message are written together or not at all.
  const request = (action: PaymentCommand['action']) =>
    transaction.query('INSERT INTO minimal_sale.outbox (message) VALUES ($1)', [{ action, payment }]);

  // If the seat is sold, only the first insert conflicts. If the record is a duplicate, both do.
  if (await insert('CONFIRMED')) await request('capture');
  else if (await insert('REJECTED')) await request('cancel');
}
