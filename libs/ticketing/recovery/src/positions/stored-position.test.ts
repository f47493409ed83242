/** A position in virtual time. The log has two partitions, whose records alternate in time, and the database is an array. */
import { createClient, KafkaClientError } from '@seatlog/kafka-client';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { BackgroundLoop, Registry } from '@seatlog/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { GroupOffsets } from '../group-offsets.ts';
import type { Position } from './gaps.ts';
import type { Move } from './position-repository.ts';
import { PublishedRecords } from './published-records.ts';
import { recordIdOf } from './record-ids.ts';
import type { RecoveryState, StoredRecovery } from './recovery-machine.ts';
import type { Transaction } from './parking.ts';
import { RestoreWatch } from './restore-watch.ts';
import { type Scope, SPOT_PARTITIONS } from './spot-check.ts';
import { StoredPositions } from './stored-positions.ts';

const unconnected = createClient({ brokers: '127.0.0.1:1' });
/** `batchesUntil` accepts only instances of the client's own consumer. */
const CONSUMER: object = Object.getPrototypeOf(unconnected.consumer({}));
await unconnected.close();

const { pass, after } = useVirtualTime();
const OUTAGE = Object.assign(new Error('down'), { code: 'ECONNREFUSED' });
const clientError = (retriable: boolean) => new KafkaClientError('DECODE_FAILED', '', { retriable, hint: '' });
const recordAt = (partition: number, offset: number) => ({
  topic: 't',
  partition,
  offset,
  timestamp: 2 * offset + partition,
  valueBytes: null,
});
type Records = ReturnType<typeof recordAt>[];
const namesOf = (records: Records) => records.map(({ partition, offset }) => `${'ab'[partition]}${offset}`);

/** The group has committed offset 3 of 5. The database is at `offset`. The other consumers finish a replay at once. */
function positionAt(offset: number, options = {}, length = 2) {
  const numbers = Array.from({ length }, (_, partition) => partition);
  const rows: Position[] = numbers.map((partition) => ({ partition, topicId: 'id', offset }));
  const log = {
    topicId: 'id',
    partitions: numbers.map((partition) => ({ partition, start: 0, committed: 3, end: 5 })),
  };
  const applied: string[] = [];
  const change = (changes: readonly object[]) =>
    (changes as Move[]).forEach((each) => Object.assign(rows[each.partition]!, each));
  const recovery = {
    state: { publishedUntil: 0, replayId: null, pending: [] } as RecoveryState,
    waitsFor: ['reservations'],
  };
  const rowsRead: number[] = [];
  const stored = (scope?: Scope, moves: Move[] = []): StoredRecovery => {
    const isRead = ({ partition }: Position) =>
      !scope?.isSpotCheck || partition < SPOT_PARTITIONS || moves.some((move) => move.partition === partition);
    const read = structuredClone(rows.filter(isRead));
    rowsRead.push(read.length);
    return { ...recovery.state, positions: new Map([['reservations', read]]) };
  };
  const repository = {
    readRecovery: vi.fn(async (scope?: Scope) => stored(scope)),
    async transition(next: (before: StoredRecovery) => RecoveryState) {
      const { pending, ...rest } = next(stored());
      recovery.state = { ...rest, pending: pending.filter((name) => recovery.waitsFor.includes(name)) };
    },
    read: vi.fn(async () => structuredClone(rows)),
    forgetOutcomes: async () => false,
    readLosses: async () => ['loss'],
    replace: async (_name: string, _before: unknown, corrected: Position[]) => change(corrected),
    replaceAfterLoss: vi.fn(async (_consumer: object, _before: unknown, corrected: Position[], next: never) => {
      change(corrected.map((each) => ({ ...each, recordId: null })));
      await repository.transition(next);
      return true;
    }),
    async move(
      _consumer: unknown,
      moves: Move[],
      check: (...lists: unknown[]) => void,
      work: (stores: object) => unknown,
      scope?: Scope,
    ): Promise<unknown> {
      check(stored(scope, moves));
      const result = await work({
        deadLetters: {
          parkRecords: (failures: { code: string }[]) => applied.push(...failures.map(({ code }) => code)),
        },
        positions: repository,
      });
      change(moves.filter(({ partition, offset }) => offset >= rows[partition]!.offset));
      return result;
    },
  };
  const consumer = () => {
    let first = recordAt(0, 0);
    return {
      __proto__: CONSUMER,
      assign: ([assigned]: Records) => (first = assigned!),
      async *batches() {
        const { partition, offset: from } = first;
        const { start, end } = log.partitions[partition]!;
        if (from < start) throw new Error('offset out of range');
        yield {
          records: Array.from({ length: end - from }, (_, at) => recordAt(partition, from + at)),
          nextOffset: end,
        };
      },
      health: () => ({}),
      hasProcessed: () => true,
      close: async () => {},
      [Symbol.asyncDispose]: async () => {},
    };
  };
  const readLog = vi
    .spyOn(GroupOffsets.prototype, 'readLog')
    .mockClear()
    .mockImplementation(async () => structuredClone(log));
  vi.spyOn(GroupOffsets.prototype, 'updateLog').mockImplementation(async () => structuredClone(log));
  const findAfter = vi.spyOn(PublishedRecords.prototype, 'findAfter').mockResolvedValue(null);
  const fetchBatches = vi.fn().mockResolvedValue([]);
  const logger = { error: vi.fn(), warn: vi.fn(), debug: vi.fn() };
  const registry = new Registry();
  const client = { admin: () => ({ fetchBatches, describeTopics: async () => [] }), consumer } as never;
  const watch = new RestoreWatch(repository as never, client, []);
  const positions = new StoredPositions(repository as never, watch, registry, logger as never);
  const write = vi.fn(async (records: Records): Promise<unknown> => applied.push(...namesOf(records)));
  const replay = (records: Records, transaction: Transaction) => transaction(() => write(records));
  const settings = { name: 'reservations', topic: { name: 't' }, group: 'g', onDeleted: 'stop', replay, ...options };
  const position = positions.create(client, settings as never);
  onTestFinished(() => positions.onModuleDestroy());
  const advance = (...records: Records) =>
    position.consume(
      records as never,
      {},
      { apply: (_, transaction) => transaction(async () => void applied.push('new')) },
    );
  const state = () => `${applied.join(' ')}: ${rows.map((row) => row.offset).join()}`;
  return {
    rows,
    rowsRead,
    recovery,
    watch,
    findAfter,
    log,
    applied,
    repository,
    readLog,
    fetchBatches,
    logger,
    registry,
    positions,
    position,
    write,
    advance,
    state,
  };
}

const ALL = 'a1 b1 a2 b2 a3 b3 a4 b4';

it.each([
  [3, [recordAt(0, 3), recordAt(0, 4)], 'new: 5,3'],
  [1, [recordAt(0, 4)], `${ALL} new: 5,5`],
  [3, [recordAt(1, 4)], 'a3 b3 a4 b4 new: 5,5'],
])(
  'T15: replays in the order of time what a database at %i lacks, before a new record',
  async (offset, records, expected) => {
    const { advance, state, rows, position } = positionAt(offset);
    await advance(...records);
    const last = records.at(-1)!;
    expect([state(), rows[last.partition]?.recordId, position.remaining]).toEqual([expected, recordIdOf(last), 0]);
  },
);

it('T15: asks the brokers only before its first record, and after a restore', async () => {
  const { advance, readLog, rows, state } = positionAt(3);
  await advance(recordAt(0, 3));
  readLog.mockClear();
  await advance(recordAt(0, 4), recordAt(1, 3));
  expect(readLog).not.toHaveBeenCalled();
  rows[1] = { partition: 1, topicId: 'id', offset: 2 };
  await advance(recordAt(0, 4));
  expect(state()).toBe('new new b2 b3 b4 new: 5,5');
});

it('T19: neither replays nor applies a record until the other consumers have finished, if a published record is missing', async () => {
  const { advance, findAfter, position, recovery, state } = positionAt(3);
  recovery.waitsFor.push('payments');
  findAfter.mockResolvedValue(7);
  advance(recordAt(0, 3)).catch(() => {});
  await pass(10_000);
  expect([state(), position.isWaitingForReplay]).toEqual([': 3,3', true]);
  recovery.state = { ...recovery.state, pending: ['reservations'] };
  await pass(2000);
  expect([state(), position.isWaitingForReplay]).toEqual(['a3 b3 a4 b4 new: 5,5', false]);
});

it('T15: gives up a replay when another one has begun, although its position is the same', async () => {
  const { position, write, recovery, state } = positionAt(1);
  write.mockImplementationOnce(async () => (recovery.state = { ...recovery.state, replayId: 'another' }));
  await position.catchUp();
  expect([state(), recovery.state.pending]).toEqual([': 2,1', ['reservations']]);
});

it('T15: does not finish a replay after a restore to its own beginning, at which there were no positions', async () => {
  const { position, repository, recovery, rows } = positionAt(4);
  recovery.state = { ...recovery.state, replayId: 'same', pending: ['reservations'] };
  const { move } = repository;
  vi.spyOn(repository, 'move').mockImplementation(async (...parameters) => {
    if (rows.some(({ offset }) => offset < 5)) return move(...parameters);
    const [consumer, , check, work] = parameters;
    rows.length = 0;
    return move(consumer, [], check, work);
  });
  await position.catchUp();
  expect([rows, recovery.state.pending]).toEqual([[], ['reservations']]);
});

it.each([
  ['fails', () => Promise.reject(OUTAGE), ['replay of reservations']],
  ['is slow', after(20_000, null), []],
])('T20: reports a replay that %s only if it makes no progress', async (_, writing, stalls) => {
  const { positions, write } = positionAt(0);
  write.mockImplementation(writing);
  positions.onApplicationBootstrap();
  await pass(70_000);
  expect(BackgroundLoop.sources.flatMap((source) => source.stall()?.name ?? [])).toEqual(stalls);
});

it('T20: names the record at which a replay keeps failing, and is not ready until it continues', async () => {
  const { positions, write } = positionAt(1);
  write.mockRejectedValue(OUTAGE);
  positions.onApplicationBootstrap();
  await pass(30_000);
  expect(() => positions.checkHealth()).not.toThrow();
  await pass(40_000);
  const reason = 'cannot replay t-0 at offset 1: down';
  expect(BackgroundLoop.sources.map((source) => source.stall()?.reason)).toEqual([reason]);
  expect(() => positions.checkHealth()).toThrow(reason);
  write.mockResolvedValue(null);
  await pass(5000);
  expect(() => positions.checkHealth()).not.toThrow();
});

it('T7: a replay parks the records for which its consumer throws before it returns a promise', async () => {
  const replay = () => {
    throw clientError(false);
  };
  const { position, recovery, state } = positionAt(4, { replay });
  recovery.state = { ...recovery.state, replayId: 'stuck', pending: ['reservations'] };
  await position.catchUp();
  expect([state(), recovery.state.pending]).toEqual(['DECODE_FAILED DECODE_FAILED: 5,5', []]);
});

it('T15: notices a restore by itself, reports its progress, and stops after a transaction', async () => {
  const { positions, rows, write, registry, logger, state, applied } = positionAt(3);
  positions.onApplicationBootstrap();
  await pass(1000);
  rows.forEach((row) => Object.assign(row, { offset: 0 }));
  write.mockImplementation((records) => after(1500, applied.push(...namesOf(records)))());
  await pass(3000);
  expect(await registry.metrics()).toContain('seatlog_replay_remaining_records{consumer="reservations"} 9');
  positions.onModuleDestroy();
  await pass(60_000);
  expect(state()).not.toMatch(/5,5/);
  expect(logger.warn.mock.calls).toMatchObject([[{ replayed: 1, total: 10 }, expect.any(String)]]);
});

it.each([
  ['parks a record that is invalid', Object.assign(new Error(''), { code: '23505' }), '23505'],
  ['parks a record that its code cannot handle', new TypeError(''), 'TypeError'],
  ['parks a record that cannot be decoded', clientError(false), 'DECODE_FAILED'],
  ['skips nothing after a transient error of the client', clientError(true), null],
  ['skips nothing during an outage', OUTAGE, null],
])('T7, T15: a replay %s', async (_, error, code) => {
  const { position, write, applied, state, logger } = positionAt(1);
  write.mockImplementation(async (records) =>
    namesOf(records).includes('a2') ? Promise.reject(error) : applied.push(...namesOf(records)),
  );
  await position.catchUp();
  expect([state(), logger.warn.mock.calls.filter(([fields]) => fields.error).length]).toEqual(
    code === null ? ['a1: 2,1', 1] : [`${ALL.replace('a2', code)}: 5,5`, 0],
  );
});

it('T15: replays a long gap once and in order, and reports every two seconds', async () => {
  const { position, log, applied, write, logger } = positionAt(3);
  Object.assign(log.partitions[0]!, { committed: 2503, end: 2503 });
  log.partitions[1]!.end = 3;
  write.mockImplementationOnce((records) => after(10, applied.push(...namesOf(records)))());
  write.mockImplementationOnce((records) => after(2000, applied.push(...namesOf(records)))());
  await Promise.all([position.catchUp(), position.catchUp(), pass(3000)]);
  expect(applied).toEqual(Array.from({ length: 2500 }, (_, at) => `a${at + 3}`));
  expect(logger.warn.mock.calls.map(([fields]) => 'replayed' in fields)).toEqual([true, true, false]);
});

it('T15: passes on an error of the work, and stops waiting for a replay when its partition is revoked', async () => {
  const { position, rows, readLog, logger } = positionAt(3);
  await expect(
    position.consume(
      [recordAt(0, 3)] as never,
      {},
      { apply: (_, transaction) => transaction(() => Promise.reject(OUTAGE)) },
    ),
  ).rejects.toBe(OUTAGE);
  rows[0] = { partition: 0, topicId: 'id', offset: 1 };
  readLog.mockRejectedValue(OUTAGE);
  const revoked = new AbortController();
  const outcome = position
    .consume(
      [recordAt(0, 3)] as never,
      { signal: revoked.signal },
      { apply: (_, transaction) => transaction(async () => {}) },
    )
    .catch(() => 'ended');
  await pass(2000);
  revoked.abort();
  expect([await outcome, logger.warn.mock.calls]).toEqual(['ended', []]);
});

it('T17: continues without a second comparison after a record that it has found in the log, and not after another', async () => {
  const { rows, advance, readLog } = positionAt(3);
  Object.assign(rows[0]!, { recordId: '2/4/0' });
  await advance(recordAt(0, 3));
  readLog.mockClear();
  await advance(recordAt(0, 3));
  expect(readLog).not.toHaveBeenCalled();
  Object.assign(rows[0]!, { recordId: '3/6/1' });
  await advance(recordAt(0, 4));
  expect(readLog).toHaveBeenCalledOnce();
});

it('T15: leaves a replay to the instance that is ahead', async () => {
  const { position, write, rows, state, logger } = positionAt(1);
  write.mockImplementationOnce(async () => Object.assign(rows[1]!, { offset: 2 }));
  await position.catchUp();
  expect([state(), logger.warn.mock.calls.length]).toEqual([': 2,2', 1]);
});

it.each([
  ['stop', 2, ': 1,1', 2],
  ['skip', 2, 'b1 a2 b2 a3 b3 a4 b4 new: 5,5', 0],
  ['skip', 5, 'b1 b2 b3 b4 new: 6,5', 0],
])('T15: can %s if the log starts after the backup, at %i', async (onDeleted, start, expected, complaints) => {
  const { advance, log, state, logger } = positionAt(1, { onDeleted });
  log.partitions[0]!.start = start;
  advance(recordAt(0, Math.max(start, 3))).catch(() => {});
  await pass(59_000);
  expect([state(), logger.error.mock.calls.length]).toEqual([expected, complaints]);
});

it('T15: reads the whole log a few times a minute while nothing happens', async () => {
  const { positions, readLog } = positionAt(3);
  positions.onApplicationBootstrap();
  await pass(40_000);
  readLog.mockClear();
  await pass(60_000);
  expect(readLog).toHaveBeenCalledTimes(4);
});

it('T17: records a loss, and reads the partition again, if the log has lost its record', async () => {
  const { position, rows, repository, state, logger } = positionAt(3);
  rows[0] = { partition: 0, topicId: 'id', offset: 8, recordId: '7/0/0' };
  await position.catchUp();
  expect([state(), logger.error.mock.calls.length]).toEqual(['a0 a1 a2 a3 b3 a4 b4: 5,5', 1]);
  expect(repository.replaceAfterLoss.mock.lastCall?.[0]).toMatchObject({ name: 'reservations', topic: 't' });
});

it('T17: counts a new topic as a loss before its consumer has noticed it', async () => {
  const { watch, log } = positionAt(3);
  expect(await watch.countLosses()).toBe(1);
  log.topicId = 'new';
  await pass(1000);
  expect(await watch.countLosses()).toBe(2);
});

it('T15: judges the database by evidence of the last second, or by the last one while the brokers hang', async () => {
  const { watch, findAfter, log, recovery } = positionAt(3);
  findAfter.mockRejectedValueOnce(OUTAGE);
  await expect(watch.isCurrent()).rejects.toBe(OUTAGE);
  expect(await watch.isCurrent()).toBe(true);
  log.partitions[0]!.committed = 4;
  await pass(999);
  expect(await watch.isCurrent()).toBe(true);
  await pass(1);
  expect(await watch.isCurrent()).toBe(false);
  await pass(1000);
  findAfter.mockClear().mockReturnValue(new Promise(() => {}));
  expect((await Promise.all([watch.isCurrent(), pass(1000)]))[0]).toBe(false);
  const { replayId } = recovery.state;
  recovery.state = { publishedUntil: 0, replayId: null, pending: [] };
  expect(await watch.isCurrent()).toBe(false);
  expect([findAfter.mock.calls.length, [null, replayId].includes(watch.replayId)]).toEqual([1, false]);
});

it('T15: a busy consumer of 1,000 partitions reads only a few positions for each record', async () => {
  const { advance, watch, rowsRead } = positionAt(3, {}, 1000);
  await advance(recordAt(500, 3));
  rowsRead.length = 0;
  expect(await watch.isCurrent()).toBe(true);
  for (const partition of [600, 700, 800]) {
    await pass(600);
    await advance(recordAt(partition, 3));
  }
  expect(rowsRead).toEqual([16, 17, 17, 17]);
});

it.each([
  ['in the partition of the record, at once', 30, 0, 0],
  ['in any partition, after a second without a check', 39, 1000, 0],
  ['in any partition, if its transaction has waited for a second', 39, 0, 1000],
])('T15: with many partitions, notices a restore %s', async (_, partition, pauseMs, waitMs) => {
  const { advance, rows, applied, repository } = positionAt(3, {}, 40);
  await advance(recordAt(20, 3));
  Object.assign(rows[partition]!, { offset: 2 });
  await pass(pauseMs);
  const { move } = repository;
  vi.spyOn(repository, 'move').mockImplementationOnce((...all) => pass(waitMs).then(() => move(...all)));
  await advance(recordAt(30, 3));
  expect([rows[partition]!.offset, applied.at(-1)]).toEqual([5, 'new']);
});

it('T17: reads the last record of each of many partitions only twice a minute, or if one is lost', async () => {
  const { position, rows, log, fetchBatches } = positionAt(5, {}, 100);
  for (const row of rows) Object.assign(row, { recordId: recordIdOf(recordAt(row.partition, 4)) });
  const countReads = async () => {
    fetchBatches.mockClear();
    await position.catchUp();
    return fetchBatches.mock.calls.length;
  };
  expect([await countReads(), await countReads()]).toEqual([100, 16]);
  log.partitions[50]!.end = 6;
  expect(await countReads()).toBe(17);
  await pass(30_000);
  expect(await countReads()).toBe(100);
  log.partitions[50]!.end = 4;
  expect(await countReads()).toBeGreaterThanOrEqual(16 + 99);
});
