/**
 * Sells at a constant rate through the simulated provider with 800 ms per call, then audits the money and reports how the
 * memory of each process has grown.
 *
 * Use half the rate that `seatlog load --find-limit` finds, and 1h before a release. Requires Linux.
 */
import { auditShop, waitUntilIdle } from '@seatlog/audit';
import { procNumber } from '@seatlog/load-tests/instruments';
import { configureSimulator } from '@seatlog/payments';
import { MIB, printReport, table, thousands } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { repeat } from './runner/rounds.ts';
import { startSale } from './sale/sale.ts';

const PROVIDER_MS = 800;
const STEP_SECONDS = 10;
/** A step that does not fit into an event leaves its last seats unsold. */
const SPARE_SEATS = 1.25;

const { duration: durationMs, rate } = readArguments('soak');
const steps = Math.ceil(durationMs / 1000 / STEP_SECONDS);

const seats = Math.ceil(rate * steps * STEP_SECONDS * SPARE_SEATS);
await using sale = await startSale({ seats, paymentSimulator: { latencyMs: PROVIDER_MS } });
/** Without mapped files, which the kernel can drop. */
const memoryMiB = (pid: number): number => (procNumber(`${pid}/status`, /^RssAnon:\s+(\d+)/m) ?? Number.NaN) / 1024;
let accepted = 0;
const samples = await repeat(steps, async (step) => {
  const { counts, fromSchedule } = await sale.offer(rate, STEP_SECONDS);
  accepted += counts.acked;
  const seconds = (step + 1) * STEP_SECONDS;
  console.error(`${seconds} s: ${counts.acked} of ${counts.offered} accepted, p99 ${fromSchedule.p99.toFixed(0)} ms`);
  return new Map([...sale.pids].map(([name, pid]) => [name, memoryMiB(pid)]));
});
const isIdle = await waitUntilIdle(sale.endpoints);
// The audit lists 100 payments per request.
await configureSimulator(sale.endpoints.paymentSimulatorUrl ?? '', { latencyMs: 0 });
const { violations } = await auditShop(sale.endpoints);

/** The lowest sample of a quarter of the run, which is the closest to a garbage collection. The first one warms up. */
const quarter = (name: string, index: number): number =>
  Math.min(
    ...samples
      .slice(Math.floor((index * steps) / 4), Math.floor(((index + 1) * steps) / 4))
      .map((sample) => sample.get(name) ?? Number.NaN),
  );
const processes = [...sale.pids.keys()].sort().map((name) => {
  const mebibytes = [1, 2, 3].map((index) => quarter(name, index));
  return { name, mebibytes, bytesPerOrder: ((quarter(name, 3) - quarter(name, 1)) * MIB) / (accepted / 2) };
});
printReport(
  `${table([
    ['MiB in quarter', '2', '3', '4', 'bytes per order'],
    ...processes.map(({ name, mebibytes, bytesPerOrder }) => [name, ...[...mebibytes, bytesPerOrder].map(thousands)]),
  ])}
  ${thousands(accepted)} of ${thousands(rate * steps * STEP_SECONDS)} orders accepted. ${isIdle ? '' : 'Work was left after two minutes. '}The audit found ${violations.length} violations.`,
  {
    benchmark: 'soak',
    rate,
    seconds: steps * STEP_SECONDS,
    accepted,
    isIdle,
    processes,
    violations: violations.slice(0, 20),
  },
);
if (!isIdle || violations.length > 0) process.exitCode = 1;
