/**
 * Sends the same crowds to the whole shop and to the minimal sale, in turns. Both use the same brokers and stores.
 * The generator of the load tests sends both, to the minimal sale through its driver.
 * No buyer retries or asks for a status, unlike those of a study.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { defaultSettings, type GeneratorResult, startGenerator } from '@seatlog/load-tests';
import { repositoryRoot, until } from '@seatlog/local-stack';
import { thousands } from '../runner/report.ts';
import { takeTurns } from '../runner/rounds.ts';
import { startSale } from './sale.ts';

const CROWD = { crowd: 'on', patience: 10, mix: 'pairs=0' } as const;
/** Lets both sellers finish the work of their start, or of the previous crowd. */
const PAUSE_MS = 5000;
const SETTLING = { intervalMs: 500, timeoutMs: 300_000 };
const MINIMAL_SALE = path.join(repositoryRoot, 'examples', 'minimal-sale');

interface Seller {
  readonly offer: (rate: number, seconds: number) => Promise<GeneratorResult>;
  readonly countCaptured: () => Promise<number>;
}

interface Turn {
  readonly offeredPerSecond: number;
  readonly acceptedPerSecond: number;
  readonly accepted: number;
  /** Includes buyers whom the generator could not send in time. */
  readonly noResponse: number;
  /** Of accepted and refused buyers, from the time at which each was due. */
  readonly waitMs: { readonly p50: number; readonly p99: number };
  /** From the end of the crowd until its last order is confirmed and captured. */
  readonly settledMs: number;
}

/** The entries with the same index are from the same crowd. */
export interface CrowdsReport {
  readonly shop: readonly Turn[];
  readonly minimal: readonly Turn[];
}

/** Sends one crowd for each rate. Throws if the audit of the shop finds anything. */
export async function measureCrowds(
  rates: readonly number[],
  seconds: number,
  checkout?: string,
): Promise<CrowdsReport> {
  const seats = rates.reduce((sum, rate) => sum + Math.ceil(rate * seconds), 0);
  await using sale = await startSale({
    checkout,
    seats,
    maxSeatsPerEvent: seats,
    settings: CROWD,
    seatMap: true,
    console: {},
    paymentSimulator: {},
    ports: { eventStatistics: null },
    expectsCrowd: true,
  });
  const { brokers, databaseUrl, redisUrl, paymentSimulatorUrl } = sale.endpoints;
  const env = { BROKERS: brokers, DATABASE_URL: databaseUrl, REDIS_URL: redisUrl };
  using example = spawn(process.execPath, [path.join(MINIMAL_SALE, 'main.ts')], {
    env: { ...env, PORT: '0' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exampleUrl = /http:\S+/.exec(String(await once(example.stdout, 'data')))?.[0] ?? '';
  await using generator = startGenerator(true);
  const venue = { event: { eventId: 'minimal' }, seatIds: Array.from({ length: seats }, (_, index) => `${index + 1}`) };
  await generator.call('prepare', {
    settings: { ...defaultSettings, ...CROWD },
    bookingApiUrl: exampleUrl,
    driver: path.join(MINIMAL_SALE, 'driver.ts'),
    venues: { 'warm-up': venue, measurement: venue },
    sessions: 0,
    seed: 1,
  });
  const sellers: Seller[] = [
    {
      offer: (...crowd) => sale.offer(...crowd),
      countCaptured: () => sale.count("payments WHERE status = 'CAPTURED'"),
    },
    {
      offer: (...crowd) => generator.call('offer', 'measurement', ...crowd),
      async countCaptured() {
        const payments = (await (await fetch(`${exampleUrl}/payments`)).json()) as Record<string, string>;
        return Object.values(payments).filter((status) => status === 'captured').length;
      },
    },
  ];
  const pairs = await Array.fromAsync(rates, (rate, round) =>
    takeTurns(sellers, round, (seller) => measureTurn(seller, rate, seconds)),
  );
  await promisify(execFile)(process.execPath, [await sale.commandFile(), 'audit'], {
    env: { ...env, PAYMENT_SIMULATOR_URL: paymentSimulatorUrl },
  });
  return { shop: pairs.flatMap(([shop]) => shop ?? []), minimal: pairs.flatMap(([, minimal]) => minimal ?? []) };
}

/** A turn lasts until its orders are captured, so that their work does not slow down the other seller. */
async function measureTurn({ offer, countCaptured }: Seller, rate: number, seconds: number): Promise<Turn> {
  await sleep(PAUSE_MS);
  const before = await countCaptured();
  const endsAt = performance.now() + 1000 * seconds;
  const { counts, figures, sellingMs, toAnswer } = await offer(rate, seconds);
  await until('all payments are captured', async () => (await countCaptured()) >= before + counts.acked, SETTLING);
  return {
    offeredPerSecond: rate,
    acceptedPerSecond: (1000 * counts.acked) / sellingMs,
    accepted: counts.acked,
    noResponse: (figures['noResponseBuyers'] ?? 0) + counts.dropped,
    waitMs: { p50: toAnswer.p50, p99: toAnswer.p99 },
    settledMs: performance.now() - endsAt,
  };
}

/** The first row is the header. */
export function crowdRows({ shop, minimal }: CrowdsReport): string[][] {
  const seconds = (ms: number): string => (ms / 1000).toFixed(1);
  const waits = ({ waitMs }: Turn): string => `${seconds(waitMs.p50)} / ${seconds(waitMs.p99)}`;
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
