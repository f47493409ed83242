/**
 * Runs benchmarks by name, one after another, each in its own process:
 *
 *     npm run bench -- [name] [options]
 *
 * Without a name, runs all benchmarks except those with `onlyByName`. First prints the commit, the machine and the Node.js
 * version. Each benchmark ends with a JSON line. The exit code is 1 if one failed.
 */
import { spawnSync } from 'node:child_process';
import os from 'node:os';
import path from 'node:path';
import { describeMachine, fingerprint } from '@seatlog/load-tests';
import { refuse } from './runner/arguments.ts';
import { type Benchmark, BENCHMARKS, summaryOf, usageOf } from './runner/catalogue.ts';

const benchmarks: readonly [string, Benchmark][] = Object.entries(BENCHMARKS);
const names = Object.keys(BENCHMARKS);

function printMachine(): void {
  console.log(`${describeMachine(fingerprint())}, ${new Date().toISOString()}`);
  console.log(`load average at the start: ${os.loadavg()[0]?.toFixed(2)}`);
}

function runBenchmark(name: string, options: readonly string[]): boolean {
  console.log(`\n— ${name}`);
  const file = path.join(import.meta.dirname, `${name}.ts`);
  const result = spawnSync(process.execPath, [file, ...options], {
    stdio: 'inherit',
  });
  if (result.error !== undefined) throw result.error;
  return result.status === 0;
}

function printHelp(): void {
  console.log('npm run bench -- [name] [options]\n');
  const line = (name: string, text: string): void => console.log(`  ${name.padEnd(14)}${text}`);
  for (const [name, benchmark] of benchmarks) {
    line(name, summaryOf(benchmark));
    if (usageOf(benchmark) !== '') line('', usageOf(benchmark));
  }
}

const [first, ...options] = process.argv.slice(2);
if (first === '--help' || first === '-h') {
  printHelp();
  process.exit(0);
}
if (first !== undefined && !names.includes(first))
  refuse(`Unknown benchmark ${first}. Available: ${names.join(', ')}.`);
printMachine();
const selected =
  first === undefined ? benchmarks.flatMap(([name, { onlyByName }]) => (onlyByName ? [] : name)) : [first];
const outcomes = selected.map((name) => runBenchmark(name, options));
process.exitCode = outcomes.every(Boolean) ? 0 : 1;
