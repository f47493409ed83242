/**
 * CPU time of the whole system per confirmed order, beside that of other checkouts.
 *
 * The shops run side by side, with three brokers, acks=all and the instant provider inside their processes, and get the
 * same orders in turns. A turn ends when its orders are confirmed and captured. The generator is not counted.
 * With a rate that the machine cannot sustain, the accepted orders per second are the ceiling.
 * `--profile` has the services of all shops write CPU profiles.
 */
import { withThisOne } from './runner/parameters.ts';
import { median, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { inTurns, medianRatio } from './runner/rounds.ts';
import { measureTurn } from './sale/cost-per-order.ts';
import { startSale } from './sale/sale.ts';
import { readWorkCounts } from './sale/work-counts.ts';

const WARM_UP_ROUNDS = 2;

const { checkouts, rate, seconds, rounds, profile: profiles } = readArguments('order-cost');

const appEnvironment = profiles ? { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir="${profiles}"` } : {};
await using resources = new AsyncDisposableStack();
const seats = (WARM_UP_ROUNDS + rounds) * rate * seconds;
const shops = await Array.fromAsync(withThisOne(checkouts), async ({ name, checkout }) => ({
  name,
  sale: resources.use(await startSale({ checkout, appEnvironment, seats })),
}));
const sell = (count: number) => inTurns(shops, count, ({ sale }) => measureTurn(sale, rate, seconds));
await sell(WARM_UP_ROUNDS);
const countsBefore = await Promise.all(shops.map(({ sale }) => readWorkCounts(sale)));
const subjects = await sell(rounds);
const countsAfter = await Promise.all(shops.map(({ sale }) => readWorkCounts(sale)));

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
    ratio: medianRatio(own, turns, ({ totalMicros }) => totalMicros),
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
