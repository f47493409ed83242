import {
  orderIdOf,
  refundEvents,
  reservationCreatedEvents,
  reservationEvents,
  type SeatState,
  seatStates,
} from '@seatlog/booking';
import type { CatalogueRepository } from '@seatlog/booking-database';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { createLogger } from '@seatlog/service';
import type { Shutdown } from '@seatlog/service/nest';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SEAT_STATES_GROUP, SeatStatePublisher } from './seat-state-publisher.service.ts';
import { PublishedStates, readStates as readRecords } from './read-states.ts';

const SEAT = 'gala:A-1-1';
const POLL = { timeout: 60_000 };
const logger = createLogger({ service: 'test', level: 'silent' });
const stateAt = (version: number): SeatState => ({ status: 'FREE', epoch: 1, version });

let resources: AsyncDisposableStack;
let client: KafkaClient;

beforeEach(async () => {
  resources = new AsyncDisposableStack();
  const topics = [reservationEvents, refundEvents, seatStates].map(({ name }) => ({ name }));
  const cluster = resources.use(await createTestCluster({ topics }));
  client = resources.use(createClient(cluster.clientOptions));
});
afterEach(() => resources.disposeAsync());

/** Returns a function that stops the publisher and waits for its last transaction. */
function startPublisher(readState: () => Promise<SeatState>, kafka = client, ping = async () => {}) {
  const catalogue = {
    ping,
    readAgreedTime: async () => Date.now(),
    readSeatStates: async () => new Map([[SEAT, await readState()]]),
    findEventsWithSales: async (eventIds: readonly string[]) => eventIds,
    readReservedSeats: async (eventId: string) => (eventId === 'bad' ? Promise.reject(new Error('no')) : [SEAT]),
    readEvents: async () => [
      { eventId: 'past', startsAt: new Date(0) },
      { eventId: 'bad', startsAt: new Date() },
      { eventId: 'gala', startsAt: new Date() },
    ],
  } as unknown as CatalogueRepository;
  const shutdown = { step: (_name: string, _ms: number, step: () => Promise<void>) => step() } as Shutdown;
  const publisher = new SeatStatePublisher(
    catalogue,
    { isCurrent: async () => true, countLosses: async () => 0 } as never,
    kafka,
    shutdown,
    { WORKER_GROUP: 'db-writer', PARTITION_KEY: 'seat' },
    logger,
  );
  publisher.onApplicationBootstrap();
  const stop = () => publisher.beforeApplicationShutdown();
  resources.defer(stop);
  return stop;
}

/** Returns the states of each partition. */
async function read(): Promise<Map<string, SeatState>[]> {
  const partitions: Map<string, SeatState>[] = [];
  await readRecords(client, logger, AbortSignal.timeout(POLL.timeout), ({ partition, seatId, state }) => {
    if (state === null) partitions[partition]?.delete(seatId);
    else (partitions[partition] ??= new Map()).set(seatId, state);
  });
  return partitions;
}
const readStates = async () => Object.fromEntries((await read()).flatMap((states) => [...states]));

it('T11: a publisher that has lost its partitions cannot overwrite a newer state', { tags: 'long' }, async () => {
  const orderId = orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey: '1' });
  const order = {
    orderId,
    eventId: 'gala',
    userId: 'ann',
    currency: 'EUR',
    seats: [{ seatId: SEAT, epoch: 1, amount: 1 }],
  };
  const [value] = reservationCreatedEvents(order, { paymentReference: 'pay', lockedUntil: 1, occurredAt: 1 });
  await client.producer().send({ topic: reservationEvents, key: SEAT, value: value! });
  await client.admin().commitOffsets('db-writer', [{ topic: reservationEvents.name, partition: 0, offset: 1 }]);

  const slowRead = Promise.withResolvers<SeatState>();
  const readSlowly = vi.fn(() => slowRead.promise);
  // Both consumers have the same instance id, so that the second replaces the first without a session timeout.
  const kafka = {
    admin: () => client.admin(),
    producer: (options) => client.producer(options),
    consumer: (options) => client.consumer({ ...options, ...(options?.groupId && { groupInstanceId: 'same' }) }),
  } as KafkaClient;
  const stopFirst = startPublisher(readSlowly, kafka);
  await vi.waitFor(() => expect(readSlowly).toHaveBeenCalled(), POLL);
  startPublisher(async () => stateAt(2), kafka);
  await expect.poll(readStates, POLL).toEqual({ [SEAT]: stateAt(2) });
  slowRead.resolve(stateAt(1));

  // Without the transaction, this record would be the last of its key.
  await using uncommitted = client.consumer({ autoOffsetReset: 'earliest', isolationLevel: 'read_uncommitted' });
  uncommitted.assign([{ topic: seatStates.name, partition: 0 }]);
  for await (const { records } of uncommitted.batches()) {
    if (records.some(({ valueBytes }) => seatStates.value.decode(valueBytes)?.version === 1)) break;
  }
  await stopFirst();
  expect(await readStates()).toEqual({ [SEAT]: stateAt(2) });
});

it('T16: follows a slow worker, without waiting for the rest of a poll', { tags: 'long' }, async () => {
  const partition = { topic: reservationEvents.name, partition: 0 };
  await client.producer().sendAll(partition.topic, [{ value: 'one' }, { value: 'two' }, { value: 'three' }]);
  startPublisher(async () => stateAt(1));
  for (const offset of [1, 3]) {
    await client.admin().commitOffsets('db-writer', [{ ...partition, offset }]);
    await expect
      .poll(() => client.admin().fetchOffsets(SEAT_STATES_GROUP, { partitions: [partition] }), POLL)
      .toMatchObject([{ offset }]);
  }
});

it('T11: deletes the states of past events', async () => {
  await client.producer().sendAll(
    seatStates,
    [SEAT, 'past:A-1-1'].map((key) => ({ key, value: stateAt(1) })),
  );
  startPublisher(async () => stateAt(1));
  await expect.poll(readStates, POLL).toEqual({ [SEAT]: stateAt(1) });
});

it('T11, T21: publishes changes whose records retention has deleted, despite an event that fails, to the same partition after partitions were added', async () => {
  await client.admin().createPartitions({ [seatStates.name]: 4 });
  await client.producer().send({ topic: seatStates, partition: 3, key: SEAT, value: stateAt(1) });
  await client.producer().send({ topic: refundEvents.name, value: 'never read' });
  await client.admin().deleteRecords([{ topic: refundEvents.name, partition: 0, offset: 1 }]);
  // The seat changes again between the first query and the write.
  const versions = [2];
  startPublisher(async () => stateAt(versions.pop() ?? 3));
  await expect.poll(async () => (await read())[0]?.get(SEAT), POLL).toEqual(stateAt(3));
  const published = await PublishedStates.read(client, logger, AbortSignal.timeout(POLL.timeout));
  expect(published.latestOf('gala').get(SEAT)).toMatchObject({ version: 3 });
});

it('reads states without a format version, and refuses those of a newer one', async () => {
  const store = (value: object) =>
    client.producer().send({ topic: seatStates.name, key: SEAT, value: JSON.stringify(value) });
  await store(stateAt(7));
  expect(await readStates()).toEqual({ [SEAT]: stateAt(7) });
  await store({ ...stateAt(8), format: 2 });
  await expect(readStates()).rejects.toThrow('format version 2');
});

it.each(['text', null])('T7, T11: publishes a state again that the value %j has replaced', async (value) => {
  await client.producer().send({ topic: seatStates, key: SEAT, value: stateAt(3) });
  await client.producer().sendAll(seatStates.name, [{ key: SEAT, value }, { key: 'other', value }, { value }]);
  expect(await readStates()).toEqual({});
  startPublisher(async () => stateAt(3));
  await expect.poll(readStates, POLL).toEqual({ [SEAT]: stateAt(3) });
});

it('T24: a publisher joins its group only when it reaches the database', async () => {
  const groups = () => client.admin().listGroups();
  let groupsInOutage: unknown;
  let pings = 0;
  startPublisher(
    async () => ({ version: 1, status: 'FREE', epoch: 0 }),
    client,
    async () => {
      if ((pings += 1) === 1) throw new Error('connection refused');
      groupsInOutage ??= await groups();
    },
  );
  await expect.poll(groups, POLL).toMatchObject([{ groupId: 'seat-states' }]);
  expect(groupsInOutage).toEqual([]);
});
