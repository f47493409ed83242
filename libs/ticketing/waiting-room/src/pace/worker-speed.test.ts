import { expect, it } from 'vitest';
import { speedOfWorkers, WorkerSpeed } from './worker-speed.ts';

function speedAfter(sizes: number[], msOf: (seats: number, index: number) => number) {
  const speed = new WorkerSpeed(500);
  for (const [index, seats] of sizes.entries()) speed.add({ seats, ms: msOf(seats, index) }, 0);
  return speed.report()?.seatsPerSecond;
}

const SIZES = [1, 2, 4, 2, 6, 2, 3];

it('L18: tells a slow seat from a slow transaction, although both take equally long at first', () => {
  expect(speedAfter(SIZES, (seats) => 100 * seats)).toBe(10);
  expect(speedAfter(SIZES, () => 300)).toBe(200);
});

it('L18: ignores a cold start and a stall', () => {
  expect(speedAfter(SIZES, (seats, index) => 100 * seats + (index === 0 || index === 4 ? 2000 : 0))).toBe(10);
});

it('L18: claims no more than it has seen if all batches have one size', () => {
  expect(speedAfter(Array(8).fill(2), () => 200)).toBe(10);
});

it('L18: needs several batches, unless they are very slow', () => {
  expect([speedAfter([1, 2], () => 30), speedAfter([1, 1], () => 1000)]).toEqual([undefined, 1]);
});

it('L18: adds up workers only as far as they share the work', () => {
  const worker = (recentSeats: number, at = 60_000) => ({ seatsPerSecond: 10, recentSeats, at });
  expect(speedOfWorkers([])).toBeNull();
  expect(speedOfWorkers([worker(50), worker(50), worker(50)])).toBe(30);
  expect(speedOfWorkers([worker(50), worker(25), worker(25)])).toBe(20);
  expect(speedOfWorkers([worker(50), worker(50, 0)])).toBeCloseTo(10, 1);
});

it('L18: starts anew after a long pause, in which the database may have become slow', () => {
  const speed = new WorkerSpeed(500);
  for (const seats of SIZES) speed.add({ seats, ms: 10 }, 0);
  speed.add({ seats: 2, ms: 200 }, 600_000);
  expect(speed.report()).toBeNull();
});
