/** Sends crowds to the whole shop, one after the other. It has seats for all of them. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { until } from '@seatlog/local-stack';
import { thousands } from '../runner/report.ts';
import { type Sale, startSale } from './sale.ts';

const PATIENCE_SECONDS = { once: 10, retrying: 60 };
/** Lets the shop finish the work of its start, or of the previous crowd. */
const PAUSE_MS = 5000;
const SETTLING = { intervalMs: 500, timeoutMs: 300_000 };

interface Crowd {
  readonly offeredPerSecond: number;
  readonly acceptedPerSecond: number;
  readonly accepted: number;
  /** The buyers who left without an order. */
  readonly failed: number;
  readonly notSent: number;
  /** Of the accepted buyers, from the time at which each was due. */
  readonly waitMs: { readonly p50: number; readonly p99: number };
  /** From the last arrival until the last order is confirmed and captured. */
  readonly settledMs: number;
}

/** Sends one crowd for each rate. Throws if the audit of the shop finds anything. */
export async function measureCrowds(
  rates: readonly number[],
  seconds: number,
  retries: boolean,
  checkout?: string,
): Promise<Crowd[]> {
  const seats = rates.reduce((sum, rate) => sum + Math.ceil(rate * seconds), 0);
  await using sale = await startSale({
    checkout,
    seats,
    maxSeatsPerEvent: seats,
    settings: { crowd: 'on', patience: PATIENCE_SECONDS[retries ? 'retrying' : 'once'] },
    withoutRetries: !retries,
    seatMap: true,
    console: {},
    paymentSimulator: {},
    ports: { eventStatistics: null },
    expectsCrowd: true,
  });
  const crowds = await Array.fromAsync(rates, (rate) => measureCrowd(sale, rate, seconds));
  const { brokers, databaseUrl, redisUrl, paymentSimulatorUrl } = sale.endpoints;
  await promisify(execFile)(process.execPath, [await sale.commandFile(), 'audit'], {
    env: {
      BROKERS: brokers,
      DATABASE_URL: databaseUrl,
      REDIS_URL: redisUrl,
      PAYMENT_SIMULATOR_URL: paymentSimulatorUrl,
    },
  });
  return crowds;
}

/** It lasts until the orders are captured, so that their work does not slow down the next crowd. */
async function measureCrowd(sale: Sale, rate: number, seconds: number): Promise<Crowd> {
  const countCaptured = (): Promise<number> => sale.count("payments WHERE status = 'CAPTURED'");
  await sleep(PAUSE_MS);
  const before = await countCaptured();
  const endsAt = performance.now() + 1000 * seconds;
  const { counts, sellingMs, fromSchedule } = await sale.offer(rate, seconds);
  await until('all payments are captured', async () => (await countCaptured()) >= before + counts.acked, SETTLING);
  return {
    offeredPerSecond: rate,
    acceptedPerSecond: (1000 * counts.acked) / sellingMs,
    accepted: counts.acked,
    failed: counts.started - counts.acked,
    notSent: counts.dropped,
    waitMs: { p50: fromSchedule.p50, p99: fromSchedule.p99 },
    settledMs: performance.now() - endsAt,
  };
}

/** The first row is the header. */
export function crowdRows(crowds: readonly Crowd[]): string[][] {
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
  const rows = crowds.map(({ offeredPerSecond, acceptedPerSecond, failed, notSent, waitMs, settledMs }) => [
    ...[offeredPerSecond, acceptedPerSecond, failed, notSent].map(thousands),
    `${seconds(waitMs.p50)} / ${seconds(waitMs.p99)}`,
    seconds(settledMs),
  ]);
  return [['buyers per second', 'accepted per second', 'failed', 'not sent', 'wait, s', 'settled after, s'], ...rows];
}
