/**
 * Checks the replicas of one partition after each of their steps, against the history of its committed records:
 *
 * - Each epoch has one leader, which has everything that was committed before.
 * - A leader commits only what all ISR members have, and nothing while the ISR is below its minimum.
 * - The high watermark of a leader never falls, and no replica has another record below its high watermark.
 * - A record of an idempotent producer is committed once, and each log knows the last one of each producer.
 * - A restart keeps the committed records, and compaction the last one of each key.
 * - An election by the logs loses no committed record that any replica still has.
 *
 * After an election that may lose records, the history is void. The logs are then only compared with each other.
 */
import assert from 'node:assert/strict';
import type { PartitionImage } from '@seatlog/metadata-quorum';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import { recordsOf, type StoredRecord } from './stored-records.ts';

/** What a replica had at its last check. `leaderEpoch` is -1 for a follower. */
interface Progress {
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly sizeBytes: number;
}

export interface ObservedBrokers {
  /** Returns undefined if the broker is down or has no such replica. */
  replica(broker: number, topic: string, index: number): ReadablePartition | undefined;
  /** A broker is observed only after its start, and may have committed records by then. */
  readonly isAnyStarting: boolean;
  readonly lossyBrokers: ReadonlySet<number>;
}

export class PartitionChecker {
  readonly topic: string;
  readonly name: string;
  /** The latest committed metadata. */
  image: PartitionImage;
  mayHaveLostRecords = false;
  /** Deleted records take the sequence numbers with them by which a broker recognizes a retry. */
  mayHaveDuplicates = false;
  /** A disk has a damaged batch below this offset. The checks do not read it, because the broker must find it itself. */
  damagedEnd = 0;
  /** A replica has deleted the records below this offset, so consumers may have skipped them. */
  deletedEnd = 0;
  /** The committed records by offset. */
  readonly history = new Map<number, StoredRecord>();
  readonly #brokers: ObservedBrokers;
  readonly #idempotentValues = new Set<string>();
  /** By leader epoch: the last offset that was committed in it. */
  readonly #lastCommits = new Map<number, number>();
  /** The brokers from which the partition has moved away. Each deletes its log when it learns of that. */
  readonly #formerReplicas = new Set<number>();
  /** By broker: the last committed offset that its log had when its process ended. */
  readonly #offsetsAtEnd = new Map<number, number>();
  readonly #leaders = new Map<number, number>();
  readonly #progress = new Map<number, Progress & { readonly replica: ReadablePartition }>();
  /** The leader epoch at the last check, and the offset from which the appends in it are unchecked. */
  readonly #appends = new WeakMap<ReadablePartition, readonly [number, number]>();
  /** By key: the offset of its last committed record. */
  readonly #latestOffsets = new Map<string, number>();
  /** By epoch and offset of a record: the epoch of the record before it. */
  readonly #previousEpochs = new Map<string, number>();

  constructor(topic: string, image: PartitionImage, brokers: ObservedBrokers) {
    this.topic = topic;
    this.name = `${topic}-${image.index}`;
    this.image = image;
    this.#brokers = brokers;
  }

  check(broker: number, replica: ReadablePartition): void {
    const { isLeader, highWatermark, log } = replica;
    this.deletedEnd = Math.max(this.deletedEnd, log.logStartOffset);
    this.#checkAppend(broker, replica);
    // A replica gets new metadata before the checker does, which then checks it again.
    if (replica.partitionEpoch > this.image.partitionEpoch) return;
    if (isLeader) this.checkMaximalIsr();
    if (log.logStartOffset > 0) this.mayHaveDuplicates = true;
    const leaderEpoch = isLeader ? replica.leaderEpoch : -1;
    const last = this.#progress.get(broker);
    const before = last?.replica === replica ? last : { leaderEpoch: -1, highWatermark: 0, sizeBytes: Infinity };
    this.#progress.set(broker, { replica, leaderEpoch, highWatermark, sizeBytes: log.sizeBytes });
    const where = `${this.name} on broker ${broker} in epoch ${replica.leaderEpoch}`;
    if (before.leaderEpoch !== leaderEpoch || before.highWatermark !== highWatermark)
      this.#checkProgress(broker, replica, before, where);
    // The log has been recovered, truncated or compacted.
    if (log.sizeBytes < before.sizeBytes) this.#verifyLog(replica, where);
    if (last === undefined || last === before || this.#brokers.lossyBrokers.has(broker)) return;
    if (this.mayHaveLostRecords || this.mayHaveDuplicates || this.#formerReplicas.has(broker)) return;
    assert(this.#holds(replica, last.highWatermark - 1), `a restart keeps the committed records: ${where}`);
  }

  onChange(previous: PartitionImage): void {
    const { leaderEpoch, replicas } = this.image;
    for (const id of previous.replicas) if (!replicas.includes(id)) this.#formerReplicas.add(id);
    if (this.mayHaveLostRecords || leaderEpoch !== previous.leaderEpoch) return;
    this.#checkIsr(this.lastCommittedOffset, this.name);
  }

  onBrokerEnd(broker: number): void {
    const replica = this.#replica(broker);
    if (replica === undefined || this.mayHaveLostRecords || this.#brokers.lossyBrokers.has(broker)) return;
    const last = this.#progress.get(broker);
    if (last?.replica === replica) this.#offsetsAtEnd.set(broker, last.highWatermark - 1);
  }

  /** F25: called after an election from outside the ISR and the ELR. The history stays valid if any replica has all of it. */
  checkRecovery(lastLeader: number): void {
    if (this.mayHaveLostRecords) return;
    const { leader, replicas } = this.image;
    const held = new Map(replicas.map((id) => [id, this.#lastHeldOffset(id)]));
    const surviving = Math.max(...held.values());
    const epoch = this.history.get(surviving)?.epoch ?? -1;
    // Only the log of the last leader can show that records of an old epoch were committed instead of later ones.
    const isRival = (id: number): boolean => {
      const log = this.#replica(id)?.log;
      const lastEpoch = log?.leaderEpochs.findLast(({ startOffset }) => startOffset < log.logEndOffset)?.epoch ?? -1;
      return held.get(id) !== surviving && lastEpoch > epoch;
    };
    const isUndecidable = held.get(lastLeader) !== surviving && replicas.some(isRival);
    assert(
      isUndecidable || this.#replica(leader) === undefined || held.get(leader) === surviving,
      `an election keeps the committed records that any replica has: ${this.name} elects ${leader} from ${JSON.stringify([...held])}`,
    );
    this.mayHaveLostRecords = isUndecidable || surviving < this.lastCommittedOffset;
  }

  /** R7: the leader waits for all ISR members that the controller knows, also if it has not heard of them yet. */
  checkMaximalIsr(): void {
    const { leader, leaderEpoch, partitionEpoch, isr } = this.image;
    const leading = this.#replica(leader);
    if (leading?.isLeader !== true || leading.leaderEpoch !== leaderEpoch || leading.partitionEpoch > partitionEpoch)
      return;
    const { maximalIsr } = leading.describeReplication();
    if (isr.every((id) => maximalIsr.includes(id))) return;
    assert.fail(`the maximal ISR contains the ISR of the controller: ${this.name} has ${maximalIsr.join()}`);
  }

  /** Whether compaction may remove the committed record. */
  isObsolete(offset: number): boolean {
    return offset < (this.#latestOffsets.get(this.history.get(offset)?.key ?? '') ?? -1);
  }

  get lastCommittedOffset(): number {
    return Math.max(-1, ...this.#lastCommits.values());
  }

  /** The offset from which all running replicas have the records. */
  get startOffset(): number {
    return Math.max(...this.image.replicas.map((id) => this.#replica(id)?.logStartOffset ?? 0));
  }

  /** Whether all replicas are in sync, and know that all their records are committed. */
  get hasConverged(): boolean {
    const { leader, isr, replicas, addingReplicas, removingReplicas } = this.image;
    const leading = this.#replica(leader);
    if (leading?.isLeader !== true || isr.length < replicas.length) return false;
    if (addingReplicas.length + removingReplicas.length > 0) return false;
    const end = leading.log.nextAppendOffset;
    return replicas.every((id) => this.#replica(id)?.highWatermark === end && this.#replica(id)?.logEndOffset === end);
  }

  /** The partition must have converged. */
  verifyReplicas(): void {
    const replicas = this.image.replicas.flatMap((id) => this.#replica(id) ?? []);
    for (const replica of replicas) this.#verifyLog(replica, this.name);
    const start = this.startOffset;
    const logs = replicas.map((replica) => this.#read(replica, start, Infinity));
    const isKept = ([offset]: [number, StoredRecord]): boolean => offset >= start && !this.isObsolete(offset);
    const kept = (records: Map<number, StoredRecord>) => new Map(records.entries().filter(isKept));
    if (!this.mayHaveLostRecords) {
      for (const log of logs)
        assert.deepEqual(kept(log), kept(this.history), `the replicas have all committed records: ${this.name}`);
    } else if (!replicas.some(isCompacted)) {
      for (const log of logs) assert.deepEqual(log, logs[0], `the replicas are equal: ${this.name}`);
    }
  }

  /** The last committed offset that a replica is known to have; -1 if there is none. */
  #lastHeldOffset(broker: number): number {
    const replica = this.#replica(broker);
    if (replica === undefined) {
      // A last leader that has cut off a damaged batch does not remember that after a second start.
      const isIntact = !this.#brokers.lossyBrokers.has(broker) && !this.#formerReplicas.has(broker);
      return isIntact && this.damagedEnd === 0 ? (this.#offsetsAtEnd.get(broker) ?? -1) : -1;
    }
    let offset = Math.min(this.lastCommittedOffset, replica.logEndOffset - 1);
    while (offset >= 0 && !this.#holds(replica, offset)) offset -= 1;
    return offset;
  }

  /** R28: a follower appends only what its current leader has. */
  #checkAppend(broker: number, replica: ReadablePartition): void {
    const { leaderId, leaderEpoch, log } = replica;
    const { logEndOffset, nextAppendOffset, latestLeaderEpoch } = log;
    const [epochBefore, endBefore = 0] = this.#appends.get(replica) ?? [];
    const checkedEnd = epochBefore === leaderEpoch ? Math.min(endBefore, nextAppendOffset) : nextAppendOffset;
    this.#appends.set(replica, [leaderEpoch, Math.max(checkedEnd, logEndOffset)]);
    if (leaderId === broker || logEndOffset <= checkedEnd || logEndOffset === log.logStartOffset) return;
    const leader = this.#replica(leaderId);
    if (leader?.leaderEpoch !== leaderEpoch || leader.logStartOffset >= logEndOffset || leader.log.failure !== null)
      return;
    const { epoch, endOffset } = leader.log.endOffsetForEpoch(latestLeaderEpoch);
    if (epoch === latestLeaderEpoch && endOffset >= logEndOffset) return;
    assert.fail(
      `a follower appends only the records of its leader: ${this.name} on broker ${broker} in epoch ${leaderEpoch}`,
    );
  }

  #checkProgress(broker: number, replica: ReadablePartition, before: Progress, where: string): void {
    const { isLeader, leaderEpoch, highWatermark } = replica;
    if (isLeader) assert(this.#leaders.getOrInsert(leaderEpoch, broker) === broker, `one leader per epoch: ${where}`);
    const records = this.#read(replica, before.highWatermark - 1, highWatermark);
    if (this.mayHaveLostRecords) return;
    if (isLeader && before.leaderEpoch !== leaderEpoch) this.#checkElection(replica, where);
    else if (isLeader) this.#checkCommit(replica, before, where);
    for (const [offset, record] of records) {
      if (!this.history.has(offset)) this.#commit(replica, offset, record, where);
      assert(this.#isCommitted(offset, record), `committed records never change: offset ${offset} of ${where}`);
    }
    if (isLeader && leaderEpoch === this.image.leaderEpoch) this.#checkIsr(highWatermark - 1, where);
  }

  #verifyLog(replica: ReadablePartition, where: string): void {
    const { log } = replica;
    const records = this.#read(replica, 0, Infinity);
    for (let offset = Math.max(log.logStartOffset, this.damagedEnd); offset < log.logEndOffset; offset += 1) {
      if (records.has(offset) || (isCompacted(replica) && (this.mayHaveLostRecords || this.isObsolete(offset))))
        continue;
      assert.fail(`a log lacks only obsolete records: offset ${offset} of ${where}`);
    }
    if (
      isCompacted(replica) ||
      this.mayHaveDuplicates ||
      log.nextAppendOffset > log.logEndOffset ||
      log.failure !== null
    )
      return;
    const sequences = new Map(records.values().map(({ producerId, sequence }) => [producerId, sequence]));
    sequences.delete(-1);
    for (const [id, sequence] of sequences) {
      const known = log.producers.find(({ producerId }) => producerId === id)?.lastSequence;
      assert(known === sequence, `a log knows the last sequence number of each producer: ${id} in ${where}`);
    }
  }

  #read(replica: ReadablePartition, start: number, end: number): Map<number, StoredRecord> {
    const records = recordsOf(replica, Math.max(start, this.damagedEnd), end);
    for (const [offset, { epoch }] of records) {
      const previous = records.get(offset - 1)?.epoch;
      if (previous === undefined || this.#previousEpochs.getOrInsert(`${epoch} ${offset}`, previous) === previous)
        continue;
      assert.fail(`logs that share a record share those before it: offset ${offset} of ${this.name}`);
    }
    return records;
  }

  #checkElection(leader: ReadablePartition, where: string): void {
    for (const [epoch, offset] of this.#lastCommits) {
      if (epoch >= leader.leaderEpoch) continue;
      assert(this.#holds(leader, offset), `a new leader has all committed records: ${where} lacks offset ${offset}`);
    }
  }

  #checkCommit(leader: ReadablePartition, before: Progress, where: string): void {
    assert(leader.highWatermark > before.highWatermark, `the high watermark of a leader never falls: ${where}`);
    assert(!isBelowMinIsr(leader), `nothing is committed below min.insync.replicas: ${where}`);
  }

  #commit({ isLeader, leaderEpoch }: ReadablePartition, offset: number, record: StoredRecord, where: string): void {
    assert(isLeader || this.#brokers.isAnyStarting, `only a leader commits: offset ${offset} of ${where}`);
    this.history.set(offset, record);
    this.#lastCommits.set(leaderEpoch, Math.max(offset, this.#lastCommits.get(leaderEpoch) ?? 0));
    if (record.key !== '') this.#latestOffsets.set(record.key, offset);
    if (record.producerId < 0 || this.mayHaveDuplicates) return;
    assert(!this.#idempotentValues.has(record.value), `a retry is written once: ${record.value} of ${where}`);
    this.#idempotentValues.add(record.value);
  }

  #checkIsr(offset: number, where: string): void {
    for (const id of this.image.isr) {
      const member = this.#replica(id);
      if (member === undefined || this.#holds(member, offset)) continue;
      assert.fail(`all ISR members have the committed records: broker ${id} lacks offset ${offset} of ${where}`);
    }
  }

  /** Logs that share a record also share all records before it. */
  #holds(replica: ReadablePartition, offset: number): boolean {
    if (offset < replica.logStartOffset || !this.history.has(offset)) return true;
    const record = this.#read(replica, offset, offset + 1).get(offset);
    if (record !== undefined) return this.#isCommitted(offset, record);
    return offset < replica.logEndOffset && (offset < this.damagedEnd || this.isObsolete(offset));
  }

  #isCommitted(offset: number, record: StoredRecord): boolean {
    const committed = this.history.get(offset);
    return committed?.value === record.value && committed.epoch === record.epoch;
  }

  #replica(broker: number): ReadablePartition | undefined {
    return this.#brokers.replica(broker, this.topic, this.image.index);
  }
}

function isCompacted({ log }: ReadablePartition): boolean {
  return log.config.cleanupPolicy !== 'delete';
}

/** Does not ask the replica, whose own answer is under test. */
export function isBelowMinIsr({ isr, replicas, config }: ReadablePartition): boolean {
  return isr.length < Math.min(config['min.insync.replicas'], replicas.length);
}

export function describe({
  leader,
  leaderEpoch,
  partitionEpoch,
  replicas,
  isr,
  elr,
  lastKnownElr,
}: PartitionImage): string {
  const sets = `replicas ${replicas.join()} isr ${isr.join()} elr ${elr.join()} last ${lastKnownElr.join()}`;
  return `epoch ${leaderEpoch}.${partitionEpoch} leader ${leader} ${sets}`;
}
