/** Computes the rates, latencies and waiting times of a simulated sale. */
import { sum } from '../engine/statistics/sum.ts';
import type { Calibration } from './calibration.ts';
import { latencyQuantileMs } from './latency.ts';
import type { Sale } from './sale.ts';
import { maxOrders, type Outage, type Second, simulateSale } from './simulate-sale.ts';
import { labSystem } from './system.ts';

export type Forecast = ReturnType<typeof forecastSale>;

/** Returns the mean rate until the last order. */
export function ordersPerSecond(timeline: readonly Second[]): number {
  const seconds = timeline.findLastIndex(({ accepted }) => accepted > 0) + 1;
  return sum(timeline.map(({ accepted }) => accepted)) / Math.max(1, seconds);
}

export function forecastSale(sale: Sale, calibration: Calibration, system = labSystem(calibration), outage?: Outage) {
  const timeline = simulateSale(sale, system, outage);
  type Count = Exclude<keyof Second, 'demand' | 'hasQueue'>;
  const total = (name: Count) => sum(timeline.map((second) => second[name]));
  const peak = (name: Count) => timeline.reduce((max, second) => Math.max(max, second[name]), 0);
  /** Returns the second at whose end the sum reaches `count`, or null if it never does. */
  const reaches = (name: Count, count: number): number | null => {
    let reached = 0;
    return timeline.findIndex((second) => (reached += second[name]) >= count) + 1 || null;
  };
  // The queue is first in, first out.
  const waitOf = (place: number) => (reaches('admitted', place) ?? 0) - (reaches('joined', place) ?? 0);
  return {
    orders: total('accepted'),
    ordersPerSecond: ordersPerSecond(timeline),
    peakOrdersPerSecond: peak('accepted'),
    p50Ms: latencyQuantileMs(calibration, timeline, 0.5),
    p99Ms: latencyQuantileMs(calibration, timeline, 0.99),
    /** Until 95 % of the seats are sold. */
    mostlySoldSeconds: reaches('accepted', 0.95 * maxOrders(sale)),
    soldOutSeconds: reaches('accepted', maxOrders(sale)),
    /** Of the buyer in the middle of those who get a turn. */
    typicalWaitSeconds: waitOf(total('admitted') / 2),
    maxWaiting: peak('waiting'),
    /** Above 0 if the sale is longer than the simulation. */
    stillWaiting: timeline.at(-1)?.waiting ?? 0,
    peakPollsPerSecond: peak('polls'),
    failedRequests: total('failedRequests'),
    gaveUp: total('gaveUp'),
    turnedAway: total('turnedAway'),
    maxBacklogSeconds: peak('backlogSeconds'),
  };
}
