/**
 * Compares three brokers with three nodes of Apache Kafka, with Kafka's own perf tools.
 *
 * The topic has six partitions with three replicas. Both systems acknowledge from the page cache, except in the rows with
 * `synced`. The rows with `single` send 2,000 records of 100 bytes per second, with `linger.ms=0`.
 *
 * The systems take turns, and so get the same number of rounds under the same noise. Each row warms up until Kafka has
 * stopped getting faster, but for at most `--max-warm-up` rounds. The report has the best round of each system, which may
 * be one of the warm-up, and the medians of the later rounds with the share of Kafka's compilers in their CPU time.
 * CPU time and memory are sums of three brokers. At the maximum rate, the p99 is mostly the producer's own queue.
 * `--against` compares with another installed checkout of Seatlog instead. `--zero-copy` has no effect, because
 * both systems run with their defaults.
 *
 * `consume` and `kcat` read the same records in each round, and the rows with `-first` read records that were just
 * written. Of those four, only `consume` runs without being named. The report has the CPU time that the reader used per
 * second: near 1 or above, the reader limits the rate, and not the brokers.
 *
 * `failover` kills each node in turn while a producer writes, and reports its highest latency. Each system then runs
 * alone, with the default session timeout.
 *
 * Uses the newest JDK. Needs Maven for the first run, and 8 GB of disk space. A run of all benchmarks leaves this one out.
 *
 * With the tools in separate JVMs, Seatlog's lead in writing can vanish.
 */
import { repositoryRoot } from '@seatlog/local-stack';
import { type Cluster, startKafka, startSeatlog } from './kafka/clusters.ts';
import { Contender, type Round } from './kafka/contender.ts';
import { FAILOVER_PROPERTIES, measureFailovers } from './kafka/failover.ts';
import { newestJdk } from './kafka/jdk.ts';
import { KAFKA_VERSION, lacksMaven, startKafkaTools } from './kafka/kafka-tools.ts';
import { type Workload, WORKLOADS } from './kafka/workloads.ts';
import { median, percent, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments, refuse } from './runner/arguments.ts';
import { repeat, takeTurns } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

/** A round is better than another if it needs this share less CPU time. The compilers may have as much of the best one. */
const TOLERANCE = 0.03;
/** Kafka's compilers can pause for ten rounds of reading, and then work for as many. */
const MIN_STEADY_ROUNDS = 50;
const FAILOVER = 'failover';

type Pair = readonly [own: Round, peer: Round];

interface Figure {
  readonly own: number;
  readonly peer: number;
  readonly ratio: number;
}

const { rows, rounds, 'max-warm-up': maxWarmUp, against } = readArguments('kafka');

function workloadOf(row: string): Workload {
  const workload = Object.entries(WORKLOADS).find(([name]) => name === row)?.[1];
  return workload ?? refuse(`Unknown row ${row}. Available: ${[...Object.keys(WORKLOADS), FAILOVER].join(', ')}.`);
}

function compilerShare(rounds: readonly Round[]): number {
  const sum = (key: 'compilerMicros' | 'cpuMicros'): number => rounds.reduce((total, round) => total + round[key], 0);
  return sum('compilerMicros') / sum('cpuMicros');
}

/**
 * Returns whether the last third of the peer's rounds had no better one. A slow phase of the machine looks the same, so
 * the best round must also be free of compilers. They work in bursts that hardly ever end, so other rounds need not be.
 */
function isWarm(pairs: readonly Pair[]): boolean {
  const all = pairs.map(([, peer]) => peer);
  const steadyRounds = Math.max(MIN_STEADY_ROUNDS, Math.ceil(all.length / 3));
  const cheapest = (some: readonly Round[]): Round[] => some.toSorted((a, b) => a.cpuMicros - b.cpuMicros).slice(0, 1);
  const [before] = cheapest(all.slice(0, -steadyRounds));
  if (before === undefined || compilerShare(cheapest(all)) >= TOLERANCE) return false;
  return all.every(({ cpuMicros }) => cpuMicros > before.cpuMicros * (1 - TOLERANCE));
}

function best(pairs: readonly Pair[], key: 'recordsPerSecond' | 'cpuMicros'): Figure {
  const pick = (side: 0 | 1): number =>
    Math[key === 'cpuMicros' ? 'min' : 'max'](...pairs.map((pair) => pair[side][key]));
  return { own: pick(0), peer: pick(1), ratio: pick(0) / pick(1) };
}

function figure(pairs: readonly Pair[], key: keyof Round): Figure {
  const read = (round: Round): number => round[key] ?? Number.NaN;
  const own = median(pairs.map(([first]) => read(first)));
  const peer = median(pairs.map(([, second]) => read(second)));
  return { own, peer, ratio: own / peer };
}

function describe({ recordsPerSecond, p99Ms, cpuMicros, memoryMiB, toolCores }: Round): string {
  const latency = p99Ms === null ? `, reader ${toolCores.toFixed(2)} cores` : `, p99 ${p99Ms} ms`;
  return `${thousands(recordsPerSecond)}/s${latency}, ${cpuMicros.toFixed(2)} µs, ${thousands(memoryMiB)} MiB`;
}

function cells({ own, peer, ratio }: Figure, format: (value: number) => string): string[] {
  return Number.isNaN(own) ? ['', ''] : [`${format(own)} / ${format(peer)}`, times(ratio)];
}

const selected = rows.filter((row) => row !== FAILOVER).map((row) => ({ row, workload: workloadOf(row) }));
const jdk = newestJdk() ?? refuse('The comparison with Apache Kafka needs a JDK, version 17 or later.');
if (lacksMaven()) refuse('The comparison with Apache Kafka needs Maven.');

using folder = temporaryFolder('kafka');
using tools = startKafkaTools(jdk.java);

/** Seatlog, and then its peer. */
const systems = [
  (name: string, properties?: Record<string, string>): Promise<Cluster> =>
    startSeatlog('Seatlog', `${folder.path}/own-${name}`, repositoryRoot, properties),
  (name: string, properties?: Record<string, string>): Promise<Cluster> =>
    against === undefined
      ? startKafka(`${folder.path}/peer-${name}`, tools, properties)
      : startSeatlog(against, `${folder.path}/peer-${name}`, against, properties),
];

async function measureFailover() {
  const [ownMs = [], peerMs = []] = await Array.fromAsync(systems, async (start) => {
    await using cluster = await start(FAILOVER, FAILOVER_PROPERTIES);
    return await measureFailovers(cluster, tools, rounds);
  });
  return {
    ownMs,
    peerMs,
    pauseMs: { own: median(ownMs), peer: median(peerMs), ratio: median(ownMs) / median(peerMs) },
  };
}

export type KafkaFailover = Awaited<ReturnType<typeof measureFailover>>;

const failover = rows.includes(FAILOVER) ? await measureFailover() : undefined;

await using clusters = new AsyncDisposableStack();
const contenders: Contender[] = [];
for (const start of selected.length > 0 ? systems : [])
  contenders.push(new Contender(clusters.use(await start('rows')), tools, folder.path));
for (const contender of contenders) await contender.start();

async function runPair(label: string, workload: Workload, index: number): Promise<Pair> {
  const pair = (await takeTurns(contenders, index, (contender) => contender.measure(workload))) as unknown as Pair;
  const compilers = percent(compilerShare([pair[1]]));
  console.error(`${label} ${index + 1}: ${pair.map(describe).join(' against ')}, compilers ${compilers}`);
  return pair;
}

async function warmUp(row: string, workload: Workload): Promise<Pair[]> {
  for (const contender of contenders) await contender.prepare(workload);
  const pairs: Pair[] = [];
  while (pairs.length < maxWarmUp && !isWarm(pairs))
    pairs.push(await runPair(`${row}, warm-up`, workload, pairs.length));
  return pairs;
}

const warmUps = new Map<string, Pair[]>();

async function measureRow(row: string, workload: Workload) {
  // Repeated reads run the same code as first ones, and need no new records.
  const repeatedRow = row.replace(/-first$/, '');
  const warmUpPairs = warmUps.get(repeatedRow) ?? (await warmUp(row, workloadOf(repeatedRow)));
  warmUps.set(repeatedRow, warmUpPairs);
  if (workload.isFirstRead !== true) for (const contender of contenders) await contender.prepare(workload);
  const pairs = await repeat(rounds, (round) => runPair(`${row}, round`, workload, round));
  const candidates = workload.isFirstRead === true ? pairs : [...warmUpPairs, ...pairs];
  return {
    row,
    pairs,
    warmUpRounds: warmUpPairs.length,
    isWarm: isWarm(warmUpPairs),
    compilerShare: compilerShare(pairs.map(([, second]) => second)),
    bestRecordsPerSecond: best(candidates, 'recordsPerSecond'),
    bestCpuMicros: best(candidates, 'cpuMicros'),
    recordsPerSecond: figure(pairs, 'recordsPerSecond'),
    p99Ms: figure(pairs, 'p99Ms'),
    cpuMicros: figure(pairs, 'cpuMicros'),
    memoryMiB: figure(pairs, 'memoryMiB'),
    toolCores: figure(pairs, 'toolCores'),
  };
}

export type KafkaRow = Awaited<ReturnType<typeof measureRow>>;

const results = await Array.fromAsync(selected, ({ row, workload }) => measureRow(row, workload));
const peer = against ?? `Kafka ${KAFKA_VERSION}`;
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
const tables = [
  ...(results.length === 0 ? [] : [bestRounds, medians]),
  ...(failover === undefined
    ? []
    : [
        table([
          ['median', 'longest pause, ms', ''],
          [FAILOVER, ...cells(failover.pauseMs, thousands)],
        ]),
      ]),
];
printReport([`Seatlog / ${peer} on Java ${jdk.version}, ${rounds} rounds`, ...tables].join('\n\n'), {
  benchmark: 'kafka',
  peer,
  java: jdk.version,
  rounds,
  results,
  failover,
});
