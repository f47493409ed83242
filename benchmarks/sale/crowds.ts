/**
 * Sends the same crowds to the whole shop and to the minimal sale, in turns. Both use the same brokers and stores.
 * The minimal sale gets its orders through its driver. No buyer retries or asks for a status, unlike those of a study.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { DriverCalls, FailedCall } from '@seatlog/load-tests';
import { programFile, repositoryRoot, until } from '@seatlog/local-stack';
import { BookingApi } from '@seatlog/shop-client';
import { thousands } from '../runner/report.ts';
import { takeTurns } from '../runner/rounds.ts';
import { type Sale, startSale } from './sale.ts';
import { type CrowdResult, sendCrowd } from './send-crowd.ts';

const PATIENCE_MS = 10_000;
/** Lets both sellers finish the work of their start, or of the previous crowd. */
const PAUSE_MS = 5000;
const SETTLING = { intervalMs: 500, timeoutMs: 300_000 };
const MINIMAL_SALE = path.join(repositoryRoot, 'examples', 'minimal-sale');

interface Seller {
  /** Orders the next free seat on a new connection. Returns the status of the response, or null if there is none. */
  readonly order: () => Promise<number | null>;
  readonly countCaptured: () => Promise<number>;
}

interface Turn extends CrowdResult {
  /** From the end of the crowd until its last order is confirmed and captured. */
  readonly settledMs: number;
}

/** The entries with the same index are from the same crowd. */
export interface CrowdsReport {
  readonly shop: readonly Turn[];
  readonly minimal: readonly Turn[];
}

/** Sends one crowd for each rate. Throws if the audit of the shop finds anything. */
export async function measureCrowds(rates: readonly number[], seconds: number): Promise<CrowdsReport> {
  await using sale = await startSale({
    seats: 1,
    spareSeats: rates.reduce((sum, rate) => sum + Math.ceil(rate * seconds), 0),
    settings: { crowd: 'on' },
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
  const sellers = [wholeShop(sale), await minimalSale(exampleUrl)];
  const pairs = await Array.fromAsync(rates, (rate, round) =>
    takeTurns(sellers, round, (seller) => measureTurn(seller, rate, seconds)),
  );
  await promisify(execFile)(process.execPath, [programFile('seatlog'), 'audit'], {
    env: { ...env, PAYMENT_SIMULATOR_URL: paymentSimulatorUrl },
  });
  return { shop: pairs.flatMap(([shop]) => shop ?? []), minimal: pairs.flatMap(([, minimal]) => minimal ?? []) };
}

/** A turn lasts until its orders are captured, so that their work does not slow down the other seller. */
async function measureTurn({ order, countCaptured }: Seller, rate: number, seconds: number): Promise<Turn> {
  await sleep(PAUSE_MS);
  const before = await countCaptured();
  const endsAt = performance.now() + 1000 * seconds;
  const crowd = await sendCrowd(order, rate, seconds);
  await until('all payments are captured', async () => (await countCaptured()) >= before + crowd.accepted, SETTLING);
  return { ...crowd, settledMs: performance.now() - endsAt };
}

function wholeShop({ endpoints, eventId, spareSeatIds, count }: Sale): Seller {
  const api = new BookingApi(endpoints.bookingApiUrl, 1);
  let buyers = 0;
  return {
    async order() {
      const seatIds = spareSeatIds.slice(buyers, buyers + 1);
      buyers += 1;
      const userId = `buyer-${buyers}`;
      const buyer = api.forBuyer(PATIENCE_MS);
      const request = { userId, idempotencyKey: userId, session: '', eventId, seatIds, card: 'good' } as const;
      const { status } = await buyer.reserveAndWait(request);
      await buyer.destroy();
      return status;
    },
    countCaptured: () => count("payments WHERE status = 'CAPTURED'"),
  };
}

async function minimalSale(url: string): Promise<Seller> {
  const driver = await DriverCalls.load(path.join(MINIMAL_SALE, 'driver.ts'), url);
  let buyers = 0;
  return {
    async order() {
      buyers += 1;
      const id = await driver.order({ seat: buyers, buyer: `buyer-${buyers}`, key: String(buyers) }, PATIENCE_MS);
      return id instanceof FailedCall ? id.response.status : id === null ? 409 : 202;
    },
    async countCaptured() {
      const payments = (await (await fetch(`${url}/payments`)).json()) as Record<string, string>;
      return Object.values(payments).filter((status) => status === 'captured').length;
    },
  };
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
