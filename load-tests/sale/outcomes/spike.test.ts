import { expect, it } from 'vitest';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { measureOutcomes } from './buyer-outcomes.ts';
import type { Decision, OrderTimes } from './confirmations.ts';
import { measureSpike } from './spike.ts';

const orderOf = (orderId: string, seatId: string): OrderTimes => ({
  orderId,
  userId: orderId,
  seatIds: [seatId],
  orderedAt: 1000,
  acceptedAt: 1500,
});
const orders = [orderOf('ann', 'a'), orderOf('bob', 'b'), orderOf('cy', 'b')];
const toRefusal = LatencyHistogram.of([100]).summary();
const load = { seats: 2, unsoldSeats: 0, buyersByRequests: { 1: 3, 5: 1 }, toRefusal };
const decisions = new Map<string, Decision>([
  ['ann', { at: 1600, isRejected: false }],
  ['bob', { at: 4000, isRejected: false }],
  ['cy', { at: 3000, isRejected: true, isSeatTaken: true }],
]);

it('ends the sale with the last ticket, and counts a late rejection as a wait for a no', () => {
  expect(measureSpike(load, orders, decisions, 1000).figures).toEqual({
    soldOutMs: 3000,
    turnedAwayP50Ms: expect.closeTo(100, 0),
    turnedAwayP99Ms: expect.closeTo(2000, -1),
    requestsPerBuyer: 2,
  });
});

it('does not call a hall sold out whose last order was never confirmed', () => {
  const { spike, figures } = measureSpike(load, orders, new Map([...decisions].slice(0, 1)), 1000);
  expect([spike.unsoldSeats, figures['soldOutMs']]).toEqual([1, undefined]);
});

it('counts the buyers whom the generator could not send neither as failed nor in a percentile', () => {
  const failedBuyers = ['NOT_SENT', 'GENERATOR_LIMIT'].map((reason) => ({ userId: reason, at: 1000, reason }));
  const visits = { counts: { offered: 5 }, orders, failedBuyers, turnedAway: 0, explanations: {} };
  const period = { beganAt: 1000, sellingMs: 1000, observedUntil: 5000 };
  const { buyers, figures } = measureOutcomes({ ...visits, fromSchedule: toRefusal }, { ...period, decisions });
  expect(buyers).toEqual({ ticket: 2, turnedAway: 1, failed: 0, lost: 0, unfinished: 0, notSent: 2 });
  expect(figures['confirmP99Ms']).toBeCloseTo(3000, -1);
});
