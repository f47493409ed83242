/**
 * Groups and offsets of one `__consumer_offsets` partition, built by replaying its records from the oldest on. The
 * last record of a key wins, and a record without a value deletes the key.
 */
import {
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  decodeTransactionMarkerBatch,
  ProtocolError,
  visitRecords,
  splitPrefix,
} from '@seatlog/kafka-protocol';
import { CommittedOffsets } from '../offsets/committed-offsets.ts';
import { TransactionalOffsets } from '../offsets/transactional-offsets.ts';
import { decodeGroupSnapshot, GROUP_METADATA_KEY_TYPE, groupMetadataKey } from '../records/group-metadata-record.ts';
import {
  decodeCommittedOffset,
  LEGACY_OFFSET_COMMIT_KEY_TYPE,
  OFFSET_COMMIT_KEY_TYPE,
  offsetCommitKey,
} from '../records/offset-commit-record.ts';
import type { GroupSnapshot } from './group-snapshot.ts';
import { ReplayedConsumerGroups } from './replayed-consumer-groups.ts';

const KEY_VERSION = 0;
/** The last record type of Kafka's share and streams groups, which do not affect other groups. */
const MAX_KAFKA_KEY_TYPE = 23;

export interface LoadSummary {
  readonly records: number;
  /** Offset commit records, and the number of different keys (group, topic, partition) among them. */
  readonly commits: number;
  readonly uniqueKeys: number;
  readonly groups: number;
  readonly offsets: number;
  /** Records of types that this coordinator does not use, such as those of share groups. */
  readonly skipped: number;
  /** Records that could not be decoded; `firstProblem` is the error of the first one. */
  readonly unreadable: number;
  readonly firstProblem: string | null;
}

export class ReplayedState {
  readonly groups = new Map<string, GroupSnapshot>();
  readonly consumerGroups = new ReplayedConsumerGroups();
  readonly offsets = new CommittedOffsets();
  readonly transactionalOffsets = new TransactionalOffsets();
  readonly #keys = new Set<string>();
  #records = 0;
  #commits = 0;
  #skipped = 0;
  #unreadable = 0;
  #firstProblem: string | null = null;

  /** Applies the next batch. The offsets of a transaction are held back until its marker (X34). */
  replayBatch(batch: Uint8Array): void {
    if (batchIsControl(batch)) {
      const marker = decodeTransactionMarkerBatch(batch);
      if (marker !== null) this.transactionalOffsets.end(marker.producerId, marker.outcome, this.offsets);
      return;
    }
    const producerId = batchIsTransactional(batch) ? batchProducerId(batch) : null;
    visitRecords(batch, (record) => this.replay(record.key(), record.value(), producerId));
  }

  /**
   * Applies the next record without retaining its bytes. A malformed record is counted and skipped. Throws at a record
   * of a newer release, because groups would otherwise resume at older offsets.
   */
  replay(key: Uint8Array | null, value: Uint8Array | null, producerId: number | null = null): void {
    this.#records += 1;
    try {
      if (key === null) this.#skipped += 1;
      else this.#replayRecord(key, value, producerId);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      if (error.code === 'UNSUPPORTED_VERSION') throw newerRecord(error.message);
      this.#unreadable += 1;
      this.#firstProblem ??= error.message;
    }
  }

  summary(): LoadSummary {
    let offsets = 0;
    for (const groupId of this.offsets.groupIds()) offsets += [...this.offsets.of(groupId)].length;
    return {
      records: this.#records,
      commits: this.#commits,
      uniqueKeys: this.#keys.size,
      groups: this.groups.size + this.consumerGroups.groupIds().size,
      offsets,
      skipped: this.#skipped,
      unreadable: this.#unreadable,
      firstProblem: this.#firstProblem,
    };
  }

  #replayRecord(bytes: Uint8Array, value: Uint8Array | null, producerId: number | null): void {
    const { prefix: type, body } = splitPrefix(bytes);
    switch (type) {
      case LEGACY_OFFSET_COMMIT_KEY_TYPE:
      case OFFSET_COMMIT_KEY_TYPE:
        this.#replayOffsetCommit(body, value, producerId);
        return;
      case GROUP_METADATA_KEY_TYPE:
        this.#replayGroupMetadata(body, value);
        return;
      default:
        if (type > MAX_KAFKA_KEY_TYPE && value !== null) throw newerRecord(`record type ${type} is unknown`);
        if (!this.consumerGroups.replay(type, body, value)) this.#skipped += 1;
    }
  }

  #replayOffsetCommit(body: Uint8Array, value: Uint8Array | null, producerId: number | null): void {
    const { group, topic, partition } = offsetCommitKey.decode(body, KEY_VERSION);
    if (producerId === null) this.transactionalOffsets.supersede(group, { topic, partition });
    if (value === null) {
      this.offsets.remove(group, topic, partition);
      return;
    }
    const { prefix: version, body: content } = splitPrefix(value);
    const committed = decodeCommittedOffset(content, version);
    if (producerId === null) this.offsets.put(group, topic, partition, committed);
    else this.transactionalOffsets.add(producerId, group, { topic, partition, committed });
    this.#commits += 1;
    this.#keys.add(`${group.length}:${group}:${topic}/${partition}`);
  }

  #replayGroupMetadata(body: Uint8Array, value: Uint8Array | null): void {
    const { group } = groupMetadataKey.decode(body, KEY_VERSION);
    if (value === null) {
      this.groups.delete(group);
      return;
    }
    const { prefix: version, body: content } = splitPrefix(value);
    this.groups.set(group, decodeGroupSnapshot(content, version));
  }
}

function newerRecord(problem: string): Error {
  return new Error(`A newer release wrote to __consumer_offsets (${problem}). Start that release, or a later one.`);
}
