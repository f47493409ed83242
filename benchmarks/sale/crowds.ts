/** Crowds whose buyers each bring a connection, against the whole shop and then against the minimal sale on its stores. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { arrivalSchedule } from '@seatlog/load-tests/engine/generator/arrival-schedule';
import { OpenArrivals } from '@seatlog/load-tests/engine/generator/open-arrivals';
import { createVenue } from '@seatlog/load-tests/levels/sale/venue';
import { programFile, query, repositoryRoot, until } from '@seatlog/local-stack';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { type ApiRequest, Destination, OwnConnections } from '@seatlog/shop-client';
import { startTicketing } from '@seatlog/ticketing-stack';
import { thousands } from '../report.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const RATES = [300, 600, 1000, 2000];
const PATIENCE_MS = 10_000;
/** The start of the services has left work for V8's compilers. */
const PAUSE_AFTER_START_MS = 5000;
const CAPTURED = "SELECT count(*) FROM payments WHERE status = 'CAPTURED'";
const SETTLE_DEADLINE_MS = 300_000;

export interface CrowdResult {
  readonly offeredPerSecond: number;
  /** Counts the responses that arrived while the crowd lasted. */
  readonly acceptedPerSecond: number;
  readonly accepted: number;
  /** Includes buyers whom the generator could not send in time. */
  readonly noResponse: number;
  /** Of all buyers, from the time at which each was due. One without a response counts with its patience. */
  readonly waitMs: { readonly p50: number; readonly p99: number };
}

export interface CrowdsReport {
  /** `settledMs` runs from the end of a crowd until its last order is confirmed and captured. */
  readonly shop: readonly (CrowdResult & { readonly settledMs: number })[];
  readonly minimal: readonly CrowdResult[];
}

/** Throws if the audit of the shop finds anything. */
export async function measureCrowds(seconds: number): Promise<CrowdsReport> {
  using folder = temporaryFolder('crowds');
  const venues = RATES.map((rate) => ({ rate, ...createVenue(`crowd-${rate}`, rate * seconds) }));
  await using stack = await startTicketing({
    dataDirectory: folder.path,
    events: venues.map(({ event }) => event),
    brokers: 3,
    seatMap: true,
    console: {},
    paymentSimulator: {},
    ports: { eventStatistics: null },
    expectsCrowd: true,
  });
  const { bookingApiUrl, databaseUrl } = stack.endpoints;
  await sleep(PAUSE_AFTER_START_MS);
  const shop: CrowdsReport['shop'][number][] = [];
  for (const { rate, event, seatIds } of venues) {
    const endsAt = performance.now() + 1000 * seconds;
    const result = await sendCrowd(bookingApiUrl, rate, seconds, (index) => ({
      path: `/events/${event.eventId}/reservations`,
      body: { userId: `buyer-${index}`, seats: [seatIds[index]], payment: { method: 'card', cardToken: 'tok_ok' } },
    }));
    const accepted = [...shop, result].reduce((sum, crowd) => sum + crowd.accepted, 0);
    const isSettled = async () => Number((await query(databaseUrl, CAPTURED)).rows[0]?.['count']) >= accepted;
    await until('all payments are captured', isSettled, { intervalMs: 500, timeoutMs: SETTLE_DEADLINE_MS });
    shop.push({ ...result, settledMs: performance.now() - endsAt });
  }
  const { brokers, redisUrl, paymentSimulatorUrl } = stack.endpoints;
  const stores = { BROKERS: brokers, DATABASE_URL: databaseUrl, REDIS_URL: redisUrl };
  const env = { ...stores, PAYMENT_SIMULATOR_URL: paymentSimulatorUrl };
  await promisify(execFile)(process.execPath, [programFile('seatlog'), 'audit'], { env });
  return { shop, minimal: await measureMinimalSale(stores, seconds) };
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

async function measureMinimalSale(stores: NodeJS.ProcessEnv, seconds: number): Promise<CrowdResult[]> {
  const env = { ...stores, PORT: '0' };
  const program = path.join(repositoryRoot, 'examples', 'minimal-sale', 'main.ts');
  using sale = spawn(process.execPath, [program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const url = /http:\S+/.exec(String(await once(sale.stdout, 'data')))?.[0] ?? '';
  const results: CrowdResult[] = [];
  for (const [row, rate] of RATES.entries()) {
    await sleep(PAUSE_AFTER_START_MS);
    const order = (index: number) => ({ path: '/orders', body: { seat: `${'ABCD'[row]}${index}`, card: 'tok_ok' } });
    results.push(await sendCrowd(url, rate, seconds, order));
  }
  return results;
}

async function sendCrowd(
  url: string,
  rate: number,
  seconds: number,
  orderOf: (index: number) => { readonly path: string; readonly body: object },
): Promise<CrowdResult> {
  const destination = new Destination(url);
  const endsAt = systemClock.monotonic() + 1000 * seconds;
  const waits: number[] = [];
  const counts = { accepted: 0, inTime: 0 };
  const buy = async (index: number, dueAt: number): Promise<void> => {
    const order = orderOf(index);
    const headers = { 'content-type': 'application/json', 'idempotency-key': `${rate}-${index}` };
    const request: ApiRequest = { method: 'POST', path: order.path, headers, body: JSON.stringify(order.body) };
    const connections = new OwnConnections(destination, PATIENCE_MS);
    const { status } = await connections.send(request);
    const now = systemClock.monotonic();
    await connections.destroy();
    waits.push(status === null ? PATIENCE_MS : now - dueAt);
    if (status === 202) counts.accepted += 1;
    if (status === 202 && now <= endsAt) counts.inTime += 1;
  };
  await new OpenArrivals({
    clock: systemClock,
    timers: systemTimers,
    schedule: arrivalSchedule('constant', rate, seconds),
    maxInFlight: Infinity,
    start: ({ index, scheduledAt }) => buy(index, scheduledAt),
    onDropped: () => waits.push(PATIENCE_MS),
  }).run();
  waits.sort((one, other) => one - other);
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map((share) => waits[Math.floor(share * waits.length)]);
  return {
    offeredPerSecond: rate,
    acceptedPerSecond: counts.inTime / seconds,
    accepted: counts.accepted,
    noResponse: waits.filter((ms) => ms >= PATIENCE_MS).length,
    waitMs: { p50, p99 },
  };
}
