/**
 * Measures the shop's pages in Chromium, with simulated servers, and then the real seat projector with 1,000 viewers.
 *
 * Frame rates depend on the machine, so the report contains the rate of the same page at rest. Prints a table and a
 * JSON line.
 */
import { buildApps } from '@seatlog/local-stack';
import { createPlan, galaPlan } from '@seatlog/web/testing';
import { launchChromium } from '@seatlog/test-services/chromium';
import { percent, printReport, table } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { medians, repeat } from './runner/rounds.ts';
import { measureChanges, measureFirstPaint, measureZoom } from './web/pages.ts';
import { measureViewers } from './web/viewers.ts';

const { repeats, seconds } = readArguments('web');

await buildApps(AbortSignal.timeout(600_000), () => {});
const browser = await launchChromium();
const large = createPlan('arena', 20, 25, 40);
const medium = createPlan('hall', 5, 10, 40);
const rounds = await repeat(repeats, async () => ({
  firstPaintMs: await measureFirstPaint(browser, galaPlan, 'loopback'),
  firstPaintOnPhoneMs: await measureFirstPaint(browser, galaPlan, 'phone'),
  ...(await measureChanges(browser, medium, seconds)),
  zoomMsPerFrame: await measureZoom(browser, large),
}));
await browser.close();
const report = {
  benchmark: 'web',
  node: process.version,
  repeats,
  ...medians(rounds),
  projector: await measureViewers(seconds),
};
const ms = (value: number): string => `${value.toFixed(1)} ms`;
const text = [
  `Medians of ${repeats} rounds`,
  table([
    ['', 'measured', 'goal'],
    ['first paint on loopback', ms(report.firstPaintMs), '300 ms'],
    ['first paint, 4 × slower CPU, 9 Mbit/s, 170 ms', ms(report.firstPaintOnPhoneMs), '1200 ms'],
    ['200 changes/s on 2,000 seats: frame rate of that at rest', percent(report.shareOfRestingRate), '95 %'],
    ['200 changes/s on 2,000 seats: CPU time per changed frame', ms(report.workMsPerFrame), '4 ms'],
    ['zoom with 20,000 seats: CPU time per frame', ms(report.zoomMsPerFrame), '12 ms'],
    ['seat projector at 100 orders/s, no viewers: share of a core', percent(report.projector.withoutViewers), ''],
    ['the same with 1,000 viewers', percent(report.projector.withViewers), '15 %'],
  ]),
].join('\n');
printReport(text, report);
