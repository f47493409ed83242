/**
 * Collects the logs that brokers report for partitions without a leader, and runs the unclean recovery after each
 * heartbeat (KIP-966). It logs what the partitions wait for.
 *
 * In KIP-966, the controller asks the brokers with GetReplicaLogInfo. Here each heartbeat carries the same facts, so the
 * controller needs no access to the brokers' listeners, and a new controller has all reports with the next heartbeats.
 * A report counts only for the broker epoch and the leader epoch in which it was made.
 */
import {
  type ConfigSchema,
  isActive,
  type LogReports,
  type MetadataImage,
  noLogReports,
  recoverPartitions,
  type ReporterState,
  type TopicPartitionImage,
  UncleanRecovery,
} from '@seatlog/metadata-quorum';
import type { Clock } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Logger } from '../logger.ts';
import type { ControllerTerm } from '../raft/metadata-quorum.ts';
import type { LeaderlessLog } from '../replicas/leaderless-logs.ts';

const MAX_LOGGED_PARTITIONS = 10;
const WARNING_INTERVAL_MS = 60_000;

export const WAITING_MESSAGE = 'Partitions have no leader, because an absent replica may have more records';
const WAITING_HINT =
  'Start the missing brokers. If they are lost, run kafka-leader-election.sh --election-type unclean, which gives up the records that only they have.';

export interface UncleanRecoveryOptions {
  readonly config: BrokerConfig;
  readonly schema: ConfigSchema;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface LogReport {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** True while the broker starts. */
  readonly wantFence: boolean;
  /** Null if the broker does not report logs. */
  readonly leaderlessLogs: readonly LeaderlessLog[] | null;
}

interface Reporter {
  readonly brokerEpoch: number;
  /** The time of the last heartbeat, or the time since which the first one is expected. */
  readonly sinceMs: number;
  readonly isStarting: boolean;
  /** By topic id and partition. Undefined before the first heartbeat. */
  readonly logs?: ReadonlyMap<string, LeaderlessLog> | null;
}

/** Reports belong to one term, because another controller may have elected leaders in between. */
const managers = new WeakMap<ControllerTerm, UncleanRecoveryManager>();

/** Call it after the heartbeat has been decided, so that a broker that it has unfenced can be elected. */
export function reportLogs(term: ControllerTerm | null, report: LogReport, options: UncleanRecoveryOptions): void {
  if (term === null) return;
  managers.getOrInsertComputed(term, () => new UncleanRecoveryManager(term, options)).onHeartbeat(report);
}

export function logReportsOf(term: ControllerTerm | null | undefined): LogReports {
  return (term && managers.get(term)?.reports) ?? noLogReports;
}

class UncleanRecoveryManager {
  readonly #term: ControllerTerm;
  readonly #options: UncleanRecoveryOptions;
  readonly #reporters = new Map<number, Reporter>();
  #nextWarningMs: number | null = null;

  constructor(term: ControllerTerm, options: UncleanRecoveryOptions) {
    this.#term = term;
    this.#options = options;
  }

  get reports(): LogReports {
    return this.#reportsFor(this.#term.writtenImage);
  }

  onHeartbeat({ brokerId, brokerEpoch, wantFence, leaderlessLogs }: LogReport): void {
    const { clock } = this.#options;
    if (this.#term.writtenImage.brokers.get(brokerId)?.epoch !== brokerEpoch) return;
    const logs = leaderlessLogs && new Map(leaderlessLogs.map((log) => [`${log.topicId}:${log.partitionIndex}`, log]));
    this.#reporters.set(brokerId, { brokerEpoch, sinceMs: clock.monotonic(), isStarting: wantFence, logs });
    this.#recover();
  }

  #recover(): void {
    const { schema, log } = this.#options;
    this.#term.change(
      (image) => {
        const reports = this.#reportsFor(image);
        const { records, response } = recoverPartitions(image, reports, schema);
        const { elected, waiting } = response;
        if (elected.length > 0) log.info('Electing leaders by their logs', describe(image, elected, reports));
        this.#warnIfWaiting(image, waiting, reports);
        return { records, response: response.hasMore };
      },
      (outcome) => {
        if (outcome.type === 'committed' && outcome.response) this.#recover();
      },
    );
  }

  /** The first warning comes after a session timeout, because brokers that start together need no operator. */
  #warnIfWaiting(image: MetadataImage, waiting: readonly TopicPartitionImage[], reports: LogReports): void {
    const { clock, log } = this.#options;
    const now = clock.monotonic();
    this.#nextWarningMs = waiting.length === 0 ? null : (this.#nextWarningMs ?? now + this.#sessionTimeoutMs);
    if (this.#nextWarningMs === null || now < this.#nextWarningMs) return;
    this.#nextWarningMs = now + WARNING_INTERVAL_MS;
    log.warn(WAITING_MESSAGE, { ...describe(image, waiting, reports), hint: WAITING_HINT });
  }

  get #sessionTimeoutMs(): number {
    return this.#options.config.values['broker.session.timeout.ms'];
  }

  #reportsFor(image: MetadataImage): LogReports {
    return {
      logOf: (brokerId, topicId, { index, leaderEpoch }) => {
        const log = this.#reporter(image, brokerId).logs?.get(`${topicId}:${index}`);
        if (log?.leaderEpoch !== leaderEpoch) return undefined;
        return log.logEndOffset < 0 ? null : log;
      },
      stateOf: (brokerId) => this.#stateOf(image, brokerId),
    };
  }

  #stateOf(image: MetadataImage, brokerId: number): ReporterState {
    const { sinceMs, isStarting, logs } = this.#reporter(image, brokerId);
    const isRunning = isActive(image.brokers.get(brokerId));
    const isRecent = this.#options.clock.monotonic() - sinceMs <= this.#sessionTimeoutMs;
    if (logs === undefined) return isRunning || isRecent ? 'unheard' : 'silent';
    return logs !== null && (isRunning || (isStarting && isRecent)) ? 'reporting' : 'silent';
  }

  /** Forgets the reports of an earlier process, whose disk the current one may not have. */
  #reporter(image: MetadataImage, brokerId: number): Reporter {
    const brokerEpoch = image.brokers.get(brokerId)?.epoch ?? -1;
    const known = this.#reporters.get(brokerId);
    if (known?.brokerEpoch === brokerEpoch) return known;
    const reporter = { brokerEpoch, sinceMs: this.#options.clock.monotonic(), isStarting: false };
    this.#reporters.set(brokerId, reporter);
    return reporter;
  }
}

function describe(image: MetadataImage, partitions: readonly TopicPartitionImage[], reports: LogReports) {
  return {
    count: partitions.length,
    partitions: partitions.slice(0, MAX_LOGGED_PARTITIONS).map((leaderless) => ({
      partition: `${leaderless.topic.name}-${leaderless.partition.index}`,
      replicas: new UncleanRecovery(image, leaderless, reports).describe(),
    })),
  };
}
