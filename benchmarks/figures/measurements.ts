/** The commands behind the published figures, and the numbers that are taken from their reports. */
import type { LoadResult } from '@seatlog/load-tests';
import type { FollowersReport } from '../followers.ts';
import type { KafkaFailover, KafkaRow } from '../kafka.ts';
import { reportOf } from './commands.ts';

export const FIGURE_NAMES = ['sale', 'spike', 'kafka', 'reading', 'failover', 'followers'] as const;
export type FigureName = (typeof FIGURE_NAMES)[number];

/** The numbers of one run. */
type Run = Readonly<Record<string, number | undefined>>;

export interface Result {
  /** As a user types it. */
  readonly command: string;
  readonly runs: readonly Run[];
}

export type Results = Partial<Record<FigureName, Result>>;

interface Options {
  readonly runs: number;
  readonly mix: string;
  /** The pace of the sale. The published sale has none, and uses the automatic one. */
  readonly pace: number | undefined;
  readonly maxWarmUp: number;
  readonly isSmall: boolean;
}

interface Measurement {
  readonly command: string;
  /** Yields each run as soon as it has ended. Throws if an audit finds anything. */
  readonly run: (count: number) => Iterable<Run>;
}

const SMALL_SALE = { fans: 50, seats: 50 };
const SMALL_SPIKE = '--rate 10 --seats 40';
/** Two slow cores, which also run the fans, do not reliably give 12,000 of them a place within half a minute. */
export const ARRIVAL_SECONDS = 60;

/** The published rows of the benchmark `kafka` that write, with their labels. */
export const KAFKA_ROWS = {
  'acks-all': '1 KiB',
  synced: '1 KiB, synced',
  'acks-1': '100 bytes, acks=1',
  single: 'single records',
  'single-synced': 'single records, synced',
} as const;

export const MEASUREMENTS: Readonly<Record<FigureName, (options: Options) => Measurement>> = {
  sale,
  spike,
  kafka: (options) => besideKafka(Object.keys(KAFKA_ROWS), 'best', options),
  // A round of reading is short, and the machine's speed drifts.
  reading: (options) => besideKafka(['consume'], 'neighbour', options),
  failover,
  followers,
};

function sale(options: Options): Measurement {
  const { fans, seats } = options.isSmall ? SMALL_SALE : { fans: 12_000, seats: 20_000 };
  const load = `seatlog load ${fanOptions(fans, options)} --seats ${seats}`;
  const command = options.pace === undefined ? load : `${load} --pace ${options.pace}`;
  return { command, run: (count) => repeat(count, () => rehearse(command, seats)) };
}

function spike({ isSmall }: Options): Measurement {
  const command = `seatlog load spike${isSmall ? ` ${SMALL_SPIKE}` : ''}`;
  const measure = (): Run => {
    const { figures, check, spike: hall } = reportOf(`${command} --json`) as LoadResult;
    if (check !== 'full') throw new Error('The stores were not audited');
    const seconds = (figures['buyers'] ?? 0) / (figures['offeredPerSecond'] ?? 1);
    return { ...figures, seconds, seats: hall?.seats, unsoldSeats: hall?.unsoldSeats };
  };
  return { command, run: (count) => repeat(count, measure) };
}

/** The round of Kafka by which a round of Seatlog is divided. The best one may be one of the warm-up. */
type Reference = 'best' | 'neighbour';

/** The runs are rounds on the same two clusters, because Kafka needs minutes to warm up. */
function besideKafka(
  rows: readonly string[],
  reference: Reference,
  { runs, maxWarmUp, isSmall }: Options,
): Measurement {
  const warmUpRounds = isSmall ? 0 : maxWarmUp;
  const command = `npm run bench -- kafka --rows ${rows.join()} --rounds ${runs} --max-warm-up ${warmUpRounds}`;
  const run = (count: number): Iterable<Run> => {
    const { results } = reportOf(command) as { readonly results: readonly KafkaRow[] };
    return repeat(count, (round) => Object.fromEntries(results.flatMap((row) => compare(row, round, reference))));
  };
  return { command, run };
}

function compare(row: KafkaRow, round: number, reference: Reference): (readonly [name: string, value: number])[] {
  const [own, peer] = row.pairs[round - 1] ?? [];
  if (own === undefined || peer === undefined) throw new Error(`The report lacks round ${round}`);
  const best = { recordsPerSecond: row.bestRecordsPerSecond.peer, cpuMicros: row.bestCpuMicros.peer };
  const kafka = reference === 'best' ? best : peer;
  const figures = {
    isWarm: Number(row.isWarm),
    rate: own.recordsPerSecond,
    rateRatio: own.recordsPerSecond / kafka.recordsPerSecond,
    cpuMicros: own.cpuMicros,
    cpuRatio: own.cpuMicros / kafka.cpuMicros,
    memory: own.memoryMiB,
    peerMemory: peer.memoryMiB,
    memoryRatio: own.memoryMiB / peer.memoryMiB,
    warmUpRounds: row.warmUpRounds,
  };
  return Object.entries(figures).map(([name, value]) => [`${row.row} ${name}`, value]);
}

function failover({ runs }: Options): Measurement {
  const command = `npm run bench -- kafka --rows failover --rounds ${runs}`;
  const run = (): Iterable<Run> => {
    const { ownMs, peerMs } = (reportOf(command) as { readonly failover: KafkaFailover }).failover;
    return ownMs.map((pauseMs, round) => ({ pauseMs, peerPauseMs: peerMs[round] }));
  };
  return { command, run };
}

function followers({ isSmall }: Options): Measurement {
  const command = `npm run bench -- followers${isSmall ? ' 2 20' : ''}`;
  const measure = (): Run => {
    const { baselinePercent, percent, baselineRecord, record } = reportOf(command) as FollowersReport;
    return {
      fewBrokers: baselineRecord.brokersMs,
      fewClient: baselineRecord.clientMs,
      fewIdle: baselinePercent,
      manyBrokers: record.brokersMs,
      manyClient: record.clientMs,
      manyIdle: percent,
    };
  };
  return { command, run: (count) => repeat(count, measure) };
}

function fanOptions(fans: number, { isSmall, mix }: Options): string {
  return `--fans ${fans} --seconds ${ARRIVAL_SECONDS}${isSmall ? ' --think 1s' : ''}${mix ? ` --mix ${mix}` : ''}`;
}

function rehearse(command: string, seats: number): Run {
  const { figures, check, ok } = reportOf(`${command} --json`) as LoadResult;
  if (check !== 'full') throw new Error('The stores were not audited');
  if (figures['allTakenMs'] === undefined) throw new Error('The fans did not take every seat');
  return { ...figures, fans: figures['buyers'], seats, missedThreshold: Number(!ok) };
}

function* repeat(count: number, measure: (number: number) => Run): Iterable<Run> {
  for (let number = 1; number <= count; number += 1) yield measure(number);
}
