import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { GiveWayPolicy, MAX_GIVE_WAY_MS } from './give-way-policy.ts';

const CROWD = { rate: 400, busy: 1 };

function machine(countOrders?: () => Promise<number>) {
  const clock = new ManualClock();
  const totals = { orders: 0, busy: 0, counts: 0 };
  const count = async () => {
    totals.counts += 1;
    return totals.orders;
  };
  const policy = new GiveWayPolicy({ clock, readBusyShare: () => totals.busy, countOrders: countOrders ?? count });
  /** Returns for how many of these seconds the work gave way. */
  const pass = async (seconds: number, { rate, busy }: typeof CROWD) => {
    let givenWay = 0;
    for (let step = 0; step < 2 * seconds; step += 1) {
      clock.advance(500);
      Object.assign(totals, { orders: totals.orders + rate / 2, busy });
      policy.measure();
      await nextTurn();
      if (policy.isActive()) givenWay += 0.5;
    }
    return givenWay;
  };
  return { policy, pass, totals, clock };
}

it('F72: work gives way to a crowd on a busy machine, and continues when the crowd has gone', async () => {
  const { policy, pass } = machine();
  expect(await pass(10, CROWD)).toBe(9);
  // The machine is less busy because the work gives way.
  expect(await pass(5, { rate: 400, busy: 0.9 })).toBe(5);
  expect(policy.delayMs).toBe(13_500);
  expect(await pass(20, { rate: 5, busy: 0.7 })).toBe(1);
  expect(policy.delayMs).toBe(0);
});

it('F72: goes on giving way while an overloaded API accepts nothing for a few seconds', async () => {
  const { pass } = machine();
  await pass(10, CROWD);
  expect(await pass(20, { rate: 0, busy: 1 })).toBe(5);
});

it.each([
  ['40 orders per second', { rate: 40, busy: 0.9 }],
  ['many orders that leave time to spare', { rate: 400, busy: 0.7 }],
])('F72: stops giving way after a busy moment, at %s', async (_, load) => {
  const { pass } = machine();
  expect(await pass(3, CROWD)).toBeGreaterThan(0);
  expect(await pass(60, load)).toBeLessThanOrEqual(2);
});

it('F72: does not give way to 40 orders per second if other programs fill the machine', async () => {
  expect(await machine().pass(60, { rate: 40, busy: 1 })).toBe(0);
});

it('F72: does not give way on a machine with room, and does not ask the brokers there', async () => {
  const { pass, totals } = machine();
  expect([await pass(10, { rate: 2000, busy: 0.9 }), totals.counts]).toEqual([0, 0]);
});

it('asks the brokers once per second during a crowd', async () => {
  const { pass, totals } = machine();
  await pass(5, CROWD);
  const before = totals.counts;
  await pass(10, CROWD);
  expect(totals.counts - before).toBe(10);
});

it('F72: gives way for a limited time, which a short lull does not renew', async () => {
  const { pass } = machine();
  expect(await pass(600, CROWD)).toBeCloseTo(MAX_GIVE_WAY_MS / 1000, -1);
  await pass(3, { rate: 0, busy: 1 });
  expect(await pass(60, CROWD)).toBeLessThanOrEqual(3);
  await pass(MAX_GIVE_WAY_MS / 1000, { rate: 0, busy: 0 });
  expect(await pass(60, CROWD)).toBeGreaterThan(58);
});

it.each([
  ['fail', () => Promise.reject(new Error('down'))],
  ['do not respond', () => new Promise<number>(() => {})],
])('does not give way if the brokers %s', async (_, countOrders) => {
  expect(await machine(countOrders).pass(10, CROWD)).toBe(0);
});

it('does not give way because of an old measurement', async () => {
  const { policy, pass, clock } = machine();
  await pass(5, CROWD);
  clock.advance(6000);
  expect([policy.isActive(), policy.delayMs]).toEqual([false, 0]);
});
