/**
 * One fetch connection of a consumer to a broker, with its fetch session.
 *
 * A reader stays in its channel from one fetch to the next, so a quiet partition causes no work. The channel releases
 * a reader when something has happened to it. The `Fetcher` then decides again whether and where it is fetched.
 */
import { type apis, FetchSessionHandler, type RequestInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { MetadataCache } from '../../cluster/metadata-cache.ts';
import { awaitsNewRecords } from './fetch-plan.ts';
import type { PartitionReader, ReaderChannel } from './partition-reader.ts';

/** First version of Fetch that identifies topics by id. */
export const TOPIC_ID_VERSION = 13;

export class FetchChannel implements ReaderChannel {
  readonly purpose: string;
  readonly session = new FetchSessionHandler<PartitionReader>();
  state: 'idle' | 'opening' | 'fetching' | 'long-polling' = 'idle';
  readonly #metadata: MetadataCache;
  readonly #onReleased: (reader: PartitionReader) => void;
  readonly #readers = new Set<PartitionReader>();
  /** The readers that rule out a long poll. */
  readonly #behind = new Set<PartitionReader>();
  /** The readers that were added or released since the last request. */
  readonly #changed = new Set<PartitionReader>();
  readonly #toRelease = new Set<PartitionReader>();
  /** Time at which the first redirect of a reader to this broker expires. */
  #redirectExpiresAt = Infinity;
  #hasTopicIds = true;
  #topicField: 'topic' | 'topicId' = 'topicId';

  constructor(purpose: string, metadata: MetadataCache, onReleased: (reader: PartitionReader) => void) {
    this.purpose = purpose;
    this.#metadata = metadata;
    this.#onReleased = onReleased;
  }

  get readers(): ReadonlySet<PartitionReader> {
    return this.#readers;
  }

  get awaitsNewRecords(): boolean {
    return this.#behind.size === 0;
  }

  get hasTopicIds(): boolean {
    return this.#hasTopicIds;
  }

  /** The channel must be idle. */
  add(reader: PartitionReader): void {
    const topicId = this.#metadata.topic(reader.topic)?.topicId ?? null;
    this.#hasTopicIds = topicId !== null && (this.#hasTopicIds || this.#readers.size === 0);
    this.#redirectExpiresAt = Math.min(this.#redirectExpiresAt, reader.preferredReplica?.expiresAt ?? Infinity);
    reader.topicId ??= topicId;
    reader.channel = this;
    this.#readers.add(reader);
    this.#changed.add(reader);
    if (!awaitsNewRecords(reader)) this.#behind.add(reader);
  }

  release(reader: PartitionReader): void {
    if (!this.#readers.delete(reader)) return;
    reader.channel = null;
    this.#behind.delete(reader);
    this.#toRelease.delete(reader);
    if (this.session.has(reader)) this.#changed.add(reader);
    else this.#changed.delete(reader);
    this.#onReleased(reader);
  }

  releaseAfterFetch(reader: PartitionReader): void {
    if (this.state === 'idle') this.release(reader);
    else this.#toRelease.add(reader);
  }

  releaseAll(): readonly PartitionReader[] {
    const readers = [...this.#readers];
    for (const reader of readers) this.release(reader);
    this.#redirectExpiresAt = Infinity;
    return readers;
  }

  /** Returns the readers that are at the end of their partitions, and need nothing but the next record. */
  waitingReaders(): readonly PartitionReader[] {
    return [...this.#readers].filter((reader) => awaitsNewRecords(reader) && !this.#toRelease.has(reader));
  }

  /** Returns the session's part of the next request. */
  nextRequest(version: number): Pick<RequestInput<typeof apis.fetch>, 'topics'> {
    const topicField = version >= TOPIC_ID_VERSION ? 'topicId' : 'topic';
    if (topicField !== this.#topicField) {
      this.#topicField = topicField;
      this.session.restart();
      for (const reader of this.#readers) this.#changed.add(reader);
    }
    for (const reader of this.#changed) {
      if (reader.channel === this) this.#setPosition(reader);
      else this.session.delete(reader);
    }
    this.#changed.clear();
    return this.session.nextRequest(topicField);
  }

  endFetch(now: number): void {
    this.state = 'idle';
    if (now >= this.#redirectExpiresAt) this.releaseAll();
    for (const reader of this.#toRelease) this.release(reader);
  }

  #setPosition(reader: PartitionReader): void {
    const { topic, topicId, partition, fetchOffset, nextFetchBytes } = reader;
    this.session.set(reader, this.#topicField === 'topic' ? topic : (topicId ?? ZERO_UUID), {
      partition,
      fetchOffset,
      currentLeaderEpoch: this.#metadata.leaderEpochOf(topic, partition),
      partitionMaxBytes: nextFetchBytes,
    });
  }
}
