import { expect, it } from 'vitest';
import { cpuMsPerBuyingFan, cpuMsPerWaitingFan } from './fan-cpu.ts';

/** An arrival costs 4 ms, and an order 10 ms. */
const seconds = (count: number, offered: number, acked: number) =>
  Array.from({ length: count }, () => ({ offered, firstScreens: offered, acked, cpuMs: 4 * offered + 10 * acked }));
const figuresOf = (series: Parameters<typeof cpuMsPerBuyingFan>[0]) => [
  cpuMsPerWaitingFan(series),
  cpuMsPerBuyingFan(series),
];

it('tells the cost of a fan who waits from that of an order', () => {
  expect(figuresOf([...seconds(10, 300, 0), ...seconds(40, 0, 50)])).toEqual([4, 10]);
});

it('never charges the fans who wait for orders that come while they arrive', () => {
  expect(figuresOf([...seconds(10, 200, 0), ...seconds(10, 200, 200)])).toEqual([4, 14]);
});

it('counts the work for an arrival that a busy shop does later', () => {
  const rush = { offered: 2000, firstScreens: 0, acked: 0, cpuMs: 0 };
  expect(cpuMsPerWaitingFan([rush, ...seconds(10, 200, 0).map((one) => ({ ...one, offered: 0 }))])).toBe(4);
});

it('does not charge the orders for a crowd that mostly waits', () => {
  expect(figuresOf([...seconds(10, 300, 0), ...seconds(20, 0, 50)])).toEqual([4, undefined]);
});

it('gives no figure for few fans or few orders, or without the CPU time of the shop', () => {
  expect(figuresOf([...seconds(10, 50, 0), ...seconds(10, 0, 5)])).toEqual([undefined, undefined]);
  expect(
    figuresOf([
      { offered: 1000, firstScreens: 1000, acked: 0 },
      { offered: 0, acked: 500 },
    ]),
  ).toEqual([undefined, undefined]);
});
