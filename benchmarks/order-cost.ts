/**
 * CPU time of the whole system per confirmed order, beside that of other checkouts:
 *
 *     npm run bench -- order-cost [other checkouts] [--rate 400] [--seconds 3] [--rounds 3] [--profile FOLDER]
 *
 * The shops run side by side, with three brokers, acks=all and the instant provider inside their processes, and get the
 * same orders in turns. A turn ends when its orders are confirmed and captured. The generator is not counted.
 * `--profile` has the services of all shops write CPU profiles.
 */
import path from 'node:path';
import { parseArgs } from 'node:util';
import { CpuMeter } from '@seatlog/load-tests/engine/machine/process-cpu';
import { query, until } from '@seatlog/local-stack';
import { parseInteger } from '@seatlog/runtime';
import { median, printReport, table, times } from './report.ts';
import { type Sale, startSale } from './sale/sale.ts';

const WARM_UP_ROUNDS = 2;
const MAX_RATIO = 1;

const { values, positionals } = parseArgs({
  options: {
    rate: { type: 'string', default: '400' },
    seconds: { type: 'string', default: '3' },
    profile: { type: 'string' },
    rounds: { type: 'string', default: '3' },
  },
  allowPositionals: true,
});
const rate = parseInteger(values.rate, { min: 1, max: 10_000 });
const seconds = parseInteger(values.seconds, { min: 1, max: 60 });
const rounds = parseInteger(values.rounds, { min: 1, max: 100 });

async function count({ endpoints }: Sale, rows: string): Promise<number> {
  const result = await query(endpoints.databaseUrl, `SELECT count(*) FROM ${rows}`);
  return Number(result.rows[0]?.['count']);
}

/** Returns the microseconds per order of each process. */
async function measure(sale: Sale): Promise<ReadonlyMap<string, number>> {
  const confirmed = () => count(sale, "reservations WHERE status = 'CONFIRMED'");
  const captures = (await count(sale, "pg_tables WHERE tablename = 'payments'")) > 0;
  const before = await confirmed();
  const meter = new CpuMeter(() => sale.pids);
  const { acked } = (await sale.offer(rate, seconds)).counts;
  const isDone = async (): Promise<boolean> =>
    (await count(sale, captures ? "payments WHERE status = 'CAPTURED'" : "reservations WHERE status = 'CONFIRMED'")) >=
    before + acked;
  await until('the orders are settled', isDone, { intervalMs: 200 });
  return new Map([...meter.sample()].map(([name, ms]) => [name, (1000 * ms) / acked]));
}

const profiles = values.profile && path.resolve(process.env['INIT_CWD'] ?? '.', values.profile);
const appEnvironment = profiles ? { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir="${profiles}"` } : {};
await using resources = new AsyncDisposableStack();
const subjects = [];
for (const other of [undefined, ...positionals]) {
  const checkout = other && path.resolve(process.env['INIT_CWD'] ?? '.', other);
  const sale = resources.use(
    await startSale({ checkout, appEnvironment, seats: (WARM_UP_ROUNDS + rounds) * rate * seconds }),
  );
  subjects.push({
    name: other === undefined ? 'this one' : path.basename(other),
    sale,
    costs: [] as ReadonlyMap<string, number>[],
  });
}
for (let round = -WARM_UP_ROUNDS; round < rounds; round += 1) {
  for (const { sale, costs } of round % 2 === 0 ? subjects : subjects.toReversed()) {
    const cost = await measure(sale);
    if (round >= 0) costs.push(cost);
  }
}

const totalOf = (cost: ReadonlyMap<string, number> | undefined): number =>
  [...(cost?.values() ?? [])].reduce((sum, micros) => sum + micros, 0);
const own = subjects[0]?.costs ?? [];
const names = [...new Set(subjects.flatMap(({ sale }) => [...sale.pids.keys()]))].sort();
const results = subjects.map(({ name, costs }) => ({
  name,
  micros: Object.fromEntries(names.map((each) => [each, median(costs.map((cost) => cost.get(each) ?? 0))])),
  total: median(costs.map(totalOf)),
  ratio: median(costs.map((cost, round) => totalOf(own[round]) / totalOf(cost))),
}));
printReport(
  `${table([
    [`CPU µs per order at ${rate}/s`, ...results.map(({ name }) => name)],
    ...names.map((name) => [name, ...results.map(({ micros }) => (micros[name] ?? 0).toFixed(0))]),
    ['total', ...results.map(({ total }) => total.toFixed(0))],
    ['this one, relative to it', ...results.map(({ ratio }) => times(ratio))],
  ])}
  Medians of ${rounds} rounds. Limit against release 52e982ef: ${times(MAX_RATIO)}.`,
  { benchmark: 'order-cost', rate, seconds, rounds, results },
);
