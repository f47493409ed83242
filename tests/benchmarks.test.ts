// @module-tag long
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { CpuMeter } from '@seatlog/load-tests/instruments';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { Command, isolateLab, runCommand } from './command.ts';
import { isLongRun } from './long-run.ts';

/** The smallest arguments of the benchmarks that can end within seconds. */
const BRIEF = {
  sdk: '1 0.1 sequential-100',
  'order-cost': '--rate 10 --seconds 1 --rounds 1',
  outages: 'mail --faults refused --seconds 1',
};

/** These take minutes together, even with their smallest arguments. Only `npm run test:long` lets them end. */
const SLOW = {
  followers: '1 10',
  overload: '--crowd --rates 10 --seconds 1',
  'old-sales': '--orders 1 --events 1 --sold 0 --rounds 1',
  soak: '40s --rate 1',
  figures: 'followers --small --runs 1',
};

const NEED_KAFKA = ['kafka'];
/** The CPU time, with that of its servers, after which a slow benchmark is interrupted. Loading takes a second at most. */
const STARTED_CPU_MS = 4000;

function start(name: string, args: string): Command {
  isolateLab();
  return new Command('benchmarks/main.ts', [name, ...args.split(' ').filter(Boolean)], { detached: true });
}

it('has a test for each benchmark', () => {
  const files = globSync('benchmarks/*.ts', { cwd: repositoryRoot }).map((file) => basename(file, '.ts'));
  const tested = [...Object.keys({ ...BRIEF, ...SLOW }), ...NEED_KAFKA];
  expect(files.toSorted()).toEqual([...tested, 'main'].toSorted());
});

for (const [name, args] of Object.entries(isLongRun ? { ...BRIEF, ...SLOW } : BRIEF)) {
  it(`the benchmark ${name} ends with its report`, { tags: 'linux' }, async () => {
    const run = start(name, args);
    expect((await run.exited).code, run.output).toBe(0);
    const report = run.output.split('\n').findLast((line) => line.startsWith('{'));
    expect(JSON.parse(report ?? '{}'), run.output).toMatchObject({ benchmark: name });
  });
}

for (const [name, args] of Object.entries(isLongRun ? {} : SLOW)) {
  it(`the benchmark ${name} starts to work`, { tags: 'linux' }, async () => {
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
