import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { GroupOffsets } from '../group-offsets.ts';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { databaseConsumers } from './consumers.ts';
import { PositionRepository } from './position-repository.ts';
import { skipMissingRecords } from './skip-records.ts';

const stored = fixtureOfSuite(databaseFixture);
const consumer = { name: 'own', topic: 't', group: 'g' };
const at = (partition: number, offset: number, topicId = 'id') => ({ partition, topicId, offset });
const START = [at(0, 5), at(1, 5)];
let positions: PositionRepository;

const read = async (name = 'own') =>
  (await positions.read(name)).map(({ offset, recordId }) => `${offset}${recordId ?? ''}`).join();
const move = (moves: object[], check: (...lists: unknown[]) => void = () => {}, work = async () => {}) =>
  positions.move('own', moves as never, check, work);

beforeEach(async () => {
  for (const table of ['log_positions', 'log_losses']) await stored.database.deleteFrom(table as never).execute();
  positions = new PositionRepository(stored.database);
  for (const name of ['own', 'other', 'third']) await positions.replace(name, [], START);
});

it('T15: moves only its own position, only forward, and only together with the work', async () => {
  const [check, fail] = [vi.fn(), () => Promise.reject(new Error('failed'))];
  await move([{ ...at(0, 7), recordId: 'a' }], check);
  expect(Object.fromEntries(check.mock.lastCall?.[0].positions)).toMatchObject({ own: START, other: START });
  await move([at(0, 8), { ...at(1, 4), recordId: 'old' }]);
  await expect(move([at(0, 9)], check, fail)).rejects.toThrow('failed');
  await expect(move([at(0, 9)], () => expect.unreachable('moved'), fail)).rejects.toThrow('moved');
  expect([await read(), await read('other')]).toEqual(['8a,5', '5,5']);
});

it('T15: a spot check reads the first partitions of its consumers, and those that it moves', async () => {
  await positions.replace('own', [], [at(15, 5), at(16, 5), at(900, 5)]);
  const scope = { consumers: ['own'], isSpotCheck: true };
  const check = vi.fn();
  await positions.move('own', [at(900, 6)], check, async () => {}, scope);
  expect([...check.mock.lastCall![0].positions]).toMatchObject([['own', [...START, at(15, 5), at(900, 5)]]]);
  expect((await positions.readRecovery(scope)).positions.get('own')).toHaveLength(3);
  expect((await positions.readRecovery({ ...scope, isSpotCheck: false })).positions.get('own')).toHaveLength(5);
});

it('T17: replaces no position that has changed meanwhile, and records a loss once', async () => {
  await move([at(0, 6), { ...at(1, 5), recordId: 'a' }]);
  expect([await positions.replace('own', START, [at(0, 1), at(1, 1)]), await read()]).toEqual([true, '6,1']);
  const before = await positions.read('own');
  for (const isFirst of [true, false])
    expect(await positions.replaceAfterLoss(consumer, before, [at(0, 0, 'new')])).toBe(isFirst);
  expect([await read(), await read('other')]).toEqual(['0', '5,5']);
  for (const name of ['other', 'third']) await positions.replaceAfterLoss({ name, topic: 'u' }, START, START);
  await positions.markRepaired(
    (await positions.readLosses()).slice(0, 2).map(({ id }) => id),
    3,
  );
  expect(await positions.readLosses()).toMatchObject([
    { topic: 't', repairedAt: expect.any(Date), rejectedOrders: 3 },
    { repairedAt: expect.any(Date), rejectedOrders: 0 },
    { repairedAt: null },
  ]);
});

it.each([
  [7, '7,5', 1],
  [0, '5,5', 0],
] as const)('T15: skips the deleted records of a log that starts at %i', async (start, expected, losses) => {
  const partitions = [start, 0].map((each, partition) => ({ partition, start: each, committed: 9, end: 12 }));
  const readLog = vi.spyOn(GroupOffsets.prototype, 'readLog').mockResolvedValue({ topicId: 'id', partitions });
  onTestFinished(() => readLog.mockRestore());
  await skipMissingRecords(positions, { admin() {} } as never, consumer);
  expect([await read(), (await positions.readLosses()).length]).toEqual([expected, losses]);
});

it('knows all consumers that store a position', () => {
  expect(databaseConsumers.map(({ name }) => name)).toEqual(['reservations', 'changes', 'refunds', 'payments', 'mail']);
});
