// @module-tag long
/** Runs small sales in the lab. Requires built apps (npm run build). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  findRun,
  type LoadResult,
  loadResultOf,
  NO_STUDY,
  planStudy,
  RunFolder,
  runLab,
  ticketingLevel,
} from '@seatlog/load-tests';
import { expect, it } from 'vitest';
import { isolateLab, runCommand } from '../command.ts';
import { processesOf } from '../processes-of.ts';

it('a spike accounts for every arrival, passes the audit, and leaves a report but no process', async () => {
  const folder = isolateLab();
  const line =
    'load --rate 20 --seconds 3 --warm-up 1 --partitions 4 --seats 200 --mix popular=0.5 --seed 7 --threshold confirmP99Ms<2m --no-build --json';
  const command = await runCommand('apps/cli/src/main.ts', line.split(' '));
  expect(command.code, command.output).toBe(0);
  expect(command.output).toMatch(/✓ audit passed/);

  const { counts, latencyMs, verdict } = findRun().read().attempts[0]!;
  const refused = Object.values(counts.refused).reduce((sum, count) => sum + count, 0);
  expect(counts.offered).toBe(60);
  expect(counts.acked + refused + counts.undecided + counts.dropped).toBe(60);
  expect(counts.refused['SEAT_TAKEN']).toBeGreaterThan(0);
  expect([latencyMs.fromSchedule?.count, latencyMs.toConfirmation?.count]).toEqual([counts.acked, counts.acked]);
  // The audit includes the warm-up and the opening orders.
  expect(verdict.lost?.examined).toBeGreaterThan(counts.acked);

  const result = command.parseResult() as LoadResult;
  expect(result).toMatchObject({ ok: true, problems: [], orders: { accepted: counts.acked, lost: 0 } });
  expect(result.buyers).toEqual({ ticket: counts.acked, turnedAway: refused, failed: 0, lost: 0, unfinished: 0 });
  expect(result.stages.at(-1)?.id).toBe('capture');
  expect([result.workers.length, result.partitions.length, result.apis.length]).toEqual([1, 4, 1]);
  expect(result).toMatchObject(JSON.parse(readFileSync(join(findRun().path, 'result.json'), 'utf8')));

  expect(readFileSync(join(findRun().path, 'report.html'), 'utf8')).toContain('0 were lost');
  expect(processesOf(folder)).toEqual([]);
});

it('negative control: without its guards and the unique index, a seat is sold twice', async ({ signal }) => {
  isolateLab();
  // With one connection, each buyer arrives after the previous sale, however slow the machine is.
  const load = { guards: 'none', profile: 'hot-seat', connections: '1', rate: '10', seconds: '3', 'warm-up': '0' };
  const overrides = Object.entries(load).map(([name, value]) => ({ name: name as keyof typeof load, value }));
  const folder = RunFolder.create(planStudy(NO_STUDY, { overrides, command: '' }).plan);
  await runLab(folder, { signal, onEvent: () => undefined, level: ticketingLevel({ build: false }) });
  const { orders, verdict } = loadResultOf(folder.read());
  expect(orders.soldTwice, verdict.join(' ')).toBe(1);
});
