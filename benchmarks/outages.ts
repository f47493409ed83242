/**
 * Measures the table of outages: how long the shop needs after the end of a fault until it is whole.
 *
 * Each part has a shop of its own with default settings. The shops run at the same time, but begin one after another, so
 * that they do not work off their backlogs together. In the row `all`, all parts fail together.
 * Two buyers arrive per second throughout, and repeat their requests until they have a final response.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { OutageShop, PARTS, type Recovery } from '@seatlog/tests/outage-shop';
import { readArguments } from './runner/arguments.ts';
import { printReport, table } from './runner/report.ts';

/** For refused and frozen parts. A silent part adds one timeout. */
const LIMIT_SECONDS = 10;
/** This many shops begin within the duration of one fault. */
const SHOPS_PER_FAULT = 4;

interface Result extends Recovery {
  readonly part: string;
  readonly fault: string;
  readonly seconds: number;
}

const { parts: named, faults, seconds: durations } = readArguments('outages');
const rows = named.length > 0 ? named : [...PARTS, 'all'];
const columns = faults.flatMap((fault) => durations.map((seconds) => ({ fault, seconds })));

async function measure(part: string, row: number): Promise<Result[]> {
  await sleep((1000 * row * Math.max(...durations)) / SHOPS_PER_FAULT);
  await using shop = await OutageShop.start('default');
  const parts = PARTS.filter((each) => part === 'all' || each === part);
  return await Array.fromAsync(columns, async ({ fault, seconds }) => {
    return { part, fault, seconds, ...(await shop.endure({ parts, fault, durationMs: 1000 * seconds })) };
  });
}

const cellOf = ({ recoveryMs, failures }: Result): string =>
  `${Math.ceil(recoveryMs / 1000)}${failures.length > 0 ? ` (${failures.length} failed)` : ''}`;

const results = await Promise.all(rows.map(measure));
const head = ['part', ...columns.map(({ fault, seconds }) => `${fault} for ${seconds} s`)];
printReport(
  `${table([head, ...results.map((row, index) => [rows[index] ?? '', ...row.map(cellOf)])])}
  Seconds from the end of the fault until the shop has recovered. Goal: ${LIMIT_SECONDS} unless silent, no failed buyer, and a clean audit.`,
  { benchmark: 'outages', results: results.flat() },
);
