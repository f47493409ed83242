// @module-tag long
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { runCommand } from './command.ts';

/** The smallest arguments of the benchmarks that can end within seconds. */
const BRIEF: Readonly<Record<string, string>> = {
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
};

/** These need Kafka or root, write gigabytes, or take a long time with any arguments. */
const others = globSync('benchmarks/*.ts', { cwd: repositoryRoot })
  .map((file) => basename(file, '.ts'))
  .filter((name) => !(name in BRIEF) && name !== 'main' && name !== 'deprecated');

it.for(Object.entries(BRIEF))('the benchmark %s ends with its report', { tags: 'linux' }, async ([name, args]) => {
  const run = await runCommand('benchmarks/main.ts', [name, ...args.split(' ')]);
  expect(run.code, run.output).toBe(0);
  expect(run.parseResult()).toMatchObject({ benchmark: name });
});

it.for(others)('the benchmark %s loads, and refuses an unknown option with its usage', async (name) => {
  const run = await runCommand(`benchmarks/${name}.ts`, ['--unknown']);
  expect(run.output).toContain(`Usage: npm run bench -- ${name} `);
  expect(run.code).toBe(2);
});
