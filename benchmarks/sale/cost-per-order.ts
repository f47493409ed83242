/** One turn of a shop: it gets orders, and the turn ends when they are confirmed and captured. */
import { CpuMeter } from '@seatlog/load-tests/instruments';
import { until } from '@seatlog/local-stack';
import type { Sale } from './sale.ts';

export interface Turn {
  /** CPU time per order of each process. The generator is not counted. */
  readonly micros: ReadonlyMap<string, number>;
  readonly totalMicros: number;
  readonly accepted: number;
  readonly acceptedPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export async function measureTurn(sale: Sale, rate: number, seconds: number): Promise<Turn> {
  const countSettled = (): Promise<number> =>
    sale.count(`payments WHERE status = 'CAPTURED' AND event_id = ANY('{${sale.eventIds.join()}}')`);
  const before = await countSettled();
  const meter = new CpuMeter(() => sale.pids);
  const { counts, sellingMs, fromSchedule } = await sale.offer(rate, seconds);
  const accepted = counts.acked;
  await until('the orders are settled', async () => (await countSettled()) >= before + accepted, { intervalMs: 400 });
  const micros = new Map([...meter.sample()].map(([name, ms]) => [name, (1000 * ms) / accepted]));
  return {
    micros,
    totalMicros: micros.values().reduce((sum, each) => sum + each, 0),
    accepted,
    acceptedPerSecond: (1000 * accepted) / sellingMs,
    p50Ms: fromSchedule.p50,
    p99Ms: fromSchedule.p99,
  };
}
