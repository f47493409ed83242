// @module-tag long
/** Runs small sales in the lab. Requires built apps (npm run build). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Attempt,
  findRun,
  headline,
  parseMatrix,
  planRun,
  RunFolder,
  runLab,
  summarizeRun,
  ticketingLevel,
} from '@seatlog/load-tests';
import { expect, it } from 'vitest';
import { isolateLab, runCommand } from '../command.ts';
import { processesOf } from '../processes-of.ts';

it('a spike accounts for every arrival, passes the audit, and leaves a report but no process', async () => {
  const folder = isolateLab();
  const line =
    'load --rate 20 --seconds 3 --warm-up 1 --partitions 4 --seats 200 --mix popular=0.5 --seed 7 --no-build';
  const command = await runCommand('apps/cli/src/main.ts', line.split(' '));
  expect(command.code, command.output).toBe(0);
  expect(command.output).toMatch(/3 s {2}offered .*✓ audit passed/s);

  const { counts, latencyMs, verdict } = command.parseResult() as Attempt;
  const refused = Object.values(counts.refused).reduce((sum, count) => sum + count, 0);
  expect(counts.offered).toBe(60);
  expect(counts.acked + refused + counts.undecided + counts.dropped).toBe(60);
  expect(counts.refused['SEAT_TAKEN']).toBeGreaterThan(0);
  expect([latencyMs.fromSchedule?.count, latencyMs.toRow?.count]).toEqual([counts.acked, counts.acked]);
  // The audit includes the warm-up and the opening orders.
  expect(verdict.lost?.examined).toBeGreaterThan(counts.acked);

  const result = command.parseResult() as { readonly file: string };
  expect(result).toMatchObject({ ok: true, seed: 7, violations: [], orders: { accepted: counts.acked, lost: 0 } });
  expect(JSON.parse(readFileSync(result.file, 'utf8'))).toEqual(result);

  expect(readFileSync(join(findRun().path, 'report.html'), 'utf8')).toContain('No order was lost');
  expect(processesOf(folder)).toEqual([]);
});

it('negative control: without its guards and the unique index, a seat is sold twice', async ({ signal }) => {
  isolateLab();
  // With one connection, each buyer arrives after the previous sale, however slow the machine is.
  const load = { profile: 'hot-seat', connections: 1, rate: 10, seconds: 3, 'warm-up': 0 };
  const matrix = parseMatrix({ level: 'ticketing', guards: 'none', brokers: 1, repeats: 1, ...load });
  const folder = RunFolder.create(planRun(matrix, { name: 'control', command: '' }));
  await runLab(folder, { signal, onEvent: () => undefined, level: ticketingLevel({ build: false }) });
  const run = folder.read();
  expect(headline(summarizeRun(run)), run.attempts[0]?.why).toMatchObject({
    type: 'damage',
    text: '1 seat was sold twice.',
  });
});
