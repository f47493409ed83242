/** The commands behind the published figures, and the numbers that are taken from their reports. */
import type { LoadResult } from '@seatlog/load-tests';
import type { FollowersReport } from '../followers.ts';
import type { KafkaRow } from '../kafka.ts';
import type { CrowdsReport } from '../sale/crowds.ts';
import { reportOf } from './commands.ts';

export const FIGURE_NAMES = ['sale', 'spike', 'kafka', 'followers'] as const;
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
const CROWD_SECONDS = 10;
/** More than the shop accepts on two fast cores, because a figure would otherwise only show the load. */
const crowdRate = ({ isSmall }: Options): number => (isSmall ? 20 : 3000);
/** Two slow cores, which also run the fans, do not reliably give 12,000 of them a place within half a minute. */
export const ARRIVAL_SECONDS = 60;

export const MEASUREMENTS: Readonly<Record<FigureName, (options: Options) => Measurement>> = {
  sale,
  spike,
  kafka,
  followers,
};

function sale(options: Options): Measurement {
  const { fans, seats } = options.isSmall ? SMALL_SALE : { fans: 12_000, seats: 20_000 };
  const load = `seatlog load ${fanOptions(fans, options)} --seats ${seats}`;
  const command = options.pace === undefined ? load : `${load} --pace ${options.pace}`;
  return { command, run: (count) => repeat(count, () => rehearse(command, seats)) };
}

/** The runs are rounds in which the same shop and the same minimal sale take turns. */
function spike(options: Options): Measurement {
  const rate = crowdRate(options);
  const rates = Array.from({ length: options.runs }, () => rate).join();
  const command = `npm run bench -- overload --crowd --rates ${rates} --seconds ${CROWD_SECONDS}`;
  const run = (count: number): Iterable<Run> => {
    const { shop, minimal } = reportOf(command) as CrowdsReport;
    return shop.slice(0, count).map((own, round) => ({
      rate,
      ownAccepted: own.acceptedPerSecond,
      ownP99Ms: own.waitMs.p99,
      ownUnserved: own.noResponse,
      peerAccepted: minimal[round]?.acceptedPerSecond,
      peerP99Ms: minimal[round]?.waitMs.p99,
      peerUnserved: minimal[round]?.noResponse,
    }));
  };
  return { command, run };
}

/** The runs are rounds on the same two clusters, because Kafka needs minutes to warm up. */
function kafka({ runs, maxWarmUp, isSmall }: Options): Measurement {
  const warmUpRounds = isSmall ? 0 : maxWarmUp;
  const command = `npm run bench -- kafka --rows acks-all,consume --rounds ${runs} --max-warm-up ${warmUpRounds}`;
  const run = (count: number): Iterable<Run> => {
    const [write, read] = (reportOf(command) as { readonly results: readonly KafkaRow[] }).results;
    return repeat(count, (round) => ({ ...compare('write', write, round), ...compare('read', read, round) }));
  };
  return { command, run };
}

/** The ratios compare a round of Seatlog with Kafka's best round, which may be one of the warm-up. */
function compare(name: string, row: KafkaRow | undefined, round: number): Run {
  const [own, peer] = row?.pairs[round - 1] ?? [];
  if (row === undefined || own === undefined || peer === undefined) throw new Error(`The report lacks round ${round}`);
  return {
    [`${name}IsWarm`]: Number(row.isWarm),
    [`${name}Own`]: own.recordsPerSecond,
    [`${name}Peer`]: peer.recordsPerSecond,
    [`${name}PeerBest`]: row.bestRecordsPerSecond.peer,
    [`${name}Ratio`]: own.recordsPerSecond / row.bestRecordsPerSecond.peer,
    [`${name}CpuRatio`]: own.cpuMicros / row.bestCpuMicros.peer,
    [`${name}OwnMemory`]: own.memoryMiB,
    [`${name}PeerMemory`]: peer.memoryMiB,
    [`${name}MemoryRatio`]: own.memoryMiB / peer.memoryMiB,
    [`${name}WarmUpRounds`]: row.warmUpRounds,
    [`${name}CompilerPercent`]: (100 * peer.compilerMicros) / peer.cpuMicros,
  };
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
