/**
 * Compares three brokers with three nodes of Apache Kafka, with Kafka's own perf tools:
 *
 *     npm run bench -- kafka [--rows acks-all,acks-1,lz4,transactions,fixed-rate,consume,kcat,consume-first,kcat-first]
 *                            [--rounds 5] [--max-warm-up 200] [--against CHECKOUT]
 *
 * The topic has six partitions with three replicas, and both systems acknowledge from the page cache. They take turns,
 * in alternating order. Before that, Kafka repeats each row until its compilers are idle, but at most `--max-warm-up`
 * times. The report has the medians and the best round of each system. The compilers can become active again after
 * the warm-up, so it also has their share of the CPU time in the measured rounds.
 * CPU time and memory are sums of three brokers. At the maximum rate, the p99 is mostly the producer's own queue.
 * `--against` compares with another installed checkout of Seatlog instead. `--zero-copy` has no effect, because
 * both systems run with their defaults.
 *
 * `consume` and `kcat` read the same records in each round, and the rows with `-first` read records that were just
 * written. Of those four, only `consume` runs without being named. The report has the CPU time that the reader used per
 * second: near 1 or above, the reader limits the rate, and not the brokers.
 * Uses the newest JDK. Needs Maven for the first run, and 8 GB of disk space. A run of all benchmarks leaves this one out.
 *
 * With the tools in separate JVMs, Seatlog's lead in writing can vanish.
 */
import { mkdtempDisposableSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '@seatlog/local-stack';
import { startKafka, startSeatlog } from './kafka/clusters.ts';
import { Contender, type Round } from './kafka/contender.ts';
import { newestJdk } from './kafka/jdk.ts';
import { KAFKA_VERSION, lacksMaven, startKafkaTools } from './kafka/kafka-tools.ts';
import { type Workload, WORKLOADS } from './kafka/workloads.ts';
import { median, percent, printReport, table, thousands, times } from './report.ts';

/** The warm-up ends when the compilers have had less than this share of the CPU time in the last rounds. */
const IDLE_SHARE = 0.03;
const IDLE_ROUNDS = 5;
const MAX_OWN_WARM_UP = 15;

type Pair = readonly [own: Round, peer: Round];

interface Figure {
  readonly own: number;
  readonly peer: number;
  readonly ratio: number;
}

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: 'acks-all,acks-1,lz4,transactions,fixed-rate,consume' },
    rounds: { type: 'string', default: '5' },
    'max-warm-up': { type: 'string', default: '200' },
    against: { type: 'string' },
    'zero-copy': { type: 'boolean', default: false },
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

function compilerShare(rounds: readonly Round[]): number {
  const sum = (key: 'compilerMicros' | 'cpuMicros'): number => rounds.reduce((total, round) => total + round[key], 0);
  return sum('compilerMicros') / sum('cpuMicros');
}

function isWarm(rounds: readonly Round[]): boolean {
  return rounds.length >= IDLE_ROUNDS && compilerShare(rounds.slice(-IDLE_ROUNDS)) < IDLE_SHARE;
}

async function warmUp(contender: Contender, row: string, workload: Workload, minRounds: number): Promise<Round[]> {
  const done: Round[] = [];
  while (done.length < maxWarmUp && (done.length < minRounds || !isWarm(done))) {
    const round = await contender.measure(workload);
    const number = done.push(round);
    console.error(
      `${row}, warm-up ${number} of ${contender.name}: ${describe(round)}, compilers ${percent(compilerShare([round]))}`,
    );
  }
  return done;
}

/** The warm-up counts too, so that no better round of the peer is left out. */
function best(pairs: readonly Pair[], peerWarmUp: readonly Round[], key: 'recordsPerSecond' | 'cpuMicros'): Figure {
  const pick = (rounds: readonly Round[]): number =>
    Math[key === 'cpuMicros' ? 'min' : 'max'](...rounds.map((round) => round[key]));
  const [own, peer] = [
    pick(pairs.map(([first]) => first)),
    pick([...peerWarmUp, ...pairs.map(([, second]) => second)]),
  ];
  return { own, peer, ratio: own / peer };
}

function figure(pairs: readonly Pair[], key: keyof Round): Figure {
  const read = (round: Round): number => round[key] ?? Number.NaN;
  const [own, peer] = [median(pairs.map(([first]) => read(first))), median(pairs.map(([, second]) => read(second)))];
  return { own, peer, ratio: own / peer };
}

function describe({ recordsPerSecond, p99Ms, cpuMicros, memoryMiB, toolCores }: Round): string {
  const latency = p99Ms === null ? `, reader ${toolCores.toFixed(2)} cores` : `, p99 ${p99Ms} ms`;
  return `${thousands(recordsPerSecond)}/s${latency}, ${cpuMicros.toFixed(2)} µs, ${thousands(memoryMiB)} MiB`;
}

function cells({ own, peer, ratio }: Figure, format: (value: number) => string): string[] {
  return Number.isNaN(own) ? ['', ''] : [`${format(own)} / ${format(peer)}`, times(ratio)];
}

const rounds = count('rounds', 1);
const maxWarmUp = count('max-warm-up', 0);
const selected = values.rows.split(',').map((row) => ({ row, workload: workloadOf(row) }));
const jdk = newestJdk() ?? refuse('The comparison with Apache Kafka needs a JDK, version 17 or later.');
if (lacksMaven()) refuse('The comparison with Apache Kafka needs Maven.');

using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-kafka-'));
using tools = startKafkaTools(jdk.java);
await using peerCluster = await (values.against === undefined
  ? startKafka(`${folder.path}/peer`, tools)
  : startSeatlog(values.against, `${folder.path}/peer`, values.against));
await using ownCluster = await startSeatlog('Seatlog', `${folder.path}/own`, repositoryRoot);
const ownContender = new Contender(ownCluster, tools, folder.path);
const peerContender = new Contender(peerCluster, tools, folder.path);
const contenders = [ownContender, peerContender];
for (const contender of contenders) await contender.start();

async function runPair(label: string, workload: Workload, index: number): Promise<Pair> {
  const isReversed = index % 2 === 1;
  const results: Round[] = [];
  for (const contender of isReversed ? contenders.toReversed() : contenders) {
    results.push(await contender.measure(workload));
  }
  const pair = (isReversed ? results.toReversed() : results) as unknown as Pair;
  console.error(`${label} ${index + 1}: ${pair.map(describe).join(' against ')}`);
  return pair;
}

const results = [];
for (const { row, workload } of selected) {
  for (const contender of contenders) await contender.prepare(workload);
  // Repeated reads run the same code as first ones, and need no new records.
  const repeated = { ...workload, isFirstRead: false };
  const peerWarmUp = await warmUp(peerContender, row, repeated, 0);
  // Node.js compiles hot code too, and a round of reading has only a few hundred requests.
  await warmUp(
    ownContender,
    row,
    repeated,
    workload.producer === undefined ? Math.min(peerWarmUp.length, MAX_OWN_WARM_UP) : 0,
  );
  const peerChances = workload.isFirstRead === true ? [] : peerWarmUp;
  const pairs: Pair[] = [];
  while (pairs.length < rounds) pairs.push(await runPair(`${row}, round`, workload, pairs.length));
  results.push({
    row,
    warmUpRounds: peerWarmUp.length,
    isWarm: isWarm(peerWarmUp),
    compilerShare: compilerShare(pairs.map(([, second]) => second)),
    bestRecordsPerSecond: best(pairs, peerChances, 'recordsPerSecond'),
    bestCpuMicros: best(pairs, peerChances, 'cpuMicros'),
    recordsPerSecond: figure(pairs, 'recordsPerSecond'),
    p99Ms: figure(pairs, 'p99Ms'),
    cpuMicros: figure(pairs, 'cpuMicros'),
    memoryMiB: figure(pairs, 'memoryMiB'),
    toolCores: figure(pairs, 'toolCores'),
  });
}

const peer = values.against ?? `Kafka ${KAFKA_VERSION}`;
const micros = (value: number): string => value.toFixed(2);
const bestRounds = table([
  ['best rounds', 'records/s', '', 'CPU µs per record', '', 'warm-up rounds', 'compilers'],
  ...results.map((result) => [
    result.row,
    ...cells(result.bestRecordsPerSecond, thousands),
    ...cells(result.bestCpuMicros, micros),
    `${result.warmUpRounds}${result.isWarm ? '' : ', not warm'}`,
    percent(result.compilerShare),
  ]),
]);
const medians = table([
  ['medians', 'records/s', '', 'CPU µs per record', '', 'p99 ms', '', 'MiB', '', 'cores of the tool', ''],
  ...results.map((result) => [
    result.row,
    ...cells(result.recordsPerSecond, thousands),
    ...cells(result.cpuMicros, micros),
    ...cells(result.p99Ms, thousands),
    ...cells(result.memoryMiB, thousands),
    ...cells(result.toolCores, micros),
  ]),
]);
printReport(`Seatlog / ${peer} on Java ${jdk.version}, ${rounds} rounds\n\n${bestRounds}\n\n${medians}`, {
  benchmark: 'kafka',
  peer,
  java: jdk.version,
  rounds,
  results,
});
