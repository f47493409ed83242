/**
 * Offers 2 and 10 times the orders that a booking API can handle.
 *
 * The API is limited to a share of one CPU, so that it is the bottleneck, and the generator can exceed it tenfold.
 * Orders that find no free connection within a second are not sent, as behind a proxy with a limit of connections.
 *
 * `--crowd` sends a crowd for each of `--rates` to the whole shop instead, without a limit. Each buyer has a connection of
 * their own, sends one order, and waits for up to ten seconds. With `--retries`, they retry for a minute instead, as those
 * of `seatlog load --crowd` do.
 *
 * With a FOLDER, the shop is that of another checkout. The generator is always that of this one.
 */
import { cpuMsOf } from './runner/process-cpu.ts';
import { percent, printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { limitCpu } from './sale/cpu-limit.ts';
import { crowdRows, measureCrowds } from './sale/crowds.ts';
import { findPeak, STEP } from './sale/find-peak.ts';
import { startSale } from './sale/sale.ts';

const FACTORS = [2, 10];
const MIN_SHARE_OF_PEAK = 0.8;
/** V8 optimizes for about this many orders, and its threads would take up to half of the API's share. */
const WARM_UP = { rate: 1000, seconds: 4, orders: 25_000, maxSteps: 12 };
const RECOVERY_SECONDS = 5;
/** The rate of normal operation, as a share of the peak. */
const CALM_SHARE = 0.4;

const { checkout, crowd, retries, rates, cpu: share, seconds, connections } = readArguments('overload');

if (crowd || retries) {
  const shop = await measureCrowds(rates, seconds, retries, checkout);
  printReport(table(crowdRows(shop)), { benchmark: 'overload', shop });
  process.exit();
}

await using sale = await startSale({
  checkout,
  settings: { connections },
  seats: Math.ceil(WARM_UP.rate * WARM_UP.seconds * WARM_UP.maxSteps + 30_000 * share * seconds),
});
const api = sale.pids.get('booking-api') ?? Number.NaN;

async function measure(name: string, rate: number, duration: number) {
  const cpuBefore = cpuMsOf([api]);
  const { counts, beganAt, sellingMs, fromSchedule, series } = await sale.offer(Math.round(rate), duration);
  const acceptedPerSecond = (1000 * counts.acked) / sellingMs;
  const cpuMs = cpuMsOf([api]) - cpuBefore;
  const step = { name, beganAt, rate, acceptedPerSecond, p99Ms: fromSchedule.p99, cpuMs, counts, series };
  console.error(`${name}: accepted per second ${series.map(({ acked }) => acked).join(' ')}`);
  return step;
}

let warmUp = await measure('warm-up', WARM_UP.rate, WARM_UP.seconds);
for (let step = 1, orders = warmUp.counts.acked; step < WARM_UP.maxSteps && orders < WARM_UP.orders; step += 1) {
  warmUp = await measure('warm-up', WARM_UP.rate, WARM_UP.seconds);
  orders += warmUp.counts.acked;
}
using _limit = limitCpu(api, share);
const steps: Awaited<ReturnType<typeof measure>>[] = [];
const peak = await findPeak((1000 * share * warmUp.counts.acked) / warmUp.cpuMs / STEP.growth, async (rate) => {
  const step = await measure('rising', rate, STEP.seconds);
  steps.push(step);
  return step.acceptedPerSecond;
});
steps.push(await measure('calm', peak * CALM_SHARE, STEP.seconds));
for (const factor of FACTORS) {
  const overload = await measure(`${factor} times the peak`, peak * factor, seconds);
  steps.push(overload);
  // A step ends with its last response, which uses up a part of the time to recover.
  const secondsSince = (): number => (Date.now() - overload.beganAt) / 1000 - seconds;
  const recover = (duration: number) => measure(`${secondsSince().toFixed(1)} s later`, peak * CALM_SHARE, duration);
  steps.push(await recover(Math.max(1, Math.floor(RECOVERY_SECONDS - secondsSince()))));
  steps.push(await recover(STEP.seconds));
}

const rows = steps.map(({ name, rate, acceptedPerSecond, p99Ms, cpuMs, counts }) => [
  name,
  ...[rate, acceptedPerSecond].map((value) => value.toFixed(0)),
  percent(acceptedPerSecond / peak),
  ...[p99Ms, cpuMs].map((value) => value.toFixed(0)),
  Object.entries({ ...counts.refused, unknown: counts.undecided, 'not sent': counts.dropped })
    .flatMap(([reason, count]) => (count > 0 ? `${count} ${reason}` : []))
    .join(', '),
]);
printReport(
  `${table([['', 'offered/s', 'accepted/s', 'of the peak', 'p99 ms', 'CPU ms', 'failed'], ...rows])}
  The API had ${percent(share)} of a CPU. Limit under overload: ${percent(MIN_SHARE_OF_PEAK)} of the peak.`,
  { benchmark: 'overload', share, peak, steps },
);
