import { setTimeout as sleep } from 'node:timers/promises';
import type { KafkaClient, Producer } from '@seatlog/kafka-client';
import type { Pool } from 'pg';
import type { Provider } from './provider.ts';
import { type PaymentCommand, paymentCommands } from './topics.ts';
import { inTransaction } from './transaction.ts';

const POLL_MS = 50;

/** Publishes the outbox. A row is gone only after the brokers have its record, so a crash can double one, but lose none. */
export async function runRelay(producer: Producer, database: Pool, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const count = await inTransaction(database, async (transaction) => {
      const { rows } = await transaction.query<{ message: PaymentCommand }>(`
        DELETE FROM minimal_sale.outbox
        WHERE id IN (SELECT id FROM minimal_sale.outbox ORDER BY id LIMIT 100 FOR UPDATE SKIP LOCKED)
        RETURNING message`);
      await Promise.all(
        rows.map(({ message }) => producer.send({ topic: paymentCommands, key: message.payment, value: message })),
      );
      return rows.length;
    });
    if (count === 0) await sleep(POLL_MS);
  }
}

/** Takes or releases the money. A doubled command does no harm, because the provider's calls are idempotent. */
export function runPayments(kafka: KafkaClient, provider: Provider, signal: AbortSignal): Promise<void> {
  const consumer = kafka.consumer({
    groupId: 'minimal-payments',
    topics: [paymentCommands],
    autoOffsetReset: 'earliest',
  });
  return consumer.run({ signal, handler: ({ value }) => provider[value.action](value.payment) });
}
