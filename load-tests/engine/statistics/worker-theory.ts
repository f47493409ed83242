/** What workers can confirm if each seat costs them a fixed time. Pure. */
import type { Settings } from '../plan/settings.ts';
import { sum } from './sum.ts';

/** A worker that is always busy never catches up after a pause, so all advice plans this share more workers. */
const HEADROOM = 0.25;

export function workersFor(rate: number, perWorker: number): { readonly needed: number; readonly planned: number } {
  return { needed: Math.ceil(rate / perWorker - 1e-9), planned: Math.ceil(((1 + HEADROOM) * rate) / perWorker - 1e-9) };
}

/**
 * Returns the confirmed orders per second. The partitions go to the workers in turn, so a worker gets the share of the
 * orders that its partitions have, and confirms at most `perWorker` of them. `records` are the measured ones of each
 * partition. Without them, the key `event` uses one partition, and the others use all alike.
 */
export function theoryPerSecond(
  { workers, partitions, key }: Pick<Settings, 'partitions' | 'workers' | 'key'>,
  ordersPerSecond: number,
  perWorker: number,
  records: readonly number[] = Array.from({ length: key === 'event' ? 1 : partitions }, () => 1),
): number {
  const owned = [...Map.groupBy(records, (_, partition) => partition % workers).values()];
  return sum(owned.map((own) => Math.min((ordersPerSecond * sum(own)) / Math.max(1, sum(records)), perWorker)));
}
