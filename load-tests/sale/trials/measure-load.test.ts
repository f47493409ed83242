import { expect, it } from 'vitest';
import { Tally } from '../buyers/tally.ts';
import { addLoads } from './measure-load.ts';

function loadOf(ms: number): Parameters<typeof addLoads>[0] {
  const tally = new Tally();
  tally.responded({ type: 'accepted' }, ms);
  const times = { seconds: 1, sellingMs: 1000, beganAt: 0, endedAt: 1000, firstSecond: 1, lastSecond: 1 };
  return { ...tally.result(), ...times, connectionLimit: 1 };
}

it('L9 adds a step that was far slower than the earlier one', () => {
  const { counts, fromSchedule } = addLoads(loadOf(1), loadOf(60_000));
  expect([counts.acked, fromSchedule.count, Math.round(fromSchedule.max / 1000)]).toEqual([2, 2, 60]);
});
