/** Real brokers and consumers, of which a test decides every step: it hands them their records, and commits for them. */
import { paymentEvents, refundEvents, reservationEvents, shopChanges } from '@seatlog/booking';
import {
  type BookingDatabase,
  CatalogueRepository,
  DeadLetterRepository,
  OrderRepository,
} from '@seatlog/booking-database';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { InProcessGateway, MemoryLedger } from '@seatlog/payments';
import { type PositionRepository, RestoreWatch } from '@seatlog/recovery';
import type { SeatLock } from '@seatlog/seat-lock';
import { createLogger, Registry } from '@seatlog/service';
import type { Provider } from '../../../fulfilment/src/payments/settle-payment.ts';
import { ParkedKeysService } from '../parked-keys.service.ts';
import { ReservationMetrics } from '../reservation-metrics.ts';
import { type ReservationPosition, reservationPosition } from '../reservation-position.ts';
import { ReservationService } from '../reservation.service.ts';
import { SeatLockSyncService } from '../seat-lock-sync.service.ts';
import { ShopChangesService } from '../shop-changes.service.ts';
import { ListedPositions, startFulfilment } from './other-services.ts';

const TOPICS = {
  'db-writer': reservationEvents,
  'refund-notifier': refundEvents,
  'shop-changes': shopChanges,
  payments: paymentEvents,
};
type Group = keyof typeof TOPICS;

/** Each partition, with the group that reads it. */
export const LANES = (Object.keys(TOPICS) as Group[]).flatMap((group) =>
  (group === 'db-writer' ? [0, 1, 2] : [0]).map((partition) => ({ group, partition, topic: TOPICS[group].name })),
);

/** The records of each lane, and how many of them its group has committed. */
type Log = { records: { key: string; value: string; timestamp: number }[]; committed: number }[];
export const emptyLog = (): Log => LANES.map(() => ({ records: [], committed: 0 }));

/** Clusters with the same seed give their topics the same ids, so one can be an older copy of another. */
export async function startBrokers(seed: number, log: Log) {
  const topics = Object.values(TOPICS).map(({ name }) => ({ name, partitions: name === 'reservation-events' ? 3 : 1 }));
  const cluster = await createTestCluster({ seed, topics, brokerConfig: { 'offsets.topic.num.partitions': '1' } });
  const client = createClient(cluster.clientOptions);
  const producer = client.producer({ lingerMs: 0 });
  const admin = client.admin();
  const send = (lane: number, record: Log[number]['records'][number]) =>
    producer.send({
      topic: LANES[lane]!.topic,
      partition: LANES[lane]!.partition,
      headers: { 'message-id': record.key },
      ...record,
    });
  const commit = (lane: number) => {
    const { group, topic, partition } = LANES[lane]!;
    return admin.commitOffsets(group, [{ topic, partition, offset: log[lane]!.committed }]);
  };
  for (const [lane, { records, committed }] of log.entries()) {
    await Promise.all(records.map((record) => send(lane, record)));
    if (committed > 0) await commit(lane);
  }
  return { seed, log, client, send, commit, close: () => client.close().then(() => cluster.close()) };
}

/** A worker, fulfilment, and the watches of a relay and of a booking API. */
export function startServices(
  { database, seatLock }: { readonly database: BookingDatabase; readonly seatLock: SeatLock },
  repository: PositionRepository,
  client: KafkaClient,
  errors: string[],
) {
  const destination = { write: (line: string) => void (/cannot|closed/.test(line) && errors.push(line)) };
  const logger = createLogger({ service: 'test', level: 'debug', destination });
  const configuration = { PARTITION_KEY: 'seat', CONSUMER_GROUP: 'db-writer', BATCH_INTERVAL_MS: 0 } as never;
  const groups = [
    { name: 'reservations', topic: reservationEvents.name, group: 'db-writer' },
    { name: 'changes', topic: shopChanges.name, group: 'shop-changes' },
  ];
  const [api, relay, watch] = [groups, [], []].map((known) => new RestoreWatch(repository, client, known));
  const positions = new ListedPositions(repository, watch!, new Registry(), logger);
  const changes = new ShopChangesService(positions, client);
  const seatLocks = new SeatLockSyncService(seatLock, new CatalogueRepository(database), logger);
  const metrics = new ReservationMetrics(new Registry(), {} as never);
  const deadLetterProducer = { send: async () => {} } as never;
  const worker = new ReservationService(
    reservationPosition.useFactory(positions, client, seatLocks, configuration) as ReservationPosition,
    new ParkedKeysService(
      new DeadLetterRepository(database),
      new OrderRepository(database),
      watch!,
      seatLocks,
      metrics,
      configuration,
      logger,
      deadLetterProducer,
    ),
    seatLocks,
    {} as never,
    metrics,
    { add: () => {} } as never,
    configuration,
    logger,
  );
  const fulfilment = startFulfilment(repository, client, logger);
  const context = () => ({ signal: AbortSignal.timeout(60_000) }) as never;
  const handlers: Record<Group, (records: never) => Promise<unknown>> = {
    'db-writer': (records) => worker.apply(records, context()),
    'shop-changes': (records) => changes.apply(records, context()),
    'refund-notifier': (records) => fulfilment.endings.recordNotices(records, context()),
    payments: (records) => fulfilment.payments.record(records, context()),
  };
  const watches = [api!, relay!, watch!, fulfilment.watch];
  return {
    handlers,
    api: api!,
    relay: relay!,
    watches,
    positions: [...positions.list, ...fulfilment.positions.list],
  };
}

/** The simulated provider, at which a refund fails if `fails` says so. */
export function failingProvider(fails: () => boolean) {
  const gateway = new InProcessGateway(new MemoryLedger());
  const failed: (Parameters<Provider['refund']>[0] & { status: 'failed'; failureReason: string })[] = [];
  const failedOf = (reference: string) => failed.filter((each) => each.reference === reference);
  const provider: Provider = {
    capture: (request) => gateway.capture(request),
    cancel: (request) => gateway.cancel(request),
    async refund(request) {
      if (!fails()) return gateway.refund(request);
      failed.push({ ...request, status: 'failed', failureReason: 'card_closed' });
      return { type: 'failed', reason: 'card_closed' };
    },
    refundsOf: async (reference) => [...failedOf(reference), ...(await gateway.refundsOf(reference))],
    async find(lookup) {
      const found = await gateway.find(lookup);
      return found && { ...found, refunds: [...failedOf(found.reference), ...found.refunds] };
    },
  };
  return { ...provider, authorize: gateway.authorize.bind(gateway) };
}
