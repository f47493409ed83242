/** Crowds against the minimal sale, which shows what the machine allows. The lab's buyers know only the routes of the shop. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { arrivalSchedule, OpenArrivals } from '@seatlog/load-tests/instruments';
import { repositoryRoot } from '@seatlog/local-stack';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { Destination, OwnConnections } from '@seatlog/shop-client';

const PATIENCE_MS = 10_000;
/** Lets the sale finish the work of its start, or of the previous crowd. */
const PAUSE_MS = 5000;

export interface CrowdResult {
  readonly offeredPerSecond: number;
  readonly acceptedPerSecond: number;
  readonly accepted: number;
  /** Includes buyers whom the generator could not send in time. */
  readonly noResponse: number;
  /** Of accepted and refused buyers, from the time at which each was due. */
  readonly waitMs: { readonly p50: number; readonly p99: number };
}

export async function measureMinimalSale(
  stores: NodeJS.ProcessEnv,
  rates: readonly number[],
  seconds: number,
): Promise<CrowdResult[]> {
  const env = { ...stores, PORT: '0' };
  const program = path.join(repositoryRoot, 'examples', 'minimal-sale', 'main.ts');
  using sale = spawn(process.execPath, [program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const destination = new Destination(/http:\S+/.exec(String(await once(sale.stdout, 'data')))?.[0] ?? '');
  const results: CrowdResult[] = [];
  for (const [row, rate] of rates.entries()) {
    await sleep(PAUSE_MS);
    results.push(await sendCrowd(destination, 'ABCD'.charAt(row), rate, seconds));
  }
  return results;
}

async function sendCrowd(destination: Destination, row: string, rate: number, seconds: number): Promise<CrowdResult> {
  const beganAt = systemClock.monotonic();
  const waits: number[] = [];
  let accepted = 0;
  let noResponse = 0;
  let sellingMs = 1000 * seconds;
  const buy = async (seat: string, dueAt: number): Promise<void> => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': seat };
    const body = JSON.stringify({ seat, card: 'tok_ok' });
    const connections = new OwnConnections(destination, PATIENCE_MS);
    const { status } = await connections.send({ method: 'POST', path: '/orders', headers, body });
    const now = systemClock.monotonic();
    await connections.destroy();
    if (status === null) noResponse += 1;
    else waits.push(now - dueAt);
    if (status === 202) {
      accepted = accepted + 1;
      sellingMs = Math.max(sellingMs, now - beganAt);
    }
  };
  await new OpenArrivals({
    clock: systemClock,
    timers: systemTimers,
    schedule: arrivalSchedule('constant', rate, seconds),
    maxInFlight: Infinity,
    start: ({ index, scheduledAt }) => buy(`${row}${index}`, scheduledAt),
    onDropped: () => (noResponse += 1),
  }).run();
  waits.sort((one, other) => one - other);
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map((share) => waits[Math.floor(share * waits.length)]);
  const acceptedPerSecond = (1000 * accepted) / sellingMs;
  return { offeredPerSecond: rate, acceptedPerSecond, accepted, noResponse, waitMs: { p50, p99 } };
}
