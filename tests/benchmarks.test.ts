// @module-tag long
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { CpuMeter } from '@seatlog/load-tests/instruments';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it, vi } from 'vitest';
import { Command, isolateLab, runCommand } from './command.ts';
import { isLongRun } from './long-run.ts';

/** The smallest arguments of the benchmarks that can end within seconds. */
const BRIEF = {
  codec: '1',
  classic: '1',
  sdk: '1 0.1 sequential-100',
  transactions: '1',
  rebalance: '1 100',
  accounting: '1',
  database: '1 100',
  route: '1 50',
  generator: '1 100',
  'order-cost': '--rate 10 --seconds 1 --rounds 1',
  backlog: '--seconds 0 --records 2000 --rounds 1',
  settlement: 'provider --delay 1 --rounds 1 --concurrency 2',
  outages: 'mail --faults refused --seconds 1',
};

/** These take ten minutes together, even with their smallest arguments. Only `npm run test:long` lets them end. */
const SLOW = {
  yardstick: '',
  log: '1',
  compaction: '1',
  broker: '1 1',
  followers: '1 10',
  footprint: '1',
  overload: '--crowd --rates 10 --seconds 1',
  apis: '--apis 1 --cpu 1 --rounds 1 --seconds 1',
  idle: '--seconds 1 --rounds 1 --warm-up 0',
  'old-sales': '--orders 1 --events 1 --sold 0 --rounds 1',
  soak: '40s --rate 1',
  provider: 'latency --seconds 3 --rate 5',
  web: '1 0.5',
  halls: '--seats 1000 --seconds 1',
  start: '--rounds 1',
  figures: 'followers --small --runs 1',
};

/** It takes a quarter of an hour, so no test lets it end. */
const SLOWEST = { planner: '1' };
const NEED_KAFKA = ['kafka', 'scale-out'];
const OTHER_NEEDS: Record<string, string[]> = { apis: ['root'], web: ['chromium'] };
const UNNAMED_REPORTS: Record<string, object> = { halls: { halls: [{ seats: 1000 }] }, start: { ratio: null } };
/** The CPU time, with that of its servers, after which a slow benchmark is interrupted. Loading takes a second at most. */
const STARTED_CPU_MS = 4000;

function start(name: string, args: string): Command {
  isolateLab();
  // When `start` packs the package, npm would otherwise build the apps that other tests are running.
  vi.stubEnv('npm_config_ignore_scripts', 'true');
  return new Command('benchmarks/main.ts', [name, ...args.split(' ').filter(Boolean)], { detached: true });
}

const needsOf = (name: string) => ({ tags: ['linux', ...(OTHER_NEEDS[name] ?? [])] });

it('has a test for each benchmark', () => {
  const files = globSync('benchmarks/*.ts', { cwd: repositoryRoot }).map((file) => basename(file, '.ts'));
  const tested = [...Object.keys({ ...BRIEF, ...SLOW, ...SLOWEST }), ...NEED_KAFKA];
  expect(files.toSorted()).toEqual([...tested, 'main', 'deprecated'].toSorted());
});

for (const [name, args] of Object.entries(isLongRun ? { ...BRIEF, ...SLOW } : BRIEF)) {
  it(`the benchmark ${name} ends with its report`, needsOf(name), async () => {
    const run = start(name, args);
    expect((await run.exited).code, run.output).toBe(0);
    // The demo of `idle` prints that it stops after the report.
    const report = run.output.split('\n').findLast((line) => line.startsWith('{'));
    expect(JSON.parse(report ?? '{}'), run.output).toMatchObject(UNNAMED_REPORTS[name] ?? { benchmark: name });
  });
}

for (const [name, args] of Object.entries(isLongRun ? SLOWEST : { ...SLOW, ...SLOWEST })) {
  it(`the benchmark ${name} starts to work`, needsOf(name), async () => {
    const run = start(name, args);
    const meter = new CpuMeter(() => new Map([[name, run.pid]]));
    let hasEnded = false;
    void run.exited.then(() => (hasEnded = true));
    await expect
      .poll(() => hasEnded || Number(meter.sample().get(name)) > STARTED_CPU_MS, { interval: 200 })
      .toBe(true);
    if (!hasEnded) process.kill(-run.pid, 'SIGINT');
    // It has no exit code if it was interrupted.
    expect((await run.exited).code ?? 0, run.output).toBe(0);
  });
}

it.for(NEED_KAFKA)('the benchmark %s loads, and refuses an unknown option with its usage', async (name) => {
  const run = await runCommand(`benchmarks/${name}.ts`, ['--unknown']);
  expect(run.output).toContain(`Usage: npm run bench -- ${name} `);
  expect(run.code).toBe(2);
});
