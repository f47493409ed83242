import { ConsoleLogger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import {
  type Decision,
  orderIdOf,
  type ReservationEvent,
  reservationCreatedEvents,
  reservationEvents,
} from '@seatlog/booking';
import { DeadLetterRepository, OrderRepository, parkedKeyOf } from '@seatlog/booking-database';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { type FailedRecord, KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { RestoreWatch, StoredPosition } from '@seatlog/recovery';
import { positionWith } from '@seatlog/recovery/testing';
import { createLogger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { ParkedKeysService } from './parked-keys.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { ReservationService } from './reservation.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { SpeedReportService } from './speed-report.service.ts';

const GROUP = 'db-writer';
const DEAD_LETTERS = 'reservation-events.dlq';

type Applied = readonly { readonly event: ReservationEvent; readonly source: { readonly offset: number } }[];

/** A database that confirms all events, unless a test replaces a function. */
class FakeRepository {
  readonly applied: number[][] = [];
  readonly parked: { readonly offset: number; readonly code: string }[] = [];
  readonly keys = new Set<string>();
  /** Offsets of events whose orders were rejected, because their key is parked. */
  readonly rejected: number[] = [];
  /** What the seat lock has been told. */
  readonly seatUpdates: string[] = [];
  /** Called before a record is parked. Throw an error to reject it. */
  beforePark: () => void = () => {};
  /** Called before each transaction. Throw an error to reject it. */
  beforeApply: (seatNumbers: readonly string[]) => void = () => {};
  decide: (event: ReservationEvent) => Decision = () => ({ type: 'confirm' });

  async applyReservationEvents(events: Applied, { rejectNew = false }: { readonly rejectNew?: boolean }) {
    if (events.length === 0) return { decisions: [], seatUpdates: [] };
    if (rejectNew) {
      this.rejected.push(...events.map(({ source }) => source.offset));
      return { decisions: [], seatUpdates: ['freed'] };
    }
    this.beforeApply(events.map(({ event }) => event.seatId.split('-').at(-1) ?? ''));
    this.applied.push(events.map(({ source }) => source.offset));
    return { decisions: events.map(({ event }) => this.decide(event)), seatUpdates: ['sold'] };
  }

  async hasParkedRecords() {
    return this.keys.size > 0;
  }

  async isAnyKeyParked(_topic: string, keys: readonly Uint8Array[]) {
    return keys.some((key) => this.keys.has(parkedKeyOf(key)));
  }

  async parkRecords(failures: readonly FailedRecord[]) {
    this.beforePark();
    for (const { record, code } of failures) {
      if (record.keyBytes !== null) this.keys.add(parkedKeyOf(record.keyBytes));
      this.parked.push({ offset: record.offset, code });
    }
  }
}

describe('reservation events', () => {
  let resources: AsyncDisposableStack;
  let cluster: TestCluster;
  let client: KafkaClient;
  let repository: FakeRepository;

  beforeEach(async () => {
    resources = new AsyncDisposableStack();
    const topics = [{ name: reservationEvents.name }, { name: DEAD_LETTERS }];
    cluster = resources.use(await createTestCluster({ topics }));
    client = resources.use(createClient(cluster.clientOptions));
    repository = new FakeRepository();
  });
  afterEach(() => resources.disposeAsync());

  /** Writes an event for each seat number. `poison` is a record for seat 1 that is not JSON. */
  async function write(...seats: readonly (number | 'poison')[]): Promise<void> {
    const producer = client.producer();
    for (const seat of seats) {
      const seatId = `gala:A-1-${seat === 'poison' ? 1 : seat}`;
      const orderId = orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey: seatId });
      const seatsOfOrder = [{ seatId, epoch: 1, amount: 4500 }];
      const order = { orderId, eventId: 'gala', userId: 'ann', currency: 'EUR', seats: seatsOfOrder };
      const [event] = reservationCreatedEvents(order, { paymentReference: 'paid', lockedUntil: 2, occurredAt: 1 });
      const value = seat === 'poison' ? '{' : JSON.stringify(event);
      await producer.send({ topic: reservationEvents.name, key: seatId, value });
    }
  }

  async function startWorker(logger = createLogger({ service: 'test', level: 'silent' }), hooks: object = {}) {
    const app = await Test.createTestingModule({
      imports: [
        KafkaModule.forRoot({
          client: cluster.clientOptions,
          consumer: { groupId: GROUP, heartbeatIntervalMs: 100 },
        }),
      ],
      providers: [
        ReservationService,
        ParkedKeysService,
        { provide: SpeedReportService, useValue: { add: () => {} } },
        GroupOffsetsService,
        ReservationMetrics,
        Registry,
        { provide: OrderRepository, useValue: repository },
        { provide: DeadLetterRepository, useValue: repository },
        { provide: RestoreWatch, useValue: { replayId: null } },
        {
          provide: StoredPosition,
          useValue: positionWith((work) => work({ orders: repository as object, deadLetters: repository as object })),
        },
        {
          provide: SeatLockSyncService,
          useValue: { updateSeats: async (updates: string[]) => repository.seatUpdates.push(...updates) },
        },
        { provide: CONFIGURATION, useValue: { PARTITION_KEY: 'seat', CONSUMER_GROUP: GROUP } },
        { provide: LOGGER, useValue: logger },
        { provide: 'hooks', useValue: hooks },
      ],
    })
      .setLogger(new ConsoleLogger({ logLevels: [] }))
      .compile();
    await app.init();
    resources.defer(() => app.close());
    return app;
  }

  /** Waits until the offsets up to this one are committed. */
  async function committed(offset: number): Promise<void> {
    const partitions = [{ topic: reservationEvents.name, partition: 0 }];
    await expect.poll(() => client.admin().fetchOffsets(GROUP, { partitions })).toMatchObject([{ offset }]);
  }

  const deadLetters = () =>
    cluster.records(DEAD_LETTERS).map(({ headers }) => {
      const header = (name: string) => headers.find(({ key }) => key === name)?.value;
      return `${header('dlq.offset')} ${header('dlq.code')}`;
    });

  it('T3: are applied in order, in transactions that grow', async () => {
    await write(1, 2, 1);
    await startWorker();
    await committed(3);
    expect(repository.applied).toEqual([[0], [1, 2]]);
  });

  it('are counted by decision, and logged unless that is routine', async () => {
    const types = ['confirm', 'duplicate', 'reject'];
    repository.decide = () => ({ type: types.shift() }) as Decision;
    await write(1, 2, 3);
    const logger = createLogger({ service: 'test', level: 'silent' });
    const info = vi.spyOn(logger, 'info');
    const app = await startWorker(logger);
    await committed(3);
    expect(await app.get(Registry).metrics()).toMatch(
      /"reject"} 1\n.*late_rejections_total 1\n.*apply_seconds_count [1-3]\n.*apply_events_sum 3\n/s,
    );
    expect(info.mock.calls).toMatchObject([[{ seatId: 'gala:A-1-3', offset: 2 }, 'order rejected']]);
  });

  it.each([
    ['after an outage', 'ECONNREFUSED', [1]],
    ['or left to the operator if the database refuses that', '22003', []],
  ])('F68: with a parked key have their orders rejected, %s', async (_, code, rejected) => {
    await write('poison');
    await startWorker();
    await committed(1);
    vi.spyOn(repository, 'applyReservationEvents').mockRejectedValueOnce(Object.assign(new Error('no'), { code }));
    await write(1);
    await committed(2);
    expect(repository.rejected).toEqual(rejected);
  });

  it('T7: become one dead letter with its own cause, although the rejection of the order times out', async () => {
    const app = await startWorker();
    vi.spyOn(repository, 'applyReservationEvents')
      .mockRejectedValueOnce(Object.assign(new Error('bad'), { code: '23514' }))
      .mockRejectedValueOnce(Object.assign(new Error('slow'), { code: '57014' }));
    await write(1);
    await committed(1);
    expect([deadLetters(), repository.rejected]).toEqual([['0 23514'], [0]]);
    expect(await app.get(Registry).metrics()).toContain('seatlog_dead_letters_total{code="23514"} 1');
  });

  it('T7: are not parked for a failure while the application starts', async () => {
    await write(1);
    const failed = Promise.withResolvers<void>();
    repository.beforeApply = vi.fn().mockImplementationOnce(() => {
      failed.resolve();
      throw new TypeError('a dependency is not open');
    });
    await startWorker(undefined, { onApplicationBootstrap: () => failed.promise });
    await committed(1);
    expect([repository.applied, repository.parked]).toEqual([[[0]], []]);
  });

  it('F68: are checked for parked keys anywhere in a batch, and a record without a key parks none', async () => {
    await write('poison', 2, 3, 4, 5, 1, 6);
    await client.producer().send({ topic: reservationEvents.name, value: '{' });
    await startWorker();
    await committed(8);
    expect(deadLetters()).toEqual(['0 DECODE_FAILED', '5 KEY_PARKED', '7 DECODE_FAILED']);
  });

  it.each([
    ['is deleted', 1, [[{ deleted: [{ partition: 0, from: 1, until: 2 }] }, expect.any(String)]]],
    ['has expired', null, []],
  ])('T14: continue at the first record if the offset of the group %s', async (_, offset, errors) => {
    await write(1, 2, 3);
    const partition = { topic: reservationEvents.name, partition: 0 };
    if (offset !== null) await client.admin().commitOffsets(GROUP, [{ ...partition, offset }]);
    await client.admin().deleteRecords([{ ...partition, offset: 2 }]);
    const logger = createLogger({ service: 'test', level: 'silent' });
    const logError = vi.spyOn(logger, 'error');
    await startWorker(logger);
    await committed(3);
    expect([repository.applied, logError.mock.calls]).toEqual([[[2]], errors]);
  });

  it('T7: are retried after a transient failure', async () => {
    await write(1);
    let failures = 2;
    repository.beforeApply = () => {
      failures -= 1;
      if (failures >= 0) throw Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
    };
    const app = await startWorker();
    await committed(1);
    expect([repository.applied, deadLetters()]).toEqual([[[0]], []]);
    expect(await app.get(Registry).metrics()).toContain('retries_total{what="apply"} 2');
  });

  it('F68: with a parked key become dead letters as well, but not those with other keys', async () => {
    await write('poison', 1, 2);
    await startWorker();
    await committed(3);
    await write(1);
    await committed(4);
    expect(deadLetters()).toEqual(['0 DECODE_FAILED', '1 KEY_PARKED', '3 KEY_PARKED']);
    expect(repository.parked.map(({ offset }) => offset)).toEqual([0, 1, 3]);
    expect(repository.applied).toEqual([[2]]);
  });

  it('T7: share their transactions with the foreign records between them', { tags: 'long' }, async () => {
    const producer = client.producer();
    const seats = Array.from({ length: 40 }, (_, index) => index + 1);
    for (const seat of seats) {
      await producer.send({ topic: reservationEvents.name, key: `key-${seat}`, value: 'hello' });
      await write(seat);
    }
    await startWorker();
    await committed(80);
    expect(repository.applied.flat()).toEqual(seats.map((seat) => 2 * seat - 1));
    expect(repository.applied.length).toBeLessThan(20);
    expect(deadLetters()).toEqual(seats.map((seat) => `${2 * seat - 2} DECODE_FAILED`));
  });

  it('F68: are applied before a foreign record with their key, and parked after it', async () => {
    await write(2, 3, 4, 1, 'poison', 1);
    await startWorker();
    await committed(6);
    expect([repository.applied.flat(), deadLetters()]).toEqual([
      [0, 1, 2, 3],
      ['4 DECODE_FAILED', '5 KEY_PARKED'],
    ]);
  });

  it('F68: respect keys that another process has parked', async () => {
    repository.keys.add(parkedKeyOf(new TextEncoder().encode('gala:A-1-1')));
    await write(1);
    await startWorker();
    await committed(1);
    expect(deadLetters()).toEqual(['0 KEY_PARKED']);
  });

  it('T7: that the database rejects become dead letters, and the others are applied in order', async () => {
    repository.beforeApply = (seats) => {
      if (seats.includes('3')) throw Object.assign(new Error('value out of range'), { code: '22003' });
    };
    await write(1, 2, 3, 4, 5);
    await startWorker();
    await committed(5);
    expect([repository.applied.flat(), deadLetters()]).toEqual([[0, 1, 3, 4], ['2 22003']]);
  });

  it.each(['ECONNREFUSED', '22003'])('T7: are committed only after their dead letter is stored (%s)', async (code) => {
    await write('poison');
    let failures = 2;
    repository.beforePark = () => {
      failures -= 1;
      if (failures >= 0) throw Object.assign(new Error('refused'), { code });
    };
    const app = await startWorker();
    await committed(1);
    expect(repository.parked.map(({ offset }) => offset)).toEqual([0]);
    expect(await app.get(Registry).metrics()).toContain('seatlog_dead_letters_total{code="DECODE_FAILED"} 1');
  });

  it('F68: with a parked key have their orders rejected, until an operator resolves the dead letters', async () => {
    await write('poison', 1);
    await startWorker();
    await committed(2);
    expect([repository.rejected, repository.applied]).toEqual([[1], []]);
    repository.keys.clear();
    await write(1);
    await committed(3);
    expect([repository.rejected, repository.applied]).toEqual([[1], [[2]]]);
    expect(repository.seatUpdates).toEqual(['freed', 'sold']);
  });

  it('F68: use the parked keys that are stored when partitions are assigned again', async () => {
    await write(1);
    await startWorker();
    await committed(1);
    repository.keys.add(parkedKeyOf(new TextEncoder().encode('gala:A-1-1')));
    let hasRejoined = false;
    cluster.onRequest('joinGroup', () => {
      hasRejoined = true;
      return 'pass';
    });
    cluster.onRequest('heartbeat', { fail: 'ILLEGAL_GENERATION', times: 1 });
    await expect.poll(() => hasRejoined).toBe(true);
    await write(1);
    await committed(2);
    expect(deadLetters()).toEqual(['1 KEY_PARKED']);
  });
});

describe('the worker', () => {
  const { pass, after } = useVirtualTime();

  it.each([
    [99, 500, 50],
    [100, 500, 20],
    [10, 10, 20],
  ])(
    'lets events accumulate unless it has a backlog: %i of at most %i take %i ms',
    async (length, BATCH_MAX_RECORDS, expectedMs) => {
      const service = new ReservationService(
        positionWith(after(20, { decisions: [], seatUpdates: [] })) as never,
        {} as never,
        { updateSeats: async () => {} } as never,
        {} as never,
        new ReservationMetrics(new Registry(), {} as never),
        { add: () => {} } as never,
        { BATCH_INTERVAL_MS: 50, BATCH_MAX_RECORDS, PARTITION_KEY: 'seat' },
        {} as never,
      );
      const [records, begin] = [Array.from({ length }, () => ({ headers: [] })), Date.now()];
      const elapsedMs = service.apply(records as never, {} as never).then(() => Date.now() - begin);
      await pass(100);
      expect(await elapsedMs).toBe(expectedMs);
    },
  );
});
