/**
 * Finds the position of each assigned partition: the group's committed offset, otherwise an end of the log. After a
 * change of leader it checks whether the log was truncated below the position (KIP-320). Runs in the background until
 * every partition has a valid position.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { backOff } from '../../backoff.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP, lookUpOffsets } from '../../cluster/offset-lookup.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { publishRetry } from '../../diagnostics.ts';
import { asClientError, KafkaClientError } from '../../errors.ts';
import type { TimeLimit } from '../../time-limit.ts';
import type { ConsumerSettings } from '../consumer-options.ts';
import { needsValidation } from './fetch-plan.ts';
import type { GroupOffsets } from '../group/group-offsets.ts';
import type { PartitionReader } from './partition-reader.ts';
import { partitionKey } from '../partition-sets.ts';

/** Time limit of an attempt in milliseconds. */
const ATTEMPT_TIMEOUT_MS = 30_000;

export interface PositionListener {
  onPositioned(): void;
  /** `autoOffsetReset` lets the reader begin at `offset`, which is the present end of its log. */
  onResetToEnd(reader: PartitionReader, offset: number): void;
  onError(error: KafkaClientError): void;
}

export class OffsetFetcher {
  readonly #cluster: Cluster;
  readonly #settings: ConsumerSettings;
  readonly #offsets: GroupOffsets | null;
  readonly #readers: () => readonly PartitionReader[];
  readonly #listener: PositionListener;
  #isRunning = false;
  #isClosed = false;

  constructor(
    cluster: Cluster,
    settings: ConsumerSettings,
    offsets: GroupOffsets | null,
    readers: () => readonly PartitionReader[],
    listener: PositionListener,
  ) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#offsets = offsets;
    this.#readers = readers;
    this.#listener = listener;
  }

  /** Starts the lookup for partitions whose position is missing or must be validated. */
  wake(): void {
    if (this.#isRunning || this.#isClosed) return;
    this.#isRunning = true;
    void this.#run().finally(() => {
      this.#isRunning = false;
    });
  }

  close(): void {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    const { settings } = this.#cluster;
    for (let failures = 0; !this.#isClosed && this.#pending().length > 0;) {
      try {
        await this.#updatePositions();
        failures = 0;
        this.#listener.onPositioned();
      } catch (cause) {
        const error = asClientError(cause);
        if (this.#isClosed) return;
        if (!error.retriable) {
          this.#listener.onError(error);
          return;
        }
        failures += 1;
        // A leader may have stopped. The partitions of other leaders do not wait for its successor.
        this.#cluster.requestRefresh();
        this.#listener.onPositioned();
        publishRetry(settings.clientId, 'position', error.code, failures);
        await backOff(settings, failures, { deadline: Infinity });
      }
    }
  }

  #pending(): PartitionReader[] {
    const { metadata } = this.#cluster;
    return this.#readers().filter(
      (reader) => !reader.isClosing && (!reader.hasPosition || needsValidation(reader, metadata)),
    );
  }

  async #updatePositions(): Promise<void> {
    const pending = this.#pending();
    await this.#seekToCommitted(pending.filter(({ start }) => start?.type === 'committed'));
    const toReset = pending.filter(({ start }) => start?.type === 'reset');
    // The lookup for a partition that does not exist would delay the others until its time limit.
    const missing = toReset.filter((reader) => this.#isMissing(reader));
    await this.#resetPositions(toReset.filter((reader) => !missing.includes(reader)));
    await Promise.all(pending.filter(({ hasPosition }) => hasPosition).map((reader) => this.#validate(reader)));
    if (missing[0] !== undefined) throw leaderUnknown(missing[0].topic, missing[0].partition);
  }

  #isMissing({ topic, partition }: PartitionReader): boolean {
    const known = this.#cluster.metadata.topic(topic);
    return known?.errorCode === ErrorCode.NONE && known.partitions.length > 0 && partition >= known.partitions.length;
  }

  async #seekToCommitted(readers: readonly PartitionReader[]): Promise<void> {
    if (readers.length === 0) return;
    const seekCount = readers.map((reader) => reader.seekCount);
    const stored = (await this.#offsets?.fetch(readers, this.#limit(), true)) ?? [];
    const storedByKey = new Map(stored.map((result) => [partitionKey(result), result]));
    readers.forEach((reader, index) => {
      // Ignore the result if there was a seek in the meantime.
      if (reader.seekCount !== seekCount[index]) return;
      const found = storedByKey.get(reader.key);
      if (found !== undefined && found.offset >= 0) {
        reader.committedOffset = found.offset;
        reader.seek({ type: 'offset', offset: found.offset, leaderEpoch: found.leaderEpoch });
      } else if (reader.firstTakenOffset !== null) {
        // The first transaction was aborted. A reset could skip its records.
        reader.seek({ type: 'offset', offset: reader.firstTakenOffset, leaderEpoch: -1 });
      } else {
        reader.seek({ type: 'reset', to: this.#settings.autoOffsetReset });
      }
    });
  }

  async #resetPositions(readers: readonly PartitionReader[]): Promise<void> {
    if (readers.length === 0) return;
    const queries = readers.map((reader) => {
      const to = reader.start?.type === 'reset' ? reader.start.to : 'none';
      if (to === 'none') throw missingOffset(reader);
      const { topic, partition } = reader;
      return { topic, partition, timestamp: to === 'earliest' ? EARLIEST_TIMESTAMP : LATEST_TIMESTAMP };
    });
    const seekCount = readers.map((reader) => reader.seekCount);
    const results = await lookUpOffsets(this.#cluster, queries, this.#settings.readCommitted, this.#limit());
    results.forEach(({ offset }, index) => {
      const reader = readers[index] as PartitionReader;
      if (reader.seekCount !== seekCount[index]) return;
      const { start } = reader;
      reader.seek({ type: 'offset', offset, leaderEpoch: -1 });
      // Before a requested end, the group may have records that nobody has processed (K21).
      if (start?.type === 'reset' && start.to === 'latest' && !start.isRequested)
        this.#listener.onResetToEnd(reader, offset);
    });
  }

  /**
   * Requests the end offset of the last fetched epoch from the new leader. Beyond it, the leader's log differs from
   * what was read.
   */
  async #validate(reader: PartitionReader): Promise<void> {
    const { metadata } = this.#cluster;
    if (!needsValidation(reader, metadata)) return;
    const { topic, partition, fetchOffset, fetchedEpoch, seekCount } = reader;
    const state = metadata.topic(topic)?.partitions[partition];
    if (state === undefined || state.leader < 0) throw leaderUnknown(topic, partition);
    const connection = await this.#cluster.controlConnection(state.leader);
    if (connection.versions.choose(apis.offsetForLeaderEpoch) === null) {
      reader.validatedEpoch = state.leaderEpoch;
      return;
    }
    const response = await connection.request(apis.offsetForLeaderEpoch, (version) => ({
      ...(version >= 3 ? { replicaId: -1 } : {}),
      topics: [
        {
          topic,
          partitions: [{ partition, currentLeaderEpoch: state.leaderEpoch, leaderEpoch: fetchedEpoch }],
        },
      ],
    }));
    const epochEnd = response.topics[0]?.partitions[0];
    if (epochEnd === undefined || epochEnd.errorCode !== ErrorCode.NONE) throw leaderUnknown(topic, partition);
    if (reader.seekCount !== seekCount) return;
    reader.validatedEpoch = state.leaderEpoch;
    const isTruncated = epochEnd.endOffset >= 0 && epochEnd.endOffset < fetchOffset;
    if (!isTruncated) return;
    if (this.#settings.autoOffsetReset === 'none') throw logTruncated(reader, epochEnd.endOffset);
    // The seek discards the buffer, so records below the new end that the loop has not received are fetched again.
    const offset = Math.min(epochEnd.endOffset, reader.position ?? Infinity);
    reader.seek({ type: 'offset', offset, leaderEpoch: offset === epochEnd.endOffset ? epochEnd.leaderEpoch : -1 });
    reader.validatedEpoch = state.leaderEpoch;
  }

  #limit(): TimeLimit {
    return { deadline: this.#cluster.settings.ports.clock.monotonic() + ATTEMPT_TIMEOUT_MS };
  }
}

function missingOffset({ topic, partition }: PartitionReader): KafkaClientError {
  return new KafkaClientError(
    'NO_COMMITTED_OFFSET',
    `${topic}-${partition} has no committed offset, and autoOffsetReset is 'none'`,
    {
      retriable: false,
      hint: "commit an offset first, or set autoOffsetReset to 'earliest' or 'latest'",
    },
  );
}

function leaderUnknown(topic: string, partition: number): KafkaClientError {
  return new KafkaClientError('LEADER_UNKNOWN', `${topic}-${partition} has no available leader`, {
    retriable: true,
    hint: 'the client retries automatically',
  });
}

function logTruncated({ topic, partition, fetchOffset }: PartitionReader, endOffset: number): KafkaClientError {
  return new KafkaClientError(
    'LOG_TRUNCATED',
    `${topic}-${partition} was read up to offset ${fetchOffset}, but the new leader has a different log from offset ${endOffset}`,
    {
      retriable: false,
      hint: 'the log was truncated below the position: seek to the offset from which to continue',
    },
  );
}
