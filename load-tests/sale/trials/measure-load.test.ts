import { expect, it } from 'vitest';
import { ackedPerSecond } from '../../run/statistics/attempt-figures.ts';
import { Tally } from '../buyers/tally.ts';
import { addLoads, measureLoad } from './measure-load.ts';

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

it.each([
  ['is sold out', 6, [2, 1]],
  ['has free seats', 0, [0.4, 0.4]],
])(
  'L19 measures the rates of four orders in the first two of ten seconds if the hall %s',
  (_, soldOutBuyers, rates) => {
    const orders = [500, 1000, 1500, 2000].map((at) => ({
      orderId: `${at}`,
      userId: `${at}`,
      orderedAt: at,
      acceptedAt: at,
    }));
    const decisions = new Map(
      orders.map(({ orderId, acceptedAt }) => [orderId, { at: 2 * acceptedAt, isRejected: false }]),
    );
    const { counts, ...load } = loadOf(1);
    const sale = {
      orders,
      counts: { ...counts, acked: 4 },
      figures: { soldOutBuyers },
      seconds: 10,
      sellingMs: 10_000,
    };
    const measured = measureLoad({ ...load, ...sale }, { decisions, observedUntil: 10_000 });
    expect([ackedPerSecond(measured), measured.figures['confirmedPerSecond']]).toEqual(rates);
  },
);
