/** A position in virtual time. The log has two partitions, whose records alternate in time, and the database is an array. */
import { KafkaClientError } from '@seatlog/kafka-client';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { BackgroundLoop, Registry } from '@seatlog/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { GroupProgress } from '../group-progress.ts';
import type { Position } from './gaps.ts';
import type { Move } from './position-repository.ts';
import { recordIdOf } from './record-ids.ts';
import type { Store } from './stored-position.ts';
import { StoredPositions } from './stored-positions.ts';

const { pass, after } = useVirtualTime();
const OUTAGE = Object.assign(new Error('down'), { code: 'ECONNREFUSED' });
const clientError = (retriable: boolean) => new KafkaClientError('DECODE_FAILED', '', { retriable, hint: '' });
const recordAt = (partition: number, offset: number) => ({
  partition,
  offset,
  timestamp: 2 * offset + partition,
  valueBytes: null,
});
type Records = ReturnType<typeof recordAt>[];
const namesOf = (records: Records) => records.map(({ partition, offset }) => `${'ab'[partition]}${offset}`);

/** The group has committed offset 3 of 5. The database is at `offset`. */
function positionAt(offset: number, options = {}) {
  const rows: Position[] = [0, 1].map((partition) => ({ partition, topicId: 'id', offset }));
  const log = { topicId: 'id', partitions: [0, 1].map((partition) => ({ partition, start: 0, committed: 3, end: 5 })) };
  const applied: string[] = [];
  const change = (changes: readonly object[]) =>
    (changes as Move[]).forEach((each) => Object.assign(rows[each.partition]!, each));
  const repository = {
    read: vi.fn(async () => structuredClone(rows)),
    readLosses: async () => ['loss'],
    replace: async (_name: string, _before: unknown, corrected: Position[]) => change(corrected),
    replaceAfterLoss: vi.fn(async (_consumer: object, _before: unknown, corrected: Position[]) => {
      change(corrected.map((each) => ({ ...each, recordId: null })));
      return true;
    }),
    async move(
      _consumer: unknown,
      moves: Move[],
      check: (...lists: unknown[]) => void,
      work: (stores: object) => unknown,
    ) {
      check(rows, rows);
      const result = await work({ deadLetters: { parkRecord: ({ code }: { code: string }) => applied.push(code) } });
      change(moves);
      return result;
    },
  };
  const consumer = () => {
    let first = recordAt(0, 0);
    return {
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
      lag: () => [],
      [Symbol.asyncDispose]: async () => {},
    };
  };
  // The timers of Node.js can be disposed, and the fake ones cannot.
  vi.spyOn(globalThis, 'setInterval').mockReturnValue({ [Symbol.dispose]() {} } as never);
  const readLog = vi.spyOn(GroupProgress.prototype, 'readLog').mockImplementation(async () => structuredClone(log));
  const fetchBatches = vi.fn().mockResolvedValue([]);
  const logger = { error: vi.fn(), warn: vi.fn(), debug: vi.fn() };
  const registry = new Registry();
  const positions = new StoredPositions(repository as never, registry, logger as never);
  const write = vi.fn(async (records: Records): Promise<unknown> => applied.push(...namesOf(records)));
  const replay = (records: Records, store: Store) => store(() => write(records));
  const settings = { name: 'own', topic: { name: 't' }, group: 'g', onDeleted: 'stop', replay, ...options };
  const position = positions.create({ admin: () => ({ fetchBatches }), consumer } as never, settings as never);
  onTestFinished(() => positions.onModuleDestroy());
  const advance = (...records: Records) => position.advance(records, async () => applied.push('new'));
  const state = () => `${applied.join(' ')}: ${rows.map((row) => row.offset).join()}`;
  return {
    rows,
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

it.each([
  [3, [recordAt(0, 3), recordAt(0, 4)], 'new: 5,3'],
  [1, [recordAt(0, 3)], 'outcomes a1 b1 a2 b2 new: 4,3'],
  [3, [recordAt(1, 4)], 'outcomes b3 new: 3,5'],
])(
  'T15: replays in the order of time what a database at %i lacks, before a new record',
  async (offset, records, expected) => {
    const { advance, state, applied, rows, position } = positionAt(offset, {
      beforeReplay: () => applied.push('outcomes'),
    });
    await advance(...records);
    const last = records.at(-1)!;
    expect([state(), rows[last.partition]?.recordId, position.remaining]).toEqual([expected, recordIdOf(last), 0]);
  },
);

it('T15: compares with the log only before its first record, and after a restore', async () => {
  const { advance, readLog, rows, state } = positionAt(1);
  await advance(recordAt(0, 3));
  await advance(recordAt(0, 4), recordAt(1, 3));
  expect(readLog).toHaveBeenCalledOnce();
  rows[1] = { partition: 1, topicId: 'id', offset: 2 };
  await advance(recordAt(0, 4));
  expect(state()).toBe('a1 b1 a2 b2 new new b2 new: 5,3');
});

it.each([
  ['fails', () => Promise.reject(OUTAGE), ['replay of own']],
  ['is slow', after(20_000, null), []],
])('T20: reports a replay that %s only if it makes no progress', async (_, writing, stalls) => {
  const { positions, write } = positionAt(0);
  write.mockImplementation(writing);
  positions.onApplicationBootstrap();
  await pass(70_000);
  expect(BackgroundLoop.sources.flatMap((source) => source.stall()?.name ?? [])).toEqual(stalls);
});

it('T15: notices a restore by itself, reports its progress, and stops after a transaction', async () => {
  const { positions, rows, write, registry, logger, state, applied } = positionAt(3);
  positions.onApplicationBootstrap();
  await pass(1000);
  rows.forEach((row) => Object.assign(row, { offset: 0 }));
  write.mockImplementation((records) => after(1500, applied.push(...namesOf(records)))());
  await pass(3000);
  expect(await registry.metrics()).toContain('seatlog_replay_remaining_records{consumer="own"} 5');
  positions.onModuleDestroy();
  await pass(60_000);
  expect(state()).not.toMatch(/3,3/);
  expect(logger.warn.mock.calls).toMatchObject([[{ consumer: 'own', replayed: 1, total: 6 }, expect.any(String)]]);
});

it.each([
  ['parks a record that is invalid', Object.assign(new Error(''), { code: '23505' }), 'a1 b1 23505 b2: 3,3', 0],
  ['parks a record that its code cannot handle', new TypeError(''), 'a1 b1 Error b2: 3,3', 0],
  ['parks a record that cannot be decoded', clientError(false), 'a1 b1 DECODE_FAILED b2: 3,3', 0],
  ['skips nothing after a transient error of the client', clientError(true), 'a1: 2,1', 1],
  ['skips nothing during an outage', OUTAGE, 'a1: 2,1', 1],
])('T7, T15: a replay %s', async (_, error, expected, complaints) => {
  const { position, write, applied, state, logger } = positionAt(1);
  write.mockImplementation(async (records) =>
    namesOf(records).includes('a2') ? Promise.reject(error) : applied.push(...namesOf(records)),
  );
  await position.catchUp();
  expect([state(), logger.warn.mock.calls.filter(([fields]) => fields.error).length]).toEqual([expected, complaints]);
});

it('T15: replays a long gap once and in order, and reports every two seconds', async () => {
  const { position, log, applied, write, logger } = positionAt(3);
  Object.assign(log.partitions[0]!, { committed: 2503, end: 2503 });
  write.mockImplementationOnce((records) => after(10, applied.push(...namesOf(records)))());
  write.mockImplementationOnce((records) => after(2000, applied.push(...namesOf(records)))());
  await Promise.all([position.catchUp(), position.catchUp(), pass(3000)]);
  expect(applied).toEqual(Array.from({ length: 2500 }, (_, at) => `a${at + 3}`));
  expect(logger.warn.mock.calls.map(([fields]) => 'replayed' in fields)).toEqual([true, true, false]);
});

it('T15: passes on an error of the work, and stops waiting for a replay when its partition is revoked', async () => {
  const { position, rows, readLog, logger } = positionAt(3);
  await expect(position.advance([recordAt(0, 3)], () => Promise.reject(OUTAGE))).rejects.toBe(OUTAGE);
  rows[0] = { partition: 0, topicId: 'id', offset: 1 };
  readLog.mockClear().mockRejectedValue(OUTAGE);
  const revoked = new AbortController();
  const outcome = position.advance([recordAt(0, 3)], async () => 'applied', revoked.signal).catch(() => 'ended');
  await pass(2000);
  revoked.abort();
  expect([await outcome, readLog.mock.calls.length, logger.warn.mock.calls]).toEqual(['ended', 3, []]);
});

it('T17: continues without a second comparison after a record that it has found in the log, and not after another', async () => {
  const { rows, advance, readLog } = positionAt(3);
  Object.assign(rows[0]!, { recordId: '2/4/0' });
  await advance(recordAt(0, 3));
  expect(readLog).toHaveBeenCalledOnce();
  Object.assign(rows[0]!, { recordId: '3/6/1' });
  await advance(recordAt(0, 4));
  expect(readLog).toHaveBeenCalledTimes(2);
});

it('T15: leaves a replay to the instance that is ahead', async () => {
  const { position, write, rows, state, logger } = positionAt(1);
  write.mockImplementationOnce(async () => Object.assign(rows[1]!, { offset: 2 }));
  await position.catchUp();
  expect([state(), logger.warn.mock.calls.length]).toEqual([': 2,2', 1]);
});

it.each([
  ['stop', 2, ': 1,1', 2],
  ['skip', 2, 'b1 a2 b2 new: 4,3', 0],
  ['skip', 4, 'b1 b2 new: 5,3', 0],
])('T15: can %s if the log starts after the backup, at %i', async (onDeleted, start, expected, complaints) => {
  const { advance, log, state, logger, readLog } = positionAt(1, { onDeleted });
  log.partitions[0]!.start = start;
  advance(recordAt(0, Math.max(start, 3))).catch(() => {});
  await pass(59_000);
  expect([state(), logger.error.mock.calls.length]).toEqual([expected, complaints]);
  expect(readLog.mock.calls.length).toBeLessThan(35);
});

it('T15: does not read a gap that retention has deleted as a whole', async () => {
  const { position, log, state } = positionAt(1, { onDeleted: 'skip' });
  log.partitions[0]!.start = 4;
  await position.catchUp();
  expect(state()).toBe('b1 b2: 3,3');
});

it('T15: leaves out the comparison while nothing happens, unless the database fails', async () => {
  const { positions, position, repository } = positionAt(3);
  vi.spyOn(GroupProgress.prototype, 'hasOffsetsOf').mockResolvedValue(true);
  positions.onApplicationBootstrap();
  await pass(20_000);
  const compare = vi.spyOn(position.progress, 'compare');
  await pass(60_000);
  expect(compare).not.toHaveBeenCalled();
  repository.read.mockRejectedValueOnce(OUTAGE);
  await pass(60_000);
  expect(compare).toHaveBeenCalledOnce();
});

it('T17: records a loss, and reads the partition again, if the log has lost its record', async () => {
  const { position, rows, repository, state, logger } = positionAt(3);
  rows[0] = { partition: 0, topicId: 'id', offset: 8, recordId: '7/0/0' };
  expect(await position.progress.countLosses()).toBe(1);
  await position.progress.compare();
  expect(await position.progress.countLosses()).toBe(2);
  await position.catchUp();
  expect([state(), logger.error.mock.calls.length]).toEqual(['a0 a1 a2: 3,3', 1]);
  expect(repository.replaceAfterLoss.mock.calls).toMatchObject([
    [{ name: 'own', topic: 't' }, expect.anything(), expect.anything()],
  ]);
});

it('T19: reads ahead without moving, and lets its dependency read ahead at the start and before each replay', async () => {
  const dependency = { name: 'other', progress: { log: null as unknown }, readAhead: () => applied.push('ahead') };
  const { position, applied, advance, state, log } = positionAt(2, { dependency });
  await position.catchUp();
  await position.catchUp();
  await position.readAhead(new AbortController().signal);
  dependency.progress.log = { ...log, partitions: [{ partition: 0, start: 0, committed: 9, end: 9 }] };
  advance(recordAt(0, 3)).catch(() => {});
  await pass(5000);
  expect(state()).toBe('ahead ahead a2 b2 a3 b3 a4 b4: 3,3');
  dependency.progress.log = log;
  await pass(2000);
  expect(state()).toMatch(/ new: 4,3$/);
});

it('T15: judges the database by a log of the last second, or by the last one while the brokers are down', async () => {
  const {
    position: { progress },
    readLog,
    log,
  } = positionAt(3);
  readLog.mockRejectedValueOnce(OUTAGE);
  await expect(progress.isCurrent()).rejects.toBe(OUTAGE);
  expect(await progress.isCurrent()).toBe(true);
  log.partitions[0]!.committed = 4;
  await pass(999);
  expect(await progress.isCurrent()).toBe(true);
  await pass(1);
  expect(await progress.isCurrent()).toBe(false);
  await pass(1000);
  readLog
    .mockClear()
    .mockRejectedValueOnce(OUTAGE)
    .mockReturnValue(new Promise(() => {}));
  for (let call = 0; call < 3; call += 1) expect(await progress.isCurrent()).toBe(false);
  expect(readLog).toHaveBeenCalledTimes(2);
});

it('T17: looks up the records of the positions every five seconds, and at once after a restore', async () => {
  const {
    position: { progress },
    rows,
    fetchBatches,
  } = positionAt(3);
  const lookupsAfter = async (ms: number, recordId = '2/4/0') => {
    Object.assign(rows[0]!, { recordId });
    await pass(ms);
    await progress.gaps();
    return fetchBatches.mock.calls.length;
  };
  expect([
    await lookupsAfter(0),
    await lookupsAfter(4000),
    await lookupsAfter(1000),
    await lookupsAfter(0, '1/2/0'),
  ]).toEqual([1, 1, 2, 3]);
});
