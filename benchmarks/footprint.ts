/**
 * Measures start time and memory of a broker, compared with a minimal Node.js process.
 *
 * Each round starts the broker with an empty directory, with many partitions, with one large partition after a clean
 * shutdown, and with the same partition after a SIGKILL during load. Recovery is compared with a bare loop that reads
 * the same file and checks each CRC. Files are in the page cache. Needs about 2 GB of disk space in the temporary
 * directory. Prints tables and a JSON line.
 */
import {
  type Footprint,
  LARGE_BYTES,
  measureRound,
  MEMORY_LABELS,
  type MemoryCase,
  PARTITIONS,
  preparePartitions,
  START_LABELS,
  type StartCase,
} from './footprint/footprint-round.ts';
import { RECORDS_PER_BATCH } from './footprint/produce-load.ts';
import { startBareNode } from './footprint/ready-process.ts';
import { MIB, percent, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { medians, repeat } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

interface Recovery {
  /** Start after SIGKILL minus an empty start. Median over the rounds. */
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly megabytesPerSecond: number;
  readonly bareLoopMegabytesPerSecond: number;
  /** Duration of the bare loop divided by that of recovery. Median over the rounds. */
  readonly rateOfBareLoop: number;
  readonly cpuOfBareLoop: number;
}

export interface FootprintReport extends Footprint {
  readonly benchmark: 'footprint';
  readonly node: string;
  readonly rounds: number;
  readonly durability: string;
  readonly acks: 1;
  readonly recordsPerBatch: number;
  readonly partitions: number;
  readonly largeBytes: number;
  readonly slowestLargeStoppedMs: number;
  readonly recovery: Recovery;
}

async function run(rounds: number): Promise<FootprintReport> {
  using directory = temporaryFolder('footprint-benchmark');
  // Loads programs and sources into the page cache.
  const warm = await startBareNode();
  await warm.stop();
  await preparePartitions(directory.path);
  const footprints = await repeat(rounds, () => measureRound(directory.path));
  const starts = (Object.keys(START_LABELS) as StartCase[]).map((name) => [
    name,
    medians(footprints.map(({ start }) => start[name])),
  ]);
  return {
    benchmark: 'footprint',
    node: process.version,
    rounds,
    durability: 'page cache (log.flush.interval.messages unlimited)',
    acks: 1,
    recordsPerBatch: RECORDS_PER_BATCH,
    partitions: PARTITIONS,
    largeBytes: LARGE_BYTES,
    start: Object.fromEntries(starts) as Footprint['start'],
    resident: medians(footprints.map(({ resident }) => resident)),
    slowestLargeStoppedMs: Math.max(...footprints.map(({ start }) => start.largeStopped.wallMs)),
    recovery: medians(footprints.map(recoveryOf)),
  };
}

function recoveryOf({ start: { largeKilled, empty, bareLoop } }: Footprint): Recovery {
  const wallMs = largeKilled.wallMs - empty.wallMs;
  const cpuMs = largeKilled.cpuMs - empty.cpuMs;
  return {
    wallMs,
    cpuMs,
    megabytesPerSecond: LARGE_BYTES / 1000 / wallMs,
    bareLoopMegabytesPerSecond: LARGE_BYTES / 1000 / bareLoop.wallMs,
    rateOfBareLoop: bareLoop.wallMs / wallMs,
    cpuOfBareLoop: bareLoop.cpuMs / cpuMs,
  };
}

function formatReport(report: FootprintReport): string {
  const { start, resident, recovery } = report;
  const starts = (Object.keys(START_LABELS) as StartCase[]).map((name) => [
    START_LABELS[name],
    start[name].wallMs.toFixed(0),
    start[name].cpuMs.toFixed(0),
    times(start[name].wallMs / start.bareNode.wallMs),
  ]);
  const memory = (Object.keys(MEMORY_LABELS) as MemoryCase[]).map((name) => [
    MEMORY_LABELS[name],
    (resident[name] / MIB).toFixed(0),
    times(resident[name] / resident.bareNode),
    times(resident[name] / resident.bareServerUnderLoad),
  ]);
  const load = `${report.largeBytes / 1e6} MB in batches of ${report.recordsPerBatch} x 1 KiB, acks=${report.acks}`;
  return [
    `Load: ${load}, ${report.durability}; medians of ${report.rounds} rounds`,
    '',
    table([['From spawn to the first 200 from /healthz', 'ms', 'CPU ms', 'vs. bare node'], ...starts]),
    `  slowest start with 1 GB after a clean stop: ${report.slowestLargeStoppedMs.toFixed(0)} ms`,
    `  recovery minus an empty start: ${recovery.wallMs.toFixed(0)} ms, ${recovery.megabytesPerSecond.toFixed(0)} MB/s; ` +
      `bare loop ${recovery.bareLoopMegabytesPerSecond.toFixed(0)} MB/s: ` +
      `${percent(recovery.rateOfBareLoop)} of its rate, ${percent(recovery.cpuOfBareLoop)} by CPU`,
    '',
    table([['Resident memory', 'MiB', 'vs. bare node', 'vs. bare server'], ...memory]),
  ].join('\n');
}

const report = await run(readArguments('footprint').rounds);
printReport(formatReport(report), report);
