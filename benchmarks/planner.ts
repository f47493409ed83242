/**
 * Compares the forecasts of the capacity planner with real sales, like `seatlog plan --check --calibrate`, but with one
 * calibration for all of them.
 *
 * Each repeat takes about 14 minutes. Requires Linux.
 */
import {
  calibrate,
  type Check,
  checkForecast,
  fingerprint,
  formatPercent,
  labSale,
  labSales,
} from '@seatlog/load-tests';
import { printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

const SALES = [
  { buyers: 9000, seats: 20_000, seconds: 30, waitingRoom: false },
  { buyers: 3600, seats: 3000, seconds: 30, waitingRoom: true },
  { buyers: 6000, seats: 5000, seconds: 30, waitingRoom: true },
  { buyers: 20_000, seats: 5000, seconds: 60, waitingRoom: true },
];
const { repeats } = readArguments('planner');

function comparisonText({ forecast, measured, error }: Check['p99Ms']): string {
  return `${forecast.toFixed(0)} / ${measured.toFixed(0)} (${error > 0 ? '+' : ''}${formatPercent(error)})`;
}

const interrupted = new AbortController();
process.once('SIGINT', () => interrupted.abort());
const measure = labSales(interrupted.signal, ({ profile, rate, seconds }) =>
  console.error(`${rate} buyers per second for ${seconds} s (${profile})`),
);
const calibration = await calibrate(measure, fingerprint(), repeats);
const results = [];
for (const sale of SALES)
  results.push(await checkForecast(labSale({ ...sale, seed: 1 }), repeats, measure, calibration));
printReport(
  table([
    ['buyers', 'seats', 'orders/s: forecast / median', 'p99 in ms: forecast / median', 'p99 of the attempts'],
    ...results.map(({ sale, check }) => [
      String(sale.buyers),
      String(sale.seats),
      comparisonText(check.ordersPerSecond),
      comparisonText(check.p99Ms),
      check.p99Ms.attempts.map(Math.round).join(', '),
    ]),
  ]),
  { benchmark: 'planner', repeats, calibration, results },
);
