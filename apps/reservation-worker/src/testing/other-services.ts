/** The parts of the relay and of fulfilment that a replay of the worker depends on. */
import { paymentEvents } from '@seatlog/booking';
import { type BookingDatabase, claimOutbox, deleteFromOutbox, type OutboxMessage } from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { type PositionRepository, RestoreWatch, StoredPositions, workersOf } from '@seatlog/recovery';
import { type Logger, Registry } from '@seatlog/service';
import { DuePaymentsService } from '../../../fulfilment/src/payments/due-payments.service.ts';
import { PaymentTraces } from '../../../fulfilment/src/payments/payment-traces.ts';
import { SeatEndingMetrics } from '../../../fulfilment/src/seat-endings/seat-ending-metrics.ts';
import { SeatEndingService } from '../../../fulfilment/src/seat-endings/seat-ending.service.ts';

/** Lists the positions that it creates, so that a test can make them take their steps. */
export class ListedPositions extends StoredPositions {
  readonly list: { catchUp(): Promise<boolean> }[] = [];

  override create: StoredPositions['create'] = (client, options) => {
    const position = super.create(client, options);
    this.list.push(position);
    return position;
  };
}

/** Its consumers get no records unless the test hands them some. It sends no mail. */
export function startFulfilment(repository: PositionRepository, client: KafkaClient, logger: Logger) {
  const watch = new RestoreWatch(repository, client, [workersOf('db-writer')]);
  const positions = new ListedPositions(repository, watch, new Registry(), logger);
  const metrics = new SeatEndingMetrics(new Registry());
  const settings = { CONSUMER_GROUP: 'refund-notifier' };
  const endings = new SeatEndingService(positions, client, { recover() {} }, metrics, settings, logger);
  const payments = new DuePaymentsService(positions, client, { traces: new PaymentTraces(), wake() {} });
  const mail = { name: 'mail', group: 'mail', topic: paymentEvents, onDeleted: 'skip' } as const;
  positions.create(client, { ...mail, replay: (_records, store) => store(async () => {}) });
  return { watch, positions, endings, payments };
}

/** Publishes the outbox, except for the messages that are refused and those behind them. */
export async function relayOutbox(
  database: BookingDatabase,
  watch: RestoreWatch,
  publish: (message: OutboxMessage, timestamp: number) => Promise<unknown>,
  isRefused: (message: OutboxMessage) => boolean = () => false,
): Promise<void> {
  const seen = (await watch.check()).evidence.publishedAt ?? 0;
  // Ends the leases of the last call, also those in a restored backup.
  await database.updateTable('outbox').set({ claimed_until: null }).execute();
  const published = [] as number[];
  const blocked = new Set<string>();
  for (const message of await claimOutbox(database, { claimant: 'test', limit: 10_000, leaseMs: 0, seen })) {
    const key = `${message.topic} ${message.recordKey}`;
    if (blocked.has(key) || isRefused(message)) blocked.add(key);
    else await publish(message, message.timestamp ?? 0).then(() => published.push(message.id));
  }
  await deleteFromOutbox(database, 'test', published);
}
