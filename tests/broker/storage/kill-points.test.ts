// @module-tag long
/**
 * Kills a broker during its n-th sync or rename since its start (F5). By default, tests a few values of n. To test a
 * range, which takes about four seconds per value and system call:
 *
 *     KILL_POINTS=1-100 npx vitest run tests/broker/storage/kill-points.test.ts
 */
import { until } from '@seatlog/local-stack';
import { describe, expect, it } from 'vitest';
import { startFlushingBroker } from './broker-on-disk.ts';
import { hasEnded, startTraced } from './tracer.ts';

const RENAMES = '/^rename(at2?)?$';
const MAX_RECORDS = 3000;
const MAX_KILLS_PER_TEST = 8;
/** Writes checkpoints often, so that their renames are among those that are tested. */
const FREQUENT_CHECKPOINTS = {
  'replica.high.watermark.checkpoint.interval.ms': '40',
  'log.flush.offset.checkpoint.interval.ms': '70',
};

/** Returns the values of `KILL_POINTS` in groups, or the sample. */
function killPoints(sample: readonly number[]): readonly (readonly number[])[] {
  const range = process.env['KILL_POINTS'];
  if (range === undefined) return [sample];
  const [from = Number.NaN, to = from] = range.split('-').map(Number);
  if (!(from >= 1 && to >= from)) throw new Error(`KILL_POINTS must be a range like 1-100, not ${range}`);
  const points = Array.from({ length: to - from + 1 }, (_, index) => from + index);
  const groups = Math.ceil(points.length / MAX_KILLS_PER_TEST);
  return Array.from({ length: groups }, (_, group) =>
    points.slice(group * MAX_KILLS_PER_TEST, (group + 1) * MAX_KILLS_PER_TEST),
  );
}

const cases = [
  ...killPoints([2, 9, 33]).map((points) => ['a sync', points, 'fdatasync'] as const),
  ...killPoints([2, 80]).map((points) => ['a rename', points, RENAMES] as const),
];

describe('F5: a crash', { tags: 'strace' }, () => {
  it.each(cases)(
    'during %s (%j): restarts without gaps, duplicates or lost acknowledged records',
    async (_, points, call) => {
      const { broker, first } = await startFlushingBroker('seats', 1, FREQUENT_CHECKPOINTS);
      for (const callNumber of points) {
        await broker.server.stop();
        const child = await startTraced(broker, { call, effect: `signal=SIGKILL:when=${callNumber}` });
        const writing = first.write(MAX_RECORDS, { isDone: () => hasEnded(child) });
        await until('the crash', () => hasEnded(child));
        expect(child.signalCode, `at the ${callNumber}th`).toBe('SIGKILL');
        // Requests in flight are retried after the restart, or they fail.
        await broker.restart();
        await writing;
        await first.write(3);
        expect(await first.differences(), `killed at the ${callNumber}th`).toEqual([]);
      }
      // At least one of the crashes must happen while records are written.
      expect(first.acked.length).toBeGreaterThan(5 + 3 * points.length);
    },
  );
});
