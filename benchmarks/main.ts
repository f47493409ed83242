/**
 * Runs benchmarks by name, one after another, each in its own process:
 *
 *     npm run bench -- [name] [options]
 *
 * Without a name, runs all benchmarks except those in `ONLY_BY_NAME`. First prints the commit, the machine and the Node.js
 * version. Each benchmark ends with a JSON line. The exit code is 1 if one failed.
 */
import { spawnSync } from 'node:child_process';
import os from 'node:os';
import path from 'node:path';
import { describeMachine, fingerprint } from '@seatlog/load-tests';
import { replicationExperiment } from './deprecated.ts';

const benchmarks = [
  'yardstick',
  'codec',
  'log',
  'compaction',
  'broker',
  'classic',
  'sdk',
  'transactions',
  'rebalance',
  'followers',
  'kafka',
  'accounting',
  'footprint',
  'database',
  'route',
  'overload',
  'apis',
  'scale-out',
  'order-cost',
  'idle',
  'old-sales',
  'backlog',
  'soak',
  'provider',
  'settlement',
  'generator',
  'web',
  'halls',
  'planner',
  'start',
  'figures',
] as const;
/** These need Java or root, or rewrite the docs. */
const ONLY_BY_NAME = new Set(['kafka', 'scale-out', 'apis', 'figures']);

function printMachine(): void {
  console.log(`${describeMachine(fingerprint())}, ${new Date().toISOString()}`);
  console.log(`load average at the start: ${os.loadavg()[0]?.toFixed(2)}`);
}

function runBenchmark(name: string, options: readonly string[]): boolean {
  console.log(`\n— ${name}`);
  const file = path.join(import.meta.dirname, `${name}.ts`);
  const result = spawnSync(process.execPath, ['--disable-warning=ExperimentalWarning', file, ...options], {
    stdio: 'inherit',
  });
  if (result.error !== undefined) throw result.error;
  return result.status === 0;
}

function isKnown(name: string): name is (typeof benchmarks)[number] {
  return (benchmarks as readonly string[]).includes(name);
}

const [first, ...options] = process.argv.slice(2);
if (first === '--help' || first === '-h') {
  const names = [...benchmarks, 'replication  deprecated: runs seatlog lab run acks-price'];
  console.log(`npm run bench -- [name] [options]\n\n${names.map((name) => `  ${name}`).join('\n')}`);
  process.exit(0);
}
if (first === 'replication') {
  const args = ['run', '--silent', 'lab', '--', ...replicationExperiment(options)];
  process.exit(spawnSync('npm', args, { stdio: 'inherit' }).status ?? 1);
}
if (first !== undefined && !isKnown(first)) {
  console.error(`Unknown benchmark ${first}. Available: ${benchmarks.join(', ')}.`);
  process.exit(2);
}
printMachine();
const selected = first === undefined ? benchmarks.filter((name) => !ONLY_BY_NAME.has(name)) : [first];
const outcomes = selected.map((name) => runBenchmark(name, options));
process.exitCode = outcomes.every(Boolean) ? 0 : 1;
