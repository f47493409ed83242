/**
 * Elects a leader by the logs of the replicas, if no member of the ISR or the ELR can lead (KIP-966, R20, F25).
 *
 * A broker that has crashed may have lost records, so it leaves the ISR and the ELR. After a power cut, both are empty.
 * The brokers then report their logs, and the most complete log wins:
 *
 * - By default, the election waits until the ISR and the ELR are empty, and for the logs of all replicas. It does
 *   without the log of a silent broker only if the last leader has provably kept all its records.
 * - With `unclean.leader.election.enable`, the election waits only for brokers that are running or starting.
 * - An operator's election waits for no broker.
 *
 * The partition is then RECOVERING, because all replicas may have lost the same records.
 */
import type { MetadataImage, PartitionImage, TopicImage } from '../image/metadata-image.ts';
import { isActive, isReplicaOffline, NO_LEADER } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult } from './controller-result.ts';
import { leadershipRules, syncsEachRecord } from './leadership-rules.ts';
import { buildPartitionChange } from './partition-change-builder.ts';
import { lastEpochOf, mostCompleteLogs, type ReplicaLog } from './replica-logs.ts';

/** Limits the records of one metadata change. */
const MAX_RECOVERIES = 1000;

/**
 * - `reporting`: the broker is running or starting, and reports its logs.
 * - `unheard`: this controller has not yet had the time to hear from the broker.
 * - `silent`: the broker is down, or does not report logs.
 */
export type ReporterState = 'reporting' | 'unheard' | 'silent';

export interface LogReports {
  /**
   * Returns what the current process of a broker has reported for the current leader epoch of a partition. Null means
   * that the broker cannot open the log.
   */
  logOf(brokerId: number, topicId: string, partition: PartitionImage): ReplicaLog | null | undefined;
  stateOf(brokerId: number): ReporterState;
}

export const noLogReports: LogReports = { logOf: () => undefined, stateOf: () => 'silent' };

export interface TopicPartitionImage {
  readonly topic: TopicImage;
  readonly partition: PartitionImage;
}

export interface RecoveryResult {
  readonly elected: readonly TopicPartitionImage[];
  /** The partitions that still have no leader. */
  readonly waiting: readonly TopicPartitionImage[];
  readonly hasMore: boolean;
}

/** Images share their unchanged topics, so each version of a topic is searched once. */
const leaderlessByTopic = new WeakMap<TopicImage, readonly TopicPartitionImage[]>();

export function leaderlessPartitions(image: MetadataImage): readonly TopicPartitionImage[] {
  return [...image.topics.values()].flatMap((topic) =>
    leaderlessByTopic.getOrInsertComputed(topic, () =>
      topic.partitions.filter(({ leader }) => leader === NO_LEADER).map((partition) => ({ topic, partition })),
    ),
  );
}

export function recoverPartitions(
  image: MetadataImage,
  reports: LogReports,
  schema: ConfigSchema,
): ControllerResult<RecoveryResult> {
  const records: MetadataRecord[] = [];
  const elected: TopicPartitionImage[] = [];
  const waiting: TopicPartitionImage[] = [];
  for (const leaderless of leaderlessPartitions(image)) {
    if (records.length >= MAX_RECOVERIES) return { records, response: { elected, waiting, hasMore: true } };
    const { topic, partition } = leaderless;
    const rules = leadershipRules(image, schema, topic.name);
    const recovery = new UncleanRecovery(image, leaderless, reports);
    const uncleanLeaders = rules.isUncleanElectionEnabled
      ? recovery.availableLeaders()
      : recovery.safeLeaders(syncsEachRecord(image, schema, topic.name));
    const record =
      uncleanLeaders.length === 0 ? null : buildPartitionChange(topic.id, partition, { uncleanLeaders }, rules);
    if (record !== null) records.push(record);
    (record === null ? waiting : elected).push(leaderless);
  }
  return { records, response: { elected, waiting, hasMore: false } };
}

/** The recovery of one partition. Its methods return the brokers that may lead, in assignment order. */
export class UncleanRecovery {
  readonly #image: MetadataImage;
  readonly #partition: PartitionImage;
  readonly #reports: LogReports;
  readonly #logs = new Map<number, ReplicaLog>();
  /** The replicas whose brokers have not reported on them. */
  readonly #unreported: number[] = [];
  readonly #lastLeader: number;

  constructor(image: MetadataImage, { topic, partition }: TopicPartitionImage, reports: LogReports) {
    this.#image = image;
    this.#partition = partition;
    this.#reports = reports;
    this.#lastLeader = partition.lastKnownElr.length === 1 ? (partition.lastKnownElr[0] ?? NO_LEADER) : NO_LEADER;
    for (const id of partition.replicas) {
      const log = reports.logOf(id, topic.id, partition);
      if (log === undefined) this.#unreported.push(id);
      else if (log !== null) this.#logs.set(id, log);
    }
  }

  /**
   * The replicas that have every committed record that any replica still has. `isSyncConfigured` applies to a last
   * leader that does not report its log.
   */
  safeLeaders(isSyncConfigured: boolean): readonly number[] {
    const { replicas, isr, elr } = this.#partition;
    if (isr.length + elr.length > 0) return [];
    const best = this.#logs.size === replicas.length ? this.#mostComplete(replicas) : [];
    if (best.some((id) => this.#canLead(id))) return best;
    if (this.#unreported.some((id) => this.#reports.stateOf(id) !== 'silent')) return [];
    const lastLeader = this.#lastLeader;
    if (this.#unreported.includes(lastLeader)) {
      return isSyncConfigured && this.#hasOriginalDisk(lastLeader) ? [lastLeader] : [];
    }
    return this.#isLastLeaderComplete()
      ? this.#mostComplete(
          replicas.filter((id) => this.#canLead(id)),
          true,
        )
      : [];
  }

  /** Like `forcedLeaders`, once the brokers that are running or starting have reported. */
  availableLeaders(): readonly number[] {
    const isDue = (id: number): boolean => {
      const state = this.#reports.stateOf(id);
      return state === 'reporting' || (state === 'unheard' && this.#canLead(id));
    };
    const isStarting = (id: number): boolean => this.#reports.stateOf(id) === 'reporting' && !this.#isActive(id);
    return this.#unreported.some(isDue) || this.#partition.replicas.some(isStarting) ? [] : this.forcedLeaders();
  }

  /** All replicas that can lead now, the best first. An unknown log is better than an empty one, unless its disk is new. */
  forcedLeaders(): readonly number[] {
    const available = this.#partition.replicas.filter((id) => this.#canLead(id));
    const withRecords = available.filter((id) => (this.#logs.get(id)?.logEndOffset ?? 0) > 0);
    const unknown = available.filter((id) => this.#unreported.includes(id));
    const empty = available.filter((id) => this.#logs.has(id));
    const best = this.#mostComplete(withRecords);
    return [...new Set([...best, ...unknown.filter((id) => this.#hasOriginalDisk(id)), ...unknown, ...empty])];
  }

  /** Says what each replica has, for an operator. */
  describe(): string {
    return this.#partition.replicas.map((id) => `Broker ${id} ${this.#describeReplica(id)}.`).join(' ');
  }

  #describeReplica(id: number): string {
    const { isr, elr } = this.#partition;
    const log = this.#logs.get(id);
    if (log !== undefined) {
      const epoch = lastEpochOf(log) < 0 ? '' : ` in leader epoch ${lastEpochOf(log)}`;
      const contents = log.logEndOffset === 0 ? 'has no records' : `ends at offset ${log.logEndOffset}${epoch}`;
      return this.#canLead(id) ? contents : `${contents}, but is offline`;
    }
    const problem = this.#unreported.includes(id) ? 'has not reported its log' : 'cannot open its log';
    const records = isr.includes(id) || elr.includes(id) ? 'had all committed records' : 'may have more records';
    return `${this.#isActive(id) ? problem : 'is not running'}, and ${records}`;
  }

  /** The log of the last leader decides between diverged logs if it is among them, or if `mustContinue` is set. */
  #mostComplete(ids: readonly number[], mustContinue = ids.includes(this.#lastLeader)): readonly number[] {
    const logs = new Map([...this.#logs].filter(([id]) => ids.includes(id)));
    return mostCompleteLogs(logs, mustContinue ? this.#logs.get(this.#lastLeader) : undefined);
  }

  /** An empty log proves nothing if its disk is new, or if another replica shows that the partition has had records. */
  #isLastLeaderComplete(): boolean {
    const log = this.#logs.get(this.#lastLeader);
    if (log?.isSynced !== true) return false;
    if (log.logEndOffset > 0) return true;
    return this.#hasOriginalDisk(this.#lastLeader) && this.#logs.values().every((other) => other.logEndOffset === 0);
  }

  #hasOriginalDisk(id: number): boolean {
    const { replicas, directories } = this.#partition;
    return this.#image.brokers.get(id)?.logDirs.includes(directories[replicas.indexOf(id)] ?? '') === true;
  }

  #isActive(id: number): boolean {
    return isActive(this.#image.brokers.get(id));
  }

  #canLead(id: number): boolean {
    return this.#isActive(id) && !isReplicaOffline(this.#partition, id);
  }
}
