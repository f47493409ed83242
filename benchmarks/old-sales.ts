/**
 * What a season of events and the orders of past ones cost a shop, beside a new shop with one event.
 *
 * Each event of the season has 2,000 seats, of which `--sold` are sold. Building the database takes minutes, so `--keep`
 * leaves it in a folder for the next run.
 *
 * Both shops run side by side, with the seat projector and the console, and take turns. CPU time is that of all their
 * processes, including PostgreSQL. Requires Linux.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { auditShop } from '@seatlog/audit';
import { orderNumberOf } from '@seatlog/booking';
import { CpuMeter, sum } from '@seatlog/load-tests/instruments';
import { until } from '@seatlog/local-stack';
import { ownCpuMs } from './runner/process-cpu.ts';
import { median, MIB, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { residentBytes } from './runner/resident-memory.ts';
import { inTurns, medians, repeat } from './runner/rounds.ts';
import { measureTurn } from './sale/cost-per-order.ts';
import { startShopWith } from './sale/old-shop.ts';
import type { Sale } from './sale/sale.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const RATE = 300;
const SECONDS = 4;
/** Services go on working in the background when they are ready. A start ends with a second of less CPU time than this. */
const QUIET_CPU_MS = 200;
const VIEWS = 5;
const SEARCHES = 21;
/** Loops slow down after some seconds without work. */
const UNTIL_QUIET_MS = 15_000;
const IDLE_SECONDS = 10;

type Figures = Readonly<Record<string, number>>;

const { orders, events, sold, rounds, keep } = readArguments('old-sales');

/** Includes this process, which runs the audit. */
async function shopCpuMsOf(sale: Sale, work: () => Promise<unknown>): Promise<number> {
  const meter = new CpuMeter(() => sale.pids);
  const ownBefore = ownCpuMs();
  await work();
  return sum([ownCpuMs() - ownBefore, ...meter.sample().values()]);
}

function untilQuiet(sale: Sale): Promise<unknown> {
  const isQuiet = async (): Promise<boolean> => (await shopCpuMsOf(sale, () => pause(1000))) < QUIET_CPU_MS;
  return until('the shop is quiet', isQuiet, { timeoutMs: 600_000 });
}

async function msOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function askConsole({ endpoints }: Sale, route: string, body?: object): Promise<unknown> {
  const headers = { authorization: `Bearer ${endpoints.operatorSecret}`, 'content-type': 'application/json' };
  const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(`${endpoints.apps['console']}/api/${route}`, { headers, ...request });
  if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
  return response.json();
}

/** Returns the id of the latest matching order of all events. */
async function findOrder(sale: Sale, text = ''): Promise<string> {
  const found = (await askConsole(sale, `orders?search=${text}`)) as {
    readonly orders: readonly { readonly orderId: string }[];
  };
  if (found.orders[0] === undefined) throw new Error(`No order matches "${text}"`);
  return found.orders[0].orderId;
}

/** The sale of the event, its audit, the latest orders of all events, and one order. */
async function viewBackOffice(sale: Sale): Promise<void> {
  for (let view = 0; view < VIEWS; view += 1) {
    for (const route of [`sale/${sale.eventId}`, `audit/${sale.eventId}`, `orders/${await findOrder(sale)}`])
      await askConsole(sale, route);
  }
}

async function measureSearches(sale: Sale): Promise<Figures> {
  const orderId = await findOrder(sale);
  const name = `mira${orderNumberOf(orderId)}`;
  await askConsole(sale, `orders/${orderId}/mails`, { email: `${name}@example.org` });
  const microsOf = async (text: string): Promise<number> =>
    1000 * median(await repeat(SEARCHES, () => msOf(() => findOrder(sale, text))));
  return {
    'a search by address, µs': await microsOf(`${name}@example.org`),
    'a search by order number, µs': await microsOf(orderNumberOf(orderId)),
    'a search by a rare word, ms': await msOf(() => findOrder(sale, name)),
  };
}

/** The shops are measured at the same time and for all rounds at once, because some loops run only twice a minute. */
async function measureIdle(sale: Sale): Promise<Figures> {
  await pause(UNTIL_QUIET_MS);
  const minutes = (rounds * IDLE_SECONDS) / 60;
  return { 'idle, CPU ms per minute': (await shopCpuMsOf(sale, () => pause(60_000 * minutes))) / minutes };
}

async function measureSelling(sale: Sale): Promise<Figures> {
  return {
    'an order, CPU µs': (await measureTurn(sale, RATE, SECONDS)).totalMicros,
    'the back office, CPU ms': await shopCpuMsOf(sale, () => viewBackOffice(sale)),
    'the audit of the event, CPU ms': await shopCpuMsOf(sale, () =>
      auditShop(sale.endpoints, { eventId: sale.eventId }),
    ),
  };
}

async function measureStart(sale: Sale): Promise<Figures> {
  const services = Object.keys(sale.endpoints.apps);
  let readyMs = 0;
  const cpuMs = await shopCpuMsOf(sale, async () => {
    readyMs = await msOf(() => sale.restart(services));
    await untilQuiet(sale);
  });
  const mebibytes = services.map(
    (name) => [`memory of ${name}, MiB`, residentBytes(sale.pids.get(name) ?? 0) / MIB] as const,
  );
  return {
    'until all services are ready, ms': readyMs,
    'the start of all services, CPU ms': cpuMs,
    ...Object.fromEntries(mebibytes),
  };
}

const options = { seats: (rounds + 1) * RATE * SECONDS, seatMap: true, console: {} };
using temporary = temporaryFolder('old-sales');
const folder = keep ?? temporary.path;
// The event of the benchmark is one of the season.
await using old = await startShopWith({ events: events - 1, sold, orders }, folder, options);
await using empty = await startShopWith({ events: 0, sold: 0, orders: 0 }, folder, options);

async function inBothShops(measure: (sale: Sale) => Promise<Figures>): Promise<Figures[]> {
  return (await inTurns([empty, old], rounds, measure)).map(({ turns }) => medians(turns));
}

await untilQuiet(old);
// The first sale only warms the shops up.
for (const sale of [old, empty]) await measureSelling(sale);
const measurements = [
  await inBothShops(measureSelling),
  await inBothShops(measureSearches),
  await Promise.all([empty, old].map(measureIdle)),
  await inBothShops(measureStart),
];
const rows = measurements.flatMap(([inEmpty = {}, inOld = {}]) =>
  Object.entries(inEmpty).map(([name, none]) => {
    const many = inOld[name] ?? 0;
    return { name, without: none, with: many, ratio: many / none };
  }),
);
printReport(
  table([
    ['orders of past events', '0', thousands(orders), 'ratio'],
    ['events on sale', '1', thousands(events), ''],
    ...rows.map((row) => [row.name, thousands(row.without), thousands(row.with), times(row.ratio)]),
  ]),
  { benchmark: 'old-sales', orders, events, sold, rounds, rows },
);
