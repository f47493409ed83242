/**
 * How fast the worker drains a backlog.
 *
 * 1. With a database that needs 20 ms, 100 ms and 2 s per reservation, in turn, beside the rate that this delay allows.
 *    Each backlog is worth `--seconds`, and 0 skips this part. An audit follows.
 * 2. With a fast database, in turns with the workers of other checkouts. The other services are paused.
 * 3. The replay of the last round of the second part, and of all its rounds, after the database was restored. With
 *    `--rounds 9`, these are 10,000 and 100,000 orders.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { audit, collectFacts, waitUntilIdle } from '@seatlog/audit';
import { reservationCreatedEvents, reservationEvents } from '@seatlog/booking';
import { openDatabase } from '@seatlog/booking-database';
import { backUp, slowDown } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { CpuMeter, procNumber, sum } from '@seatlog/load-tests/instruments';
import { startApp, until } from '@seatlog/local-stack';
import { withThisOne } from './runner/parameters.ts';
import { percent, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { medianRatio, medians, repeat, takeTurns } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';
import { type Sale, startSale } from './sale/sale.ts';

const MS_PER_ROW = [20, 100, 2000];
const WARM_UP_ORDERS = 500;
const WORKER = 'reservation-worker';

const { checkouts, seconds, records, rounds } = readArguments('backlog');

function signal(sale: Sale, name: string, which: NodeJS.Signals): void {
  const pid = sale.pids.get(name);
  if (pid !== undefined) process.kill(pid, which);
}

/** Returns the rate of the worker until the database has `target` rows, and its CPU time with that of PostgreSQL. */
async function measureUntil(sale: Sale, workerPid: number, before: number, target: number) {
  const meter = new CpuMeter(
    () => new Map([...[...sale.pids].filter(([name]) => name === 'postgres'), [WORKER, workerPid]]),
  );
  const startedAt = performance.now();
  process.kill(workerPid, 'SIGCONT');
  await until('all rows', async () => (await sale.count('reservations')) >= target, {
    intervalMs: 50,
    timeoutMs: 600_000,
  });
  const cpuMs = sum([...meter.sample().values()]);
  const count = target - before;
  return { perSecond: (1000 * count) / (performance.now() - startedAt), micros: (1000 * cpuMs) / count };
}

/** Pauses the worker while `fill` creates a backlog. */
async function drain(sale: Sale, fill: () => Promise<number>): Promise<{ perSecond: number; micros: number }> {
  const before = await sale.count('reservations');
  signal(sale, WORKER, 'SIGSTOP');
  return measureUntil(sale, sale.pids.get(WORKER) ?? NaN, before, before + (await fill()));
}

async function measureSlow(sale: Sale): Promise<{ msPerRow: number; share: number }[]> {
  const order = async (count: number): Promise<number> => (await sale.offer(Math.ceil(count / 2), 2)).counts.acked;
  await using database = openDatabase({ url: sale.endpoints.databaseUrl, applicationName: 'benchmark' });
  await drain(sale, () => order(WARM_UP_ORDERS));
  const results = [];
  for (const msPerRow of MS_PER_ROW) {
    const speedUp = await slowDown(database, ['reservations'], msPerRow);
    const { perSecond } = await drain(sale, () => order((1000 * seconds) / msPerRow));
    await speedUp();
    results.push({ msPerRow, share: (perSecond * msPerRow) / 1000 });
  }
  return results;
}

/** Writes orders to the log directly, because the booking API is slower than the worker. */
async function publish({ endpoints, eventId }: Sale, seatIds: readonly string[]): Promise<number> {
  await using client = createClient({ brokers: endpoints.brokers });
  const orders = seatIds.flatMap((seatId) => {
    const seats = [{ seatId, epoch: 1, amount: 4500 }];
    const order = { orderId: randomUUID(), eventId, userId: 'buyer', currency: 'EUR', seats };
    return reservationCreatedEvents(order, { paymentReference: order.orderId, lockedUntil: 1, occurredAt: Date.now() });
  });
  await client.producer().sendAll(
    reservationEvents,
    orders.map((value) => ({ key: value.seatId, value })),
  );
  return orders.length;
}

async function replay(sale: Sale, restore: () => Promise<void>) {
  const { databaseUrl: DATABASE_URL, redisUrl: REDIS_URL, brokers: BROKERS } = sale.endpoints;
  await using cleanUp = new AsyncDisposableStack();
  const dataDirectory = cleanUp.use(temporaryFolder('replay')).path;
  const environment = { DATABASE_URL, REDIS_URL, BROKERS, GROUP_INSTANCE_ID: WORKER };
  const worker = cleanUp.use(await startApp({ app: WORKER, dataDirectory, environment }));
  const { pid, logFile } = worker.process;
  const target = await sale.count('reservations');
  await restore();
  const restored = await sale.count('reservations');
  // The worker notices the restore within two seconds, which is not a part of its rate.
  await until('the replay', async () => (await sale.count('reservations')) > restored, { intervalMs: 20 });
  const first = await sale.count('reservations');
  const speed = await measureUntil(sale, pid, first, target);
  const workerMiB = (procNumber(`${pid}/status`, /VmHWM:\s+(\d+)/) ?? Number.NaN) / 1024;
  const progressLines = readFileSync(logFile, 'utf8').split('replaying').length - 1;
  return { records: target - restored, ...speed, workerMiB, progressLines };
}

await using resources = new AsyncDisposableStack();
const sizes = { seats: 2 * WARM_UP_ORDERS + 100 * seconds, spareSeats: (rounds + 1) * records };
const subjects = await Array.fromAsync(withThisOne(checkouts), async ({ name, checkout }) => ({
  name,
  sale: resources.use(await startSale({ checkout, ...sizes })),
}));
const [own] = subjects;
if (own === undefined) throw new Error('no shop was started');

const slow = seconds === 0 ? [] : await measureSlow(own.sale);
await waitUntilIdle(own.sale.endpoints);
const { violations } = audit(await collectFacts(own.sale.endpoints, null));
const shares = slow.map(({ msPerRow, share }) => [String(msPerRow), percent(share)]);
console.log(
  `${table([['ms per row', 'share of the possible rate'], ...shares])}\n  ${violations.length} violations in the audit.\n`,
);

for (const { sale } of subjects) {
  for (const name of ['booking-api', 'outbox-relay', 'fulfilment']) {
    signal(sale, name, 'SIGSTOP');
    resources.defer(() => signal(sale, name, 'SIGCONT'));
  }
}
const restoreAll = await backUp(own.sale.endpoints.databaseUrl);
let restoreLast = restoreAll;
const drained = await repeat(rounds + 1, async (round) => {
  if (round === rounds) restoreLast = await backUp(own.sale.endpoints.databaseUrl);
  return takeTurns(subjects, round, ({ sale }) =>
    drain(sale, () => publish(sale, sale.spareSeatIds.slice(round * records, (round + 1) * records))),
  );
});
// The first round warms up.
const turnsOf = (index: number) => drained.slice(rounds === 0 ? 0 : 1).flatMap((round) => round[index] ?? []);
const ownTurns = turnsOf(0);
const fast = subjects.map(({ name }, index) => ({
  name,
  ...medians(turnsOf(index)),
  ratio: medianRatio(ownTurns, turnsOf(index), ({ perSecond }) => perSecond),
}));

// The worker replays last, so it waits for the consumers of this service.
signal(own.sale, 'fulfilment', 'SIGCONT');
// Each replay gets a new process, so that its memory is not that of an earlier one.
signal(own.sale, WORKER, 'SIGTERM');
const replays = [await replay(own.sale, restoreLast), await replay(own.sale, restoreAll)];
const usual = ownTurns.length / sum(ownTurns.map(({ perSecond }) => 1 / perSecond));

printReport(
  `${table([
    ['fast database', 'records/s', 'CPU µs per record', 'rate of this one, relative to it'],
    ...fast.map(({ name, perSecond, micros, ratio }) => [name, thousands(perSecond), micros.toFixed(0), times(ratio)]),
  ])}

${table([
  ['replayed orders', 'records/s', 'relative to the backlog', 'CPU µs per record', 'peak MiB', 'lines of progress'],
  ...replays.map(({ records: count, perSecond, micros, workerMiB, progressLines }) => [
    thousands(count),
    thousands(perSecond),
    times(perSecond / usual),
    micros.toFixed(0),
    workerMiB.toFixed(0),
    String(progressLines),
  ]),
])}`,
  { benchmark: 'backlog', slow, violations: violations.length, fast, replay: replays[1], shortReplay: replays[0] },
);
process.exitCode = violations.length === 0 ? 0 : 1;
