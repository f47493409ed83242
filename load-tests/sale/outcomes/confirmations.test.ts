import { expect, it } from 'vitest';
import { measureConfirmations } from './confirmations.ts';

/** Ten orders per second for 9 s, each accepted 10 ms after it was sent. */
function measure(decidedAt: (acceptedAt: number, index: number) => number | null, isRejected = false) {
  const orders = Array.from({ length: 90 }, (_, index) => {
    return { orderId: String(index), userId: '', orderedAt: 100 * index, acceptedAt: 100 * index + 10 };
  });
  const decisions = orders.flatMap(({ orderId, acceptedAt }, index) => {
    const at = decidedAt(acceptedAt, index);
    return at === null ? [] : [[orderId, { at, isRejected }] as const];
  });
  return measureConfirmations(orders, new Map(decisions), { beganAt: 0, sellingMs: 9000, observedUntil: 40_000 });
}

it('L19 a fast shop confirms at the accepted rate, also the orders of the last moment', () => {
  expect(measure((acceptedAt) => acceptedAt + 240).figures).toMatchObject({
    confirmedPerSecond: 10,
    maxBacklog: 3,
    drainMs: 240,
  });
});

it('L19 a worker at half the rate leaves half of the orders in the backlog', () => {
  const { figures, timeline } = measure((_, index) => 200 * (index + 1));
  expect(figures).toMatchObject({
    confirmedPerSecond: expect.closeTo(5, 0),
    stallMs: 200,
    maxBacklog: 46,
    drainMs: 9090,
  });
  expect([timeline[8], timeline.at(-1)]).toMatchObject([{ backlog: 45 }, { second: 18, backlog: 0, confirmed: 5 }]);
});

it('L19 a frozen worker is a stall, and its seconds have no time to confirmation', () => {
  const { figures, timeline } = measure((acceptedAt) => (acceptedAt < 1000 ? acceptedAt + 20 : 31_000));
  expect(figures).toMatchObject({ stallMs: 29_990, maxBacklog: 80 });
  expect(timeline[20]).toEqual({ second: 21, confirmed: 0, backlog: 80 });
});

it('orders without a decision stay in the backlog, which does not drain', () => {
  const { figures, timeline } = measure(() => null);
  expect(figures).toMatchObject({ confirmedPerSecond: 0, maxBacklog: 90, stallMs: 39_990 });
  expect([figures['drainMs'], timeline.at(-1)?.backlog]).toEqual([undefined, 90]);
});

it('a rejected order leaves the backlog, but is not confirmed', () => {
  expect(measure((at) => at + 20, true).figures).toMatchObject({ confirmedPerSecond: 0, maxBacklog: 1 });
});

it('a pause from which the workers have recovered does not lower the confirmed rate', () => {
  const { figures } = measure((acceptedAt) => (acceptedAt > 4000 && acceptedAt < 8000 ? 8000 : acceptedAt + 20));
  expect(figures).toMatchObject({ confirmedPerSecond: 10, maxBacklog: 40, drainMs: 90 });
});
