// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findRun } from '@seatlog/load-tests';
import { until } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { Command, isolateLab, runCommand } from '../command.ts';
import { processesOf } from '../processes-of.ts';

const SEATLOG = 'apps/cli/src/main.ts';
const SHORT = ['--partitions=1', '--rate=200', '--seconds=1', '--warm-up=1', '--repeats=1'];

it('R16: the lab finds lost and duplicated records, and resumes after SIGKILL', { tags: 'long' }, async () => {
  const root = isolateLab();
  const file = join(root, 'controls.json');
  const cells = [
    { fault: 'lost-responses' },
    { fault: 'lost-responses', idempotence: 'off' },
    { fault: 'truncate-leader', acks: 1, groups: 0 },
  ];
  writeFileSync(file, JSON.stringify({ brokers: 1, cells }));

  const first = new Command(SEATLOG, ['lab', 'run', file, ...SHORT]);
  await until(
    'the second attempt',
    () =>
      findRun()
        .events()
        .some((event) => event.type === 'fault' && event.number > 1),
    { describeState: () => first.output },
  );
  first.kill('SIGKILL');
  await first.exited;
  const folder = findRun();
  const finished = folder.read().attempts;
  expect(folder.state()).toBe('interrupted');

  const { code, output } = await runCommand(SEATLOG, ['lab', 'resume']);
  expect(code, output).toBe(0);
  const { plan, attempts } = folder.read();
  expect(attempts.slice(0, finished.length)).toEqual(finished);
  expect(attempts, output).toMatchObject(plan.order);
  const [safe, withoutIdempotence, truncated] = plan.cells.map(
    ({ cell }) => attempts.find((attempt) => attempt.cell === cell)?.verdict,
  );
  expect(safe).toMatchObject({ lost: { found: 0 }, duplicated: { found: 0 }, reordered: { found: 0 } });
  expect(withoutIdempotence?.duplicated?.found).toBeGreaterThan(0);
  expect(truncated?.lost?.found).toBeGreaterThan(0);
  expect(readFileSync(join(folder.path, 'report.html'), 'utf8')).toContain('truncate-leader');
  expect(processesOf(root)).toEqual([]);
});

/** Runs the cells on one broker. Returns one attempt of each. */
async function runCells(cells: readonly object[]) {
  const file = join(isolateLab(), 'cells.json');
  writeFileSync(file, JSON.stringify({ asks: 'correctness', brokers: 1, groups: 0, cells }));
  const { code, output } = await runCommand(SEATLOG, [
    'lab',
    'run',
    file,
    '--rate=200',
    '--seconds=1',
    '--warm-up=0',
    '--repeats=1',
  ]);
  expect(code, output).toBe(0);
  const { plan, attempts } = findRun().read();
  return plan.cells.map(({ cell }) => attempts.find((attempt) => attempt.cell === cell));
}

it('K15: the lab finds reordered records without idempotence, and none in transactions', { tags: 'long' }, async () => {
  const [plain, transactional] = await runCells([
    { partitions: 1, fault: 'corrupt-requests', idempotence: 'off' },
    { partitions: 1, fault: 'corrupt-requests', transactions: 'on' },
  ]);
  expect(plain?.verdict.reordered?.found).toBeGreaterThan(0);
  expect(transactional?.verdict).toMatchObject({
    lost: { found: 0 },
    duplicated: { found: 0 },
    reordered: { found: 0 },
  });
  expect(transactional?.counts.acked).toBeGreaterThan(0);
});

it('K18: the lab measures several partitions and a hot one, also with the raw client', async () => {
  const attempts = await runCells([
    { partitions: 3, 'per-send': 20, key: 'even' },
    { partitions: 3, 'per-send': 20, key: 'one' },
    { partitions: 3, 'per-send': 20, key: 'even', client: 'raw' },
  ]);
  expect(attempts.map((attempt) => attempt?.recordsByPartition?.filter((count) => count > 0).length)).toEqual([
    3, 1, 3,
  ]);
  for (const attempt of attempts)
    expect(attempt?.verdict).toMatchObject({ lost: { found: 0 }, undecided: { found: 0 } });
});

it('the timeline of a load test says when the database cannot count its orders', async () => {
  isolateLab();
  const args = 'load --rate 10 --seconds 6 --fault stop-postgres@1s --no-build'.split(' ');
  const { output } = await runCommand(SEATLOG, args);
  expect(output).toMatch(/counted only when it is back\n.* confirmed 0\/s/);
  expect(output).toMatch(/PostgreSQL shut down at 1 s: no ticket for .* 0 were lost/);
});
