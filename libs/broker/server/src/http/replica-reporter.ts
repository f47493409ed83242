import { errorByCode } from '@seatlog/kafka-protocol';
import { isReplicaOffline, type MetadataImage } from '@seatlog/metadata-quorum';
import type { Cancel } from '@seatlog/runtime';
import type {
  BrokerChange,
  IsrChangeCause,
  PartitionChange,
  RecordTimes,
  ReplicaReport,
} from '@seatlog/view-contracts';
import type { PartitionObserver } from '../replicas/partition-observer.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import { OffsetTimes } from './offset-times.ts';

/** Changes are collected for this long, and the last state wins. */
const FLUSH_MS = 50;
const MAX_EPOCHS = 16;

interface WatchedReplica {
  report: ReplicaReport;
  segments: ReadonlySet<number>;
  /** Refused appends since the last report, by error code and acks. */
  readonly refusals: Map<string, Extract<PartitionChange, { type: 'refused' }>>;
  readonly logEnds: OffsetTimes;
  readonly highWatermarks: OffsetTimes;
}

/** Turns what the replicas of this broker do into events. It exists only while somebody is watching. */
export class ReplicaReporter implements PartitionObserver {
  readonly #services: BrokerServices;
  readonly #publish: (change: BrokerChange) => void;
  readonly #keepsTimes: boolean;
  readonly #watched = new Map<ReadablePartition, WatchedReplica>();
  readonly #changed = new Set<ReadablePartition>();
  readonly #unsubscribe: () => void;
  #cancelFlush: Cancel | null = null;

  constructor(services: BrokerServices, publish: (change: BrokerChange) => void) {
    this.#services = services;
    this.#publish = publish;
    this.#keepsTimes = services.config.values['seatlog.http.records'];
    this.#unsubscribe = services.metadata.subscribe((image, previous) => this.#reportMetadata(image, previous));
    for (const partition of services.replicas.partitions()) this.onEffects(partition);
    services.replicas.observe(this);
  }

  get reports(): readonly ReplicaReport[] {
    return Array.from(this.#watched.values(), ({ report }) => report);
  }

  timesOf(partition: ReadablePartition, offset: number): RecordTimes {
    const { logEnds, highWatermarks } = this.#watch(partition);
    const append = logEnds.passing(offset);
    const committedAt = highWatermarks.passing(offset)?.at ?? null;
    return { appendedAt: append?.at ?? null, committedAt, wasLeader: append?.isLeader ?? false };
  }

  stop(): void {
    this.#services.replicas.observe(null);
    this.#unsubscribe();
    this.#cancelFlush?.();
  }

  onEffects(partition: ReadablePartition): void {
    const { clock, timers } = this.#services;
    const { logEnds, highWatermarks } = this.#watch(partition);
    this.#changed.add(partition);
    this.#cancelFlush ??= timers.schedule(FLUSH_MS, () => this.#flush());
    if (!this.#keepsTimes) return;
    const { logEndOffset, highWatermark, isLeader } = partition;
    if (logEndOffset !== logEnds.latest) logEnds.add(logEndOffset, clock.now(), isLeader);
    if (highWatermark !== highWatermarks.latest) highWatermarks.add(highWatermark, clock.now(), isLeader);
  }

  onRefused(partition: ReadablePartition, errorCode: number, acks: number): void {
    const { refusals } = this.#watch(partition);
    const key = `${errorCode} ${acks}`;
    const count = (refusals.get(key)?.count ?? 0) + 1;
    refusals.set(key, { type: 'refused', error: errorByCode(errorCode).name, acks, count });
    this.onEffects(partition);
  }

  #watch(partition: ReadablePartition): WatchedReplica {
    let watched = this.#watched.get(partition);
    if (watched === undefined) {
      watched = {
        report: reportOf(partition),
        segments: segmentsOf(partition),
        refusals: new Map(),
        logEnds: new OffsetTimes(),
        highWatermarks: new OffsetTimes(),
      };
      this.#watched.set(partition, watched);
    }
    return watched;
  }

  #flush(): void {
    this.#cancelFlush = null;
    const reports: ReplicaReport[] = [];
    for (const partition of this.#changed) {
      const current = this.#services.replicas.partition(partition.topic, partition.index);
      if (current === partition) reports.push(this.#update(partition));
      else this.#watched.delete(partition);
      if (current === undefined) this.#report(partition, { type: 'removed' });
    }
    this.#changed.clear();
    if (reports.length > 0) this.#publish({ type: 'moved', reports });
  }

  #update(partition: ReadablePartition): ReplicaReport {
    const watched = this.#watch(partition);
    const { lastTruncation } = partition;
    if (lastTruncation !== null && lastTruncation !== watched.report.lastTruncation) {
      this.#report(partition, { type: 'truncated', ...lastTruncation });
    }
    const segments = segmentsOf(partition);
    for (const baseOffset of segments) {
      if (!watched.segments.has(baseOffset)) this.#report(partition, { type: 'segment', baseOffset, change: 'rolled' });
    }
    for (const baseOffset of watched.segments) {
      if (!segments.has(baseOffset)) this.#report(partition, { type: 'segment', baseOffset, change: 'deleted' });
    }
    for (const refusal of watched.refusals.values()) this.#report(partition, refusal);
    watched.refusals.clear();
    watched.segments = segments;
    watched.report = reportOf(partition);
    return watched.report;
  }

  /** Called after the replicas have applied the image. */
  #reportMetadata(image: MetadataImage, previous: MetadataImage): void {
    if (image.topics === previous.topics) return;
    for (const partition of this.#watched.keys()) {
      const [before, after] = [previous, image].map(
        ({ topics }) => topics.get(partition.topic)?.partitions[partition.index],
      );
      if (before === undefined || after === undefined || before === after) continue;
      const { leader, leaderEpoch, partitionEpoch, isr } = after;
      const removed = before.isr.find((id) => !isr.includes(id));
      if (removed !== undefined || isr.length > before.isr.length) {
        const cause =
          removed === undefined ? 'caught-up' : shrinkCause(removed, isReplicaOffline(after, removed), image, previous);
        this.#report(partition, { type: 'isr', from: before.isr, to: isr, cause, partitionEpoch });
      }
      if (leader !== before.leader) {
        this.#report(partition, {
          type: 'leader',
          leader: orNull(leader),
          previousLeader: orNull(before.leader),
          leaderEpoch,
          partitionEpoch,
        });
      }
    }
  }

  #report({ topic, index }: ReadablePartition, change: PartitionChange | { readonly type: 'removed' }): void {
    this.#publish({ ...change, topic, partition: index });
  }
}

function shrinkCause(
  brokerId: number,
  isOffline: boolean,
  image: MetadataImage,
  previous: MetadataImage,
): IsrChangeCause {
  const broker = image.brokers.get(brokerId);
  if (broker === undefined) return 'fenced';
  if (broker.epoch !== previous.brokers.get(brokerId)?.epoch) return 'restarted';
  if (broker.inControlledShutdown) return 'stopping';
  if (broker.fenced) return 'fenced';
  return isOffline ? 'offline' : 'lag';
}

const orNull = (brokerId: number): number | null => (brokerId < 0 ? null : brokerId);

function segmentsOf({ log }: ReadablePartition): ReadonlySet<number> {
  return new Set(log.describeSegments().map(({ baseOffset }) => baseOffset));
}

function reportOf(partition: ReadablePartition): ReplicaReport {
  const { topic, leaderId, leaderEpoch, partitionEpoch, replicas, isr, log } = partition;
  return {
    topic,
    partition: partition.index,
    leader: orNull(leaderId),
    leaderEpoch,
    partitionEpoch,
    replicas,
    isr,
    minIsr: partition.config['min.insync.replicas'],
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    sizeBytes: log.sizeBytes,
    epochs: log.leaderEpochs.slice(-MAX_EPOCHS),
    lastTruncation: partition.lastTruncation,
    followers: partition.describeReplication().followers,
  };
}
