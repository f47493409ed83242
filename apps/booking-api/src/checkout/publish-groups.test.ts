import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { LINGERS_UNDER_PRESSURE, PublishGroups } from './publish-groups.ts';

/** Publishes 200 orders at a constant rate. Returns the longest wait, and at how many moments the last 100 were sent. */
async function publish({ gapMs = 2, brokerMs = 5, lingerMs = 20, isUnderPressure = false }) {
  const clock = new ManualClock();
  const groups = new PublishGroups(lingerMs, clock);
  const sends: { at: number; waitMs: number }[] = [];
  for (let ms = 0; ms < 200 * gapMs + LINGERS_UNDER_PRESSURE * lingerMs; ms += 1) {
    if (ms % gapMs === 0 && ms < 200 * gapMs) {
      void groups.join(
        ms,
        () => {
          sends.push({ at: clock.monotonic(), waitMs: clock.monotonic() - ms });
          return new Promise<void>((resolve) => clock.schedule(brokerMs, resolve));
        },
        isUnderPressure,
      );
    }
    clock.advance(1);
    await nextTurn();
  }
  expect(sends).toHaveLength(200);
  return {
    maxWaitMs: Math.max(...sends.map(({ waitMs }) => waitMs)),
    requests: new Set(sends.slice(100).map(({ at }) => at)).size,
  };
}

it('publishes the orders of a busy shop in groups, and none waits longer than the linger', async () => {
  const { maxWaitMs, requests } = await publish({ gapMs: 2, brokerMs: 5 });
  expect(maxWaitMs).toBe(20);
  expect(requests).toBeLessThanOrEqual(11);
});

it('publishes larger groups in a crowd', async () => {
  expect(await publish({ isUnderPressure: true })).toEqual({ maxWaitMs: LINGERS_UNDER_PRESSURE * 20, requests: 3 });
});

it.each([
  ['a shop under pressure without a linger', { lingerMs: 0, isUnderPressure: true }],
  ['a quiet shop with slow brokers', { gapMs: 25, brokerMs: 100 }],
  ['a client that waits for each response', { gapMs: 3, brokerMs: 2 }],
  ['a shop without a linger', { gapMs: 2, brokerMs: 5, lingerMs: 0 }],
])('delays no order of %s', async (_, load) => {
  expect(await publish(load)).toEqual({ maxWaitMs: 0, requests: 100 });
});
