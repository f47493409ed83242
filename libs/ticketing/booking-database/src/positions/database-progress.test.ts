import { useVirtualTime } from '@seatlog/local-stack/testing';
import { expect, it, vi } from 'vitest';
import { DatabaseProgress } from './database-progress.ts';

const { pass } = useVirtualTime();

/** A database that has been current for a quarter of a minute. */
async function quietDatabase() {
  const state = { stored: 3, committed: 3, topicId: 'id' };
  const admin = {
    describeTopics: vi.fn(async () => [{ topicId: state.topicId, partitions: [{ partition: 0 }] }]),
    fetchOffsets: async () => [{ topic: 't', partition: 0, offset: state.committed }],
    listOffsets: async (_: unknown, spec: string) => [{ partition: 0, offset: spec === 'latest' ? 9 : 0 }],
  };
  const positions = { read: async () => [{ partition: 0, topicId: 'id', offset: state.stored }] };
  const consumer = { name: 'own', topic: 't', group: 'g' };
  const progress = new DatabaseProgress(positions as never, { admin: () => admin } as never, consumer);
  const isCurrentAfter = async (seconds: number): Promise<boolean> => {
    await pass(1000);
    const isCurrent = await progress.isCurrent();
    return seconds === 1 ? isCurrent : isCurrentAfter(seconds - 1);
  };
  await isCurrentAfter(15);
  return { state, progress, isCurrentAfter, readings: admin.describeTopics.mockClear() };
}

it('reads the log twice a minute while nothing happens', async () => {
  const { progress, isCurrentAfter, readings } = await quietDatabase();
  expect([await isCurrentAfter(60), progress.isQuiet, readings.mock.calls.length]).toEqual([true, true, 2]);
});

it.each([
  [{ stored: 1 }, 1],
  [{ committed: 5 }, 1],
  [{ topicId: 'other' }, 30],
])('T15: a quiet consumer notices %o within %i s, and is not quiet while it is behind', async (change, seconds) => {
  const { state, progress, isCurrentAfter } = await quietDatabase();
  Object.assign(state, change);
  expect([await isCurrentAfter(seconds), progress.isQuiet]).toEqual([false, false]);
  expect([await isCurrentAfter(20), progress.isQuiet]).toEqual([false, false]);
});
