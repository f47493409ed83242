/**
 * CPU time of the whole system per confirmed order, beside that of other checkouts:
 *
 *     npm run bench -- order-cost [other checkouts] [--rate 400] [--seconds 3] [--rounds 3] [--profile FOLDER]
 *
 * The shops run side by side, with three brokers, acks=all and the instant provider inside their processes, and get the
 * same orders in turns. A turn ends when its orders are confirmed and captured. The generator is not counted.
 * With a rate that the machine cannot sustain, the accepted orders per second are the ceiling.
 * `--profile` has the services of all shops write CPU profiles.
 */
import path from 'node:path';
import { parseArgs } from 'node:util';
import { parseInteger } from '@seatlog/runtime';
import { median, printReport, table, thousands, times } from './runner/report.ts';
import { measureTurn, type Turn } from './sale/cost-per-order.ts';
import { startSale } from './sale/sale.ts';
import { readWorkCounts } from './sale/work-counts.ts';

const WARM_UP_ROUNDS = 2;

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

const profiles = values.profile && path.resolve(process.env['INIT_CWD'] ?? '.', values.profile);
const appEnvironment = profiles ? { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir="${profiles}"` } : {};
await using resources = new AsyncDisposableStack();
const subjects = [];
for (const other of [undefined, ...positionals]) {
  const checkout = other && path.resolve(process.env['INIT_CWD'] ?? '.', other);
  const sale = resources.use(
    await startSale({ checkout, appEnvironment, seats: (WARM_UP_ROUNDS + rounds) * rate * seconds }),
  );
  subjects.push({ name: other === undefined ? 'this one' : path.basename(other), sale, turns: [] as Turn[] });
}
let countsBefore: Readonly<Record<string, number>>[] = [];
for (let round = -WARM_UP_ROUNDS; round < rounds; round += 1) {
  if (round === 0) countsBefore = await Promise.all(subjects.map(({ sale }) => readWorkCounts(sale)));
  for (const { sale, turns } of round % 2 === 0 ? subjects : subjects.toReversed()) {
    const turn = await measureTurn(sale, rate, seconds);
    if (round >= 0) turns.push(turn);
  }
}
const countsAfter = await Promise.all(subjects.map(({ sale }) => readWorkCounts(sale)));

const own = subjects[0]?.turns ?? [];
const names = [...new Set(subjects.flatMap(({ sale }) => [...sale.pids.keys()]))].sort();
const results = subjects.map(({ name, turns }, index) => {
  const orders = turns.reduce((sum, { accepted }) => sum + accepted, 0);
  const counts = Object.entries(countsAfter[index] ?? {}).map(
    ([what, count]) => [what, (count - (countsBefore[index]?.[what] ?? 0)) / orders] as const,
  );
  return {
    name,
    micros: Object.fromEntries(names.map((each) => [each, median(turns.map(({ micros }) => micros.get(each) ?? 0))])),
    total: median(turns.map(({ totalMicros }) => totalMicros)),
    ratio: median(turns.map(({ totalMicros }, round) => (own[round]?.totalMicros ?? Number.NaN) / totalMicros)),
    acceptedPerSecond: median(turns.map(({ acceptedPerSecond }) => acceptedPerSecond)),
    p50Ms: median(turns.map(({ p50Ms }) => p50Ms)),
    p99Ms: median(turns.map(({ p99Ms }) => p99Ms)),
    counts: Object.fromEntries(counts),
  };
});
printReport(
  table([
    [`per order at ${rate}/s, ${rounds} rounds`, ...results.map(({ name }) => name)],
    ...names.map((name) => [`CPU µs: ${name}`, ...results.map(({ micros }) => thousands(micros[name] ?? 0))]),
    ['CPU µs: total', ...results.map(({ total }) => thousands(total))],
    ...(results.length > 1 ? [['this one, relative to it', ...results.map(({ ratio }) => times(ratio))]] : []),
    ['accepted per second', ...results.map(({ acceptedPerSecond }) => thousands(acceptedPerSecond))],
    ['response in ms, p50 / p99', ...results.map(({ p50Ms, p99Ms }) => `${thousands(p50Ms)} / ${thousands(p99Ms)}`)],
    ...Object.keys(countsAfter[0] ?? {}).map((what) => [
      what,
      ...results.map(({ counts }) => (counts[what] ?? 0).toFixed(1)),
    ]),
  ]),
  { benchmark: 'order-cost', rate, seconds, rounds, results },
);
