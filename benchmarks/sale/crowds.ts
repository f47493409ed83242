/** Crowds of four sizes against the whole shop. Their buyers are those of `seatlog load --crowd`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { addLatencies } from '@seatlog/load-tests';
import { programFile, query, until } from '@seatlog/local-stack';
import { thousands } from '../runner/report.ts';
import { type CrowdResult, measureMinimalSale } from './minimal-crowds.ts';
import { startSale } from './sale.ts';

const RATES = [300, 600, 1000, 2000];
const UNSETTLED = "SELECT $1 - count(*) AS orders FROM payments WHERE status = 'CAPTURED'";
const SETTLE_DEADLINE_MS = 300_000;

interface ShopResult extends CrowdResult {
  /** From the end of the crowd until its last order is confirmed and captured. */
  readonly settledMs: number;
}

interface CrowdsReport {
  readonly shop: readonly ShopResult[];
  readonly minimal: readonly CrowdResult[];
}

/** Throws if the audit of the shop finds anything. */
export async function measureCrowds(seconds: number): Promise<CrowdsReport> {
  await using sale = await startSale({
    seats: Math.ceil(seconds * RATES.length * Math.max(...RATES)),
    settings: { crowd: 'on' },
    seatMap: true,
    console: {},
    paymentSimulator: {},
    ports: { eventStatistics: null },
    expectsCrowd: true,
  });
  const { brokers, databaseUrl, redisUrl, paymentSimulatorUrl } = sale.endpoints;
  const crowds: ShopResult[] = [];
  for (const rate of RATES) {
    const { counts, otherRequests, fromSchedule, ofRefusals, sellingMs, beganAt } = await sale.offer(rate, seconds);
    const accepted = crowds.reduce((sum, crowd) => sum + crowd.accepted, counts.acked);
    const isSettled = async () => Number((await query(databaseUrl, UNSETTLED, [accepted])).rows[0]?.['orders']) <= 0;
    await until('all payments are captured', isSettled, { intervalMs: 500, timeoutMs: SETTLE_DEADLINE_MS });
    const { p50, p99 } = addLatencies([fromSchedule, ofRefusals]);
    crowds.push({
      offeredPerSecond: rate,
      acceptedPerSecond: (1000 * counts.acked) / sellingMs,
      accepted: counts.acked,
      noResponse: otherRequests.noResponseBuyers + counts.dropped,
      waitMs: { p50, p99 },
      settledMs: Date.now() - beganAt - 1000 * seconds,
    });
  }
  const env = {
    BROKERS: brokers,
    DATABASE_URL: databaseUrl,
    REDIS_URL: redisUrl,
    PAYMENT_SIMULATOR_URL: paymentSimulatorUrl,
  };
  await promisify(execFile)(process.execPath, [programFile('seatlog'), 'audit'], { env });
  return { shop: crowds, minimal: await measureMinimalSale(env, RATES, seconds) };
}

/** The first row is the header. */
export function crowdRows({ shop, minimal }: CrowdsReport): string[][] {
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
  const waits = ({ waitMs }: CrowdResult): string => `${seconds(waitMs.p50)} / ${seconds(waitMs.p99)}`;
  const rows = shop.map((crowd, index) => {
    const peer = minimal[index] ?? crowd;
    const own = [crowd.offeredPerSecond, crowd.acceptedPerSecond, crowd.noResponse].map(thousands);
    const peers = [peer.acceptedPerSecond, peer.noResponse].map(thousands);
    return [...own, waits(crowd), seconds(crowd.settledMs), ...peers, waits(peer)];
  });
  const figures = ['no response', 'wait, s'];
  return [
    ['buyers per second', 'accepted per second', ...figures, 'settled after, s', 'minimal sale: accepted', ...figures],
    ...rows,
  ];
}
