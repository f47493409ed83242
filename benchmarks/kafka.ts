/**
 * Compares three brokers with three nodes of Apache Kafka, with Kafka's own perf tools:
 *
 *     npm run bench -- kafka [--rows acks-all,acks-1,lz4,transactions,fixed-rate,consume] [--rounds 5]
 *                            [--max-warm-up 30] [--against CHECKOUT]
 *
 * The topic has six partitions with three replicas, and both systems acknowledge from the page cache. They take turns,
 * in alternating order. Each row is repeated until Kafka's CPU time per round stops falling, but at most
 * `--max-warm-up` times, and then measured. Figures are medians, and ratios are medians of the ratios within a round.
 * `--against` compares with another installed checkout of Seatlog instead.
 *
 * Needs a JDK, Maven for the first run, and 4 GB of disk space. A run of all benchmarks leaves this one out.
 */
import { mkdtempDisposableSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '@seatlog/local-stack';
import { startKafka, startSeatlog } from './kafka/clusters.ts';
import { Contender, type Round } from './kafka/contender.ts';
import { KAFKA_VERSION, missingProgram, startKafkaTools } from './kafka/kafka-tools.ts';
import { type Workload, WORKLOADS } from './kafka/workloads.ts';
import { median, printReport, table, thousands, times } from './report.ts';

/**
 * The warm-up ends when the CPU time of each of the last rounds is in this range, relative to the minimum of the earlier
 * ones. The upper bound is necessary because the time rises again when the JVM discards compiled code.
 */
const STEADY_ROUNDS = 4;
const STEADY_RANGE = { min: 0.95, max: 1.4 };

type Pair = readonly [own: Round, peer: Round];

interface Figure {
  readonly own: number;
  readonly peer: number;
  readonly ratio: number;
}

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: Object.keys(WORKLOADS).join(',') },
    rounds: { type: 'string', default: '5' },
    'max-warm-up': { type: 'string', default: '30' },
    against: { type: 'string' },
  },
});

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function count(option: 'rounds' | 'max-warm-up', min: number): number {
  const value = Number(values[option]);
  return Number.isInteger(value) && value >= min ? value : refuse(`--${option} must be an integer of at least ${min}.`);
}

function workloadOf(row: string): Workload {
  const workload = Object.entries(WORKLOADS).find(([name]) => name === row)?.[1];
  return workload ?? refuse(`Unknown row ${row}. Available: ${Object.keys(WORKLOADS).join(', ')}.`);
}

function isSteady(warmUp: readonly Pair[]): boolean {
  const cpu = warmUp.map(([, { cpuMicros }]) => cpuMicros);
  if (cpu.length <= STEADY_ROUNDS) return false;
  const earlier = Math.min(...cpu.slice(0, -STEADY_ROUNDS));
  const ratios = cpu.slice(-STEADY_ROUNDS).map((micros) => micros / earlier);
  return ratios.every((ratio) => ratio >= STEADY_RANGE.min && ratio <= STEADY_RANGE.max);
}

function figure(pairs: readonly Pair[], key: keyof Round): Figure {
  const read = (round: Round): number => round[key] ?? Number.NaN;
  return {
    own: median(pairs.map(([first]) => read(first))),
    peer: median(pairs.map(([, second]) => read(second))),
    ratio: median(pairs.map(([first, second]) => read(first) / read(second))),
  };
}

function describe({ recordsPerSecond, p99Ms, cpuMicros, memoryMiB }: Round): string {
  const latency = p99Ms === null ? '' : `, p99 ${p99Ms} ms`;
  return `${thousands(recordsPerSecond)}/s${latency}, ${cpuMicros.toFixed(2)} µs, ${thousands(memoryMiB)} MiB`;
}

function cells({ own, peer, ratio }: Figure, format: (value: number) => string): string[] {
  return Number.isNaN(own) ? ['', ''] : [`${format(own)} / ${format(peer)}`, times(ratio)];
}

const rounds = count('rounds', 1);
const maxWarmUp = count('max-warm-up', 0);
const selected = values.rows.split(',').map((row) => ({ row, workload: workloadOf(row) }));
const missing = missingProgram();
if (missing !== null) refuse(`The comparison with Apache Kafka needs ${missing}.`);

using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-kafka-'));
using tools = startKafkaTools();
await using peerCluster = await (values.against === undefined
  ? startKafka(`${folder.path}/peer`, tools)
  : startSeatlog(values.against, `${folder.path}/peer`, values.against));
await using ownCluster = await startSeatlog('Seatlog', `${folder.path}/own`, repositoryRoot);
const contenders = [ownCluster, peerCluster].map((cluster) => new Contender(cluster, tools, folder.path));
for (const contender of contenders) await contender.start();

async function runPair(label: string, workload: Workload, index: number): Promise<Pair> {
  const isReversed = index % 2 === 1;
  const results: Round[] = [];
  for (const contender of isReversed ? contenders.toReversed() : contenders) {
    results.push(await contender.measure(workload));
  }
  const pair = (isReversed ? results.toReversed() : results) as unknown as Pair;
  console.log(`${label} ${index + 1}: ${pair.map(describe).join(' against ')}`);
  return pair;
}

const results = [];
for (const { row, workload } of selected) {
  for (const contender of contenders) await contender.prepare(workload);
  const warmUp: Pair[] = [];
  while (warmUp.length < maxWarmUp && !isSteady(warmUp)) {
    warmUp.push(await runPair(`${row}, warm-up`, workload, warmUp.length));
  }
  const pairs: Pair[] = [];
  while (pairs.length < rounds) pairs.push(await runPair(`${row}, round`, workload, pairs.length));
  results.push({
    row,
    warmUpRounds: warmUp.length,
    isWarm: isSteady(warmUp),
    recordsPerSecond: figure(pairs, 'recordsPerSecond'),
    p99Ms: figure(pairs, 'p99Ms'),
    cpuMicros: figure(pairs, 'cpuMicros'),
    memoryMiB: figure(pairs, 'memoryMiB'),
  });
}

const peer = values.against ?? `Kafka ${KAFKA_VERSION}`;
printReport(
  table([
    [`Seatlog / ${peer}`, 'records/s', '', 'p99 ms', '', 'CPU µs per record', '', 'MiB', '', 'warm-up'],
    ...results.map((result) => [
      result.row,
      ...cells(result.recordsPerSecond, thousands),
      ...cells(result.p99Ms, thousands),
      ...cells(result.cpuMicros, (micros) => micros.toFixed(2)),
      ...cells(result.memoryMiB, thousands),
      `${result.warmUpRounds}${result.isWarm ? '' : ', not steady'}`,
    ]),
  ]),
  { benchmark: 'kafka', peer, rounds, results },
);
