/**
 * Sells through the Stripe adapter and the simulated provider.
 *
 * `latency` offers the same orders to an instant provider and to one of 2 s in turns, while other buyers choose seats.
 * `limit` sends a crowd through the waiting room to a provider that allows 25 requests per second.
 * `queue` sends that crowd to a provider of 800 ms without a limit, and measures the orders behind the queue (L18).
 */
import { setTimeout as pause } from 'node:timers/promises';
import { configureSimulator, readSimulator } from '@seatlog/payments';
import { BookingApi } from '@seatlog/shop-client';
import { cpuMsOf } from './runner/process-cpu.ts';
import { median, percent, percentile, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { type Sale, type SaleOptions, startSale } from './sale/sale.ts';

const SLOW_MS = 2000;
const MIN_SHARE_OF_INSTANT = 0.8;
/** The order is symmetric, so that a drift of the machine affects both alike. The first turn warms up. */
const TURNS = [0, 0, SLOW_MS, SLOW_MS, 0];
const CHOICE_INTERVAL_MS = 50;
const LIMIT = { perSecond: 25, minUsedShare: 0.9, seats: 400 };
const QUEUE = { latencyMs: 800, maxOwnP99Ms: 300, seats: 3000 };
const ARRIVAL_SECONDS = 20;
/** The first and the last seats are left out, because the queue has yet to open or has no seats to offer. */
const STEADY = { from: 0.2, to: 0.8 };

const { parts, rate, seconds, buyers } = readArguments('provider');
const isSelected = (part: (typeof parts)[number]): boolean => parts.length === 0 || parts.includes(part);

/** Changes a basket while orders both arrive and complete, with either provider. Returns the latencies, with Infinity for a failure. */
async function chooseSeats(sale: Sale): Promise<readonly number[]> {
  const api = new BookingApi(sale.endpoints.bookingApiUrl, 1);
  const session = String((await api.createSession()).body['session']);
  const end = performance.now() + seconds * 1000;
  await pause(SLOW_MS);
  const latencies: number[] = [];
  do {
    const start = performance.now();
    const { status } = await api.putBasket(session, sale.eventId, [sale.spareSeatIds[latencies.length % 2] ?? '']);
    latencies.push(status === 200 ? performance.now() - start : Infinity);
    await pause(CHOICE_INTERVAL_MS);
  } while (performance.now() < end);
  await api.putBasket(session, sale.eventId, []);
  await api.close();
  return latencies;
}

async function measureTurn(sale: Sale, latencyMs: number) {
  await configureSimulator(sale.endpoints.paymentSimulatorUrl ?? '', { latencyMs });
  const cpuMs = (): number => cpuMsOf([sale.pids.get('payment-simulator') ?? Number.NaN]);
  const cpuBefore = cpuMs();
  const offered = sale.offer(rate, seconds);
  const choices = await chooseSeats(sale);
  const { counts, beganAt, endedAt, fromSchedule } = await offered;
  return {
    latencyMs,
    // The last responses come one latency after the last request.
    acceptedPerSecond: counts.acked / Math.max(seconds, (endedAt - beganAt - latencyMs) / 1000),
    orderP99Ms: fromSchedule.p99,
    choiceP50Ms: median(choices),
    choiceP95Ms: percentile(choices, 0.95) ?? Number.NaN,
    providerCpuMsPerOrder: (cpuMs() - cpuBefore) / counts.acked,
  };
}

async function measureLatency() {
  const seats = Math.ceil(1.2 * rate * seconds * TURNS.length);
  await using sale = await startSale({ seats, spareSeats: 2, paymentSimulator: {} });
  const turns = await Array.fromAsync(TURNS, (latencyMs) => measureTurn(sale, latencyMs));
  const measured = turns.slice(1);
  const ratioOf = (figure: 'acceptedPerSecond' | 'choiceP50Ms'): number => {
    const at = (ms: number) => median(measured.filter(({ latencyMs }) => latencyMs === ms).map((turn) => turn[figure]));
    return at(SLOW_MS) / at(0);
  };
  const ratios = { accepted: ratioOf('acceptedPerSecond'), choice: ratioOf('choiceP50Ms') };
  const header = [
    'provider ms',
    'accepted/s',
    'order p99 ms',
    'choice p50 ms',
    'choice p95 ms',
    'its CPU ms per order',
  ];
  const rows = measured.map((turn) =>
    Object.values(turn).map((value) => value.toFixed(value > 0 && value < 10 ? 1 : 0)),
  );
  const text = `${table([header, ...rows])}
  Of ${rate} orders per second, the slow provider accepts ${times(ratios.accepted)} as many. Limit: ${times(MIN_SHARE_OF_INSTANT)}.
  Choosing a seat takes ${times(ratios.choice)} as long.`;
  return { text, result: { rate, turns: measured, ratios } };
}

function startCrowdSale(options: Pick<SaleOptions, 'seats' | 'paymentSimulator'>): Promise<Sale> {
  return startSale({ ...options, settings: { profile: 'crowd' }, appEnvironment: { WAITING_ROOM: 'auto' } });
}

function offerCrowd(sale: Sale): ReturnType<Sale['offer']> {
  return sale.offer(Math.round(buyers / ARRIVAL_SECONDS), ARRIVAL_SECONDS);
}

async function measureLimit() {
  const paymentSimulator = { rateLimit: LIMIT.perSecond, latencyMs: 300 };
  await using sale = await startCrowdSale({ seats: LIMIT.seats, paymentSimulator });
  const offered = offerCrowd(sale);
  const stopped = offered.then(() => true);
  const samples = [];
  do {
    const { requests } = await readSimulator(sale.endpoints.paymentSimulatorUrl ?? '');
    samples.push({ at: performance.now(), ...requests });
  } while (!(await Promise.race([stopped, pause(500)])));
  const { counts, crowd } = await offered;
  const { served: total = 0, rateLimited = 0 } = samples.at(-1) ?? {};
  const steady = samples.filter(({ served }) => served >= total * STEADY.from && served <= total * STEADY.to);
  const first = steady[0];
  const last = steady.at(-1);
  const perSecond = first && last ? (1000 * (last.served - first.served)) / (last.at - first.at) : Number.NaN;
  const result = { buyers, orders: counts.acked, perSecond, rateLimited, errorPages: crowd?.errorPages };
  const text = `  ${buyers} buyers for ${LIMIT.seats} seats: ${result.orders} orders, and ${result.errorPages} buyers saw an error. Limit: 0.
  The provider served ${perSecond.toFixed(1)} of ${LIMIT.perSecond} requests per second, or ${percent(perSecond / LIMIT.perSecond)}. Limit: ${percent(LIMIT.minUsedShare)}.
  It responded to ${rateLimited} requests with 429.`;
  return { text, result };
}

async function measureQueue() {
  const { seats, latencyMs, maxOwnP99Ms } = QUEUE;
  await using sale = await startCrowdSale({ seats, paymentSimulator: { latencyMs } });
  const { counts, crowd, series, generatorDelayP99Ms } = await offerCrowd(sale);
  console.error(
    `accepted per second, and p99: ${series.map(({ acked, p99Ms }) => `${acked}/${p99Ms?.toFixed(0) ?? '-'}`).join(' ')}`,
  );
  const { queuedOrderP99Ms = Number.NaN, errorPages } = crowd ?? {};
  const result = { buyers, orders: counts.acked, queuedOrderP99Ms, errorPages, generatorDelayP99Ms };
  const text = `  ${buyers} buyers for ${seats} seats: ${result.orders} orders, and ${errorPages} buyers saw an error.
  Behind the queue, the p99 of an order was ${(queuedOrderP99Ms - latencyMs).toFixed(0)} ms plus the provider's ${latencyMs} ms. Limit: ${maxOwnP99Ms} ms.
  That includes the delay of the generator, whose p99 was ${generatorDelayP99Ms.toFixed(0)} ms.`;
  return { text, result };
}

const latency = isSelected('latency') ? await measureLatency() : null;
const limit = isSelected('limit') ? await measureLimit() : null;
const queue = isSelected('queue') ? await measureQueue() : null;
printReport([latency, limit, queue].flatMap((part) => part?.text ?? []).join('\n\n'), {
  benchmark: 'provider',
  latency: latency?.result,
  limit: limit?.result,
  queue: queue?.result,
});
