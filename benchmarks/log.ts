/**
 * Compares a partition log with the system calls that it uses.
 *
 * All files are in the temporary directory and in the page cache, so reads and recovery measure the processor and not
 * the disk. Prints a table and a JSON line.
 */
import { type ComparisonResult, formatComparison } from './runner/comparison.ts';
import { type AppendShape, compareAppends } from './log/append-comparison.ts';
import { compareReads } from './log/read-comparison.ts';
import { cleanOpen, type CleanOpenResult, recoveryComparison, type RecoveryResult } from './log/start-comparison.ts';
import { MIB, percent, printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

export interface LogReport {
  readonly benchmark: 'log';
  readonly node: string;
  readonly rounds: number;
  readonly comparisons: readonly ComparisonResult[];
  readonly recoveries: readonly RecoveryResult[];
  readonly cleanOpens: readonly CleanOpenResult[];
}

const KIB = 1024;

const APPENDS: readonly AppendShape[] = [
  { batchBytes: KIB, batchesPerTurn: 1, durability: 'page cache' },
  { batchBytes: KIB, batchesPerTurn: 64, durability: 'page cache' },
  { batchBytes: 16 * KIB, batchesPerTurn: 16, durability: 'page cache' },
  { batchBytes: 256 * KIB, batchesPerTurn: 1, durability: 'page cache' },
  { batchBytes: 256 * KIB, batchesPerTurn: 4, durability: 'page cache' },
  { batchBytes: KIB, batchesPerTurn: 64, durability: 'fdatasync before ack' },
  { batchBytes: 16 * KIB, batchesPerTurn: 16, durability: 'fdatasync before ack' },
];

async function run(rounds: number): Promise<LogReport> {
  const comparisons = await Array.fromAsync(APPENDS, (shape) => compareAppends(shape, rounds));
  for (const batchBytes of [KIB, 16 * KIB, 256 * KIB]) {
    comparisons.push(await compareReads(batchBytes, 'memory', rounds));
    comparisons.push(await compareReads(batchBytes, 'files', rounds));
  }
  const recoveries = [
    await recoveryComparison(256, KIB, rounds),
    await recoveryComparison(256, KIB, rounds, true),
    await recoveryComparison(256, 16 * KIB, rounds),
  ];
  const cleanOpens = [await cleanOpen(1024, 1024 * MIB, rounds), await cleanOpen(1024, 16 * MIB, rounds)];
  return { benchmark: 'log', node: process.version, rounds, comparisons, recoveries, cleanOpens };
}

function formatReport({ comparisons, recoveries, cleanOpens }: LogReport): string {
  const lines = comparisons.map(formatComparison);
  for (const { title, recovery, bareLoop, rateOfBareLoop, cpuOfBareLoop } of recoveries) {
    lines.push(
      `${title}, unclean start (page cache): ${recovery.wall.toFixed(0)} ms, CPU ${recovery.cpu.toFixed(0)} ms`,
      `  read and CRC alone (page cache): ${bareLoop.wall.toFixed(0)} ms, CPU ${bareLoop.cpu.toFixed(0)} ms`,
      `  the log recovers at ${percent(rateOfBareLoop)} of its rate, ${percent(cpuOfBareLoop)} by CPU (page cache)`,
    );
  }
  for (const { title, segments, medianMs, worstMs } of cleanOpens) {
    const figures = `median ${medianMs.toFixed(1)} ms, worst ${worstMs.toFixed(1)} ms`;
    lines.push(`${title}, ${segments} segments (page cache): ${figures}`);
  }
  return lines.join('\n');
}

const report = await run(readArguments('log').rounds);
printReport(formatReport(report), report);
