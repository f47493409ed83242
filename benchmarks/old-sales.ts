/**
 * What the orders of past events cost a shop, beside a shop without any:
 *
 *     npm run bench -- old-sales [--orders 1000000] [--rounds 3]
 *
 * Both shops run side by side, with the seat projector and the console, and take turns. CPU time is that of all their
 * processes, including PostgreSQL. Requires Linux.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { auditShop } from '@seatlog/audit';
import { CpuMeter } from '@seatlog/load-tests/engine/machine/process-cpu';
import { parseInteger } from '@seatlog/runtime';
import { residentBytes } from './footprint/resident-memory.ts';
import { median, printReport, table, thousands, times } from './report.ts';
import { measureTurn } from './sale/cost-per-order.ts';
import { storeOldOrders } from './sale/old-orders.ts';
import { type Sale, startSale } from './sale/sale.ts';

const RATE = 300;
const SECONDS = 4;
/** Services go on working in the background when they are ready. */
const AFTER_START_MS = 2000;
const VIEWS = 5;

const { values } = parseArgs({
  options: { orders: { type: 'string', default: '1000000' }, rounds: { type: 'string', default: '3' } },
});
const orders = parseInteger(values.orders, { min: 1, max: 10_000_000 });
const rounds = parseInteger(values.rounds, { min: 1, max: 20 });

/** Includes this process, which runs the audit. */
async function cpuMsOf(sale: Sale, work: () => Promise<unknown>): Promise<number> {
  const meter = new CpuMeter(() => sale.pids);
  const own = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(own);
  return meter
    .sample()
    .values()
    .reduce((sum, ms) => sum + ms, (user + system) / 1000);
}

/** The sale of the event, its audit, the latest orders of all events, and one order. */
async function viewBackOffice({ endpoints, eventId }: Sale): Promise<void> {
  const read = async (route: string): Promise<unknown> => {
    const headers = { authorization: `Bearer ${endpoints.operatorSecret}` };
    const response = await fetch(`${endpoints.apps['console']}/api/${route}`, { headers });
    if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
    return response.json();
  };
  for (let view = 0; view < VIEWS; view += 1) {
    const latest = (await read('orders')) as { readonly orders: readonly { readonly orderId: string }[] };
    for (const route of [`sale/${eventId}`, `audit/${eventId}`, `orders/${latest.orders[0]?.orderId}`])
      await read(route);
  }
}

async function measureSelling(sale: Sale): Promise<Readonly<Record<string, number>>> {
  return {
    'an order, CPU µs': (await measureTurn(sale, RATE, SECONDS)).totalMicros,
    'the back office, CPU ms': await cpuMsOf(sale, () => viewBackOffice(sale)),
    'the audit of the event, CPU ms': await cpuMsOf(sale, () => auditShop(sale.endpoints, { eventId: sale.eventId })),
  };
}

async function measureStart(sale: Sale): Promise<Readonly<Record<string, number>>> {
  const services = Object.keys(sale.endpoints.apps);
  const cpuMs = await cpuMsOf(sale, () => sale.restart(services).then(() => pause(AFTER_START_MS)));
  const mebibytes = services.map(
    (name) => [`memory of ${name}, MiB`, residentBytes(sale.pids.get(name) ?? 0) / 2 ** 20] as const,
  );
  return { 'the start of all services, CPU ms': cpuMs, ...Object.fromEntries(mebibytes) };
}

const options = { seats: (rounds + 1) * RATE * SECONDS, seatMap: true, console: {} };
await using empty = await startSale(options);
await using old = await startSale(options);
await storeOldOrders(old.endpoints.databaseUrl, orders);
const rows = [];
for (const measure of [measureSelling, measureStart]) {
  const pairs: Readonly<Record<string, number>>[][] = [];
  for (let round = measure === measureSelling ? -1 : 0; round < rounds; round += 1) {
    const pair =
      round % 2 === 0
        ? [await measure(empty), await measure(old)]
        : [await measure(old), await measure(empty)].reverse();
    if (round >= 0) pairs.push(pair);
  }
  for (const name of Object.keys(pairs[0]?.[0] ?? {})) {
    const figures = pairs.map(([none, many]) => [none?.[name] ?? 0, many?.[name] ?? 0] as const);
    const none = median(figures.map(([first]) => first));
    const many = median(figures.map(([, second]) => second));
    rows.push({ name, without: none, with: many, ratio: many / none });
  }
}
printReport(
  table([
    ['orders of past events', '0', thousands(orders), 'ratio'],
    ...rows.map((row) => [row.name, thousands(row.without), thousands(row.with), times(row.ratio)]),
  ]),
  { benchmark: 'old-sales', orders, rounds, rows },
);
