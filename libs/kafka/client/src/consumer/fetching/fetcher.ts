/**
 * Prefetches the assigned partitions. Each broker has at most two fetches in flight, on separate connections and for
 * different partitions: while one waits for new records, the other fetches partitions that have some. A partition is
 * not fetched while enough of it is buffered, and none are fetched while the buffer is full.
 *
 * Each connection is a `FetchChannel`, which keeps its quiet partitions. Only the others are planned for each fetch.
 *
 * One of the two fetches may be a long poll, so that an idle consumer sleeps. The other connection keeps the short wait,
 * because a seek or a new partition must not wait for the long poll to end.
 *
 * A consumer with a `rackId` may be redirected to a replica in its rack (KIP-392). It reads from that replica until
 * the metadata expires, and returns to the leader after any error. Errors of the replica itself are not reported,
 * because it may only be behind the leader: an offset can be out of range there and valid at the leader.
 */
import { apis, ErrorCode, errorByCode, type ResponseOf } from '@seatlog/kafka-protocol';
import { retryPauseMs } from '../../backoff.ts';
import { brokerError } from '../../broker-error.ts';
import type { ManagedConnection } from '../../cluster/managed-connection.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { publishRetry } from '../../diagnostics.ts';
import { asClientError, KafkaClientError } from '../../errors.ts';
import type { BrokerConnection } from '../../network/broker-connection.ts';
import type { Cancel } from '../../ports.ts';
import { within } from '../../time-limit.ts';
import { closeFetchSessions } from './close-fetch-sessions.ts';
import type { ConsumerSettings } from '../consumer-options.ts';
import { FetchChannel, TOPIC_ID_VERSION } from './fetch-channel.ts';
import { brokerFor, isTopicRecreated, needsValidation, planFetches } from './fetch-plan.ts';
import { CORRUPTION_HINT } from './fetched-block.ts';
import { OutOfRangeCheck } from './out-of-range-check.ts';
import { partitionKey } from '../partition-sets.ts';
import type { PartitionReader } from './partition-reader.ts';
import type { TopicPartition } from '../types.ts';

/** A silent broker is noticed only when its response is due, so a poll is shorter if another broker could take over. */
const LONG_POLL_MS = { oneBroker: 10_000, severalBrokers: 1500 };
/** A shutdown does not wait longer for the end of the sessions, because a broker also evicts abandoned ones. */
const CLOSE_SESSIONS_MS = 500;

export interface FetcherListener {
  /** New records may be buffered. */
  onRecords(): void;
  /** Some positions must be looked up or validated. */
  onPositionsNeeded(): void;
  /** The position of this reader belongs to a deleted topic, and a new one has its name. */
  onTopicRecreated(reader: PartitionReader): void;
  onError(error: KafkaClientError): void;
}

type FetchPartitionData = ResponseOf<typeof apis.fetch>['responses'][number]['partitions'][number];

export class Fetcher {
  /** The readers that may have records. The loop removes those that have none. */
  readonly buffered = new Set<PartitionReader>();
  readonly #cluster: Cluster;
  readonly #settings: ConsumerSettings;
  readonly #purpose: string;
  readonly #listener: FetcherListener;
  readonly #readers = new Map<string, PartitionReader>();
  /** The readers that are in no channel. Paused ones are dropped until they are planned again. */
  readonly #unplanned = new Set<PartitionReader>();
  readonly #channelsByBroker = new Map<number, readonly [FetchChannel, FetchChannel]>();
  readonly #outOfRange: OutOfRangeCheck;
  readonly #stopListening: () => void;
  #failures = 0;
  #isPumpScheduled = false;
  #cancelBackoff: Cancel | null = null;
  #isClosed = false;
  /** A partition has returned an error since the last metadata response, so its topic may have been deleted. */
  isMetadataInDoubt = false;

  constructor(cluster: Cluster, settings: ConsumerSettings, purpose: string, listener: FetcherListener) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#purpose = purpose;
    this.#listener = listener;
    this.#outOfRange = new OutOfRangeCheck(cluster, {
      onOutOfRange: (reader) => this.#resetPosition(reader),
      onLeaderFound: () => this.wake(),
    });
    this.#stopListening = cluster.onMetadata(() => {
      this.isMetadataInDoubt = false;
      this.#releaseMoved();
      this.#checkPositions(this.#readers.values());
      for (const reader of this.#readers.values()) this.replan(reader);
      this.pump();
    });
  }

  get readers(): readonly PartitionReader[] {
    return [...this.#readers.values()];
  }

  reader(partition: TopicPartition): PartitionReader | undefined {
    return this.#readers.get(partitionKey(partition));
  }

  add(reader: PartitionReader): void {
    this.remove(reader);
    this.#readers.set(reader.key, reader);
    this.#unplanned.add(reader);
    this.#cluster.trackTopic(reader.topic);
    this.wake();
  }

  remove(partition: TopicPartition): void {
    const reader = this.reader(partition);
    if (reader === undefined) return;
    reader.channel?.release(reader);
    this.#readers.delete(reader.key);
    this.#unplanned.delete(reader);
    this.#outOfRange.remove(reader);
    this.buffered.delete(reader);
  }

  setPaused(reader: PartitionReader, isPaused: boolean): void {
    if (reader.isPaused === isPaused) return;
    reader.isPaused = isPaused;
    this.replan(reader);
  }

  /** Has `pump()` decide again whether and where the partition is fetched, after the fetch in flight. */
  replan(reader: PartitionReader): void {
    if (reader.channel === null) this.#unplanned.add(reader);
    else reader.channel.releaseAfterFetch(reader);
  }

  /** Schedules `pump()` for the end of the current event loop turn. */
  wake(): void {
    if (this.#isPumpScheduled || this.#isClosed) return;
    this.#isPumpScheduled = true;
    this.#cluster.settings.ports.turns.defer(() => {
      this.#isPumpScheduled = false;
      this.pump();
    });
  }

  pump(): void {
    if (this.#isClosed || this.#readers.size === 0) return;
    this.#checkPositions(this.#unplanned);
    let freeBytes = this.#settings.maxBufferedBytes;
    for (const { bufferedBytes } of this.buffered) freeBytes -= bufferedBytes;
    if (freeBytes <= 0) return;
    const plan = planFetches(this.#unplanned, this.#cluster.metadata, this.#now());
    if (plan.hasMissingLeader) this.#cluster.requestRefresh();
    for (const [broker, readers] of plan.byBroker) this.#place(broker, readers);
    for (const [broker, [first, second]] of this.#channelsByBroker) {
      this.#maybeFetch(broker, first, second, freeBytes);
      this.#maybeFetch(broker, second, first, freeBytes);
    }
    this.#wakeAfterBackoff(plan.backoffEndsAt);
  }

  /** Stops fetching at once. Then ends the fetch sessions, until the deadline at most, and closes the connections. */
  async close(reason: KafkaClientError, deadline: number): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopListening();
    this.#outOfRange.clear();
    this.#cancelBackoff?.();
    const closing = Array.from(this.#channelsByBroker, ([broker, channels]) =>
      closeFetchSessions(this.#cluster, broker, channels, `${this.#purpose}-spare`),
    );
    const limit = { deadline: Math.min(deadline, this.#now() + CLOSE_SESSIONS_MS) };
    await within(Promise.allSettled(closing), limit, this.#cluster.settings.ports, () => reason).catch(() => undefined);
    for (const slot of [0, 1, 'spare']) this.#cluster.closeConnections(`${this.#purpose}-${slot}`, reason);
  }

  /** A partition with a new leader does not wait for its fetch in flight, because the old leader may never respond. */
  #releaseMoved(): void {
    const now = this.#now();
    for (const [broker, channels] of this.#channelsByBroker) {
      for (const reader of channels.flatMap(({ readers }) => [...readers])) {
        if (![broker, -1].includes(brokerFor(reader, this.#cluster.metadata, now))) reader.channel?.release(reader);
      }
    }
  }

  #checkPositions(readers: Iterable<PartitionReader>): void {
    const { metadata } = this.#cluster;
    let needsPositions = false;
    for (const reader of readers) {
      if (!reader.isClosing && isTopicRecreated(reader, metadata)) this.#listener.onTopicRecreated(reader);
      if (!reader.hasPosition || needsValidation(reader, metadata)) needsPositions = true;
      else if (reader.isPaused) this.#unplanned.delete(reader);
    }
    if (needsPositions) this.#listener.onPositionsNeeded();
  }

  /** Adds the readers to an idle channel. The larger one is preferred, so that the other one stays free. */
  #place(broker: number, readers: readonly PartitionReader[]): void {
    const channels = this.#channelsByBroker.getOrInsertComputed(broker, () => [
      this.#newChannel(0),
      this.#newChannel(1),
    ]);
    const [first, second] = channels;
    const prefersSecond = second.state === 'idle' && second.readers.size > first.readers.size;
    const channel = first.state !== 'idle' || prefersSecond ? second : first;
    if (channel.state === 'idle') this.#move(readers, channel);
  }

  #newChannel(slot: number): FetchChannel {
    return new FetchChannel(`${this.#purpose}-${slot}`, this.#cluster.metadata, (reader) =>
      this.#unplanned.add(reader),
    );
  }

  #move(readers: readonly PartitionReader[], channel: FetchChannel): void {
    for (const reader of readers) {
      reader.channel?.release(reader);
      this.#unplanned.delete(reader);
      channel.add(reader);
    }
  }

  /**
   * A long poll takes over the idle partitions of the other channel, which would otherwise keep polling for them. Only
   * the larger channel polls long, so that many quiet partitions do not move back and forth.
   */
  #maybeFetch(broker: number, channel: FetchChannel, other: FetchChannel, freeBytes: number): void {
    if (channel.state !== 'idle' || channel.readers.size === 0 || this.#isClosed) return;
    const slot = this.#cluster.managedConnection(channel.purpose, broker);
    if (slot.connection === null) {
      this.#open(slot, channel);
      return;
    }
    const mayPollLong = this.#settings.allowsLongPolls && other.state !== 'long-polling';
    const isLongPoll = mayPollLong && channel.awaitsNewRecords && channel.readers.size >= other.readers.size;
    if (isLongPoll) this.#move(other.waitingReaders(), channel);
    channel.state = isLongPoll ? 'long-polling' : 'fetching';
    this.#fetch(channel, slot.connection, freeBytes);
  }

  #open(slot: ManagedConnection, channel: FetchChannel): void {
    const readers = channel.releaseAll();
    channel.state = 'opening';
    slot.open().then(
      () => {
        channel.state = 'idle';
        this.pump();
      },
      (cause: unknown) => {
        channel.state = 'idle';
        for (const reader of readers) reader.preferredReplica = null;
        if (this.#isClosed) return;
        const error = asClientError(cause);
        if (error.retriable) this.#cluster.requestRefresh();
        else this.#listener.onError(error);
      },
    );
  }

  #fetch(channel: FetchChannel, connection: BrokerConnection, freeBytes: number): void {
    const { requestTimeoutMs } = this.#cluster.settings;
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, readCommitted, rackId } = this.#settings;
    const maxPollMs = this.#cluster.metadata.brokers.size > 1 ? LONG_POLL_MS.severalBrokers : LONG_POLL_MS.oneBroker;
    // A long poll does not extend the timeout, so a broker that hangs is noticed just as soon.
    const longPollMs = channel.state === 'long-polling' ? Math.min(maxPollMs, Math.floor(requestTimeoutMs / 3)) : 0;
    try {
      const version = connection.versions.require(apis.fetch, channel.hasTopicIds ? undefined : TOPIC_ID_VERSION - 1);
      const body = {
        maxWaitMs: Math.max(longPollMs, fetchMaxWaitMs),
        minBytes: fetchMinBytes,
        maxBytes: Math.min(fetchMaxBytes, freeBytes),
        isolationLevel: readCommitted ? 1 : 0,
        rackId,
        ...channel.nextRequest(version),
      };
      connection.call(
        apis.fetch,
        version,
        body,
        (error, response) => {
          if (this.#isClosed) return;
          if (response === null) this.#fetchFailed(channel, error);
          else this.#handleResponse(channel, response);
        },
        { timeoutMs: requestTimeoutMs + fetchMaxWaitMs, maxWaitMs: body.maxWaitMs },
      );
    } catch (cause) {
      const error = asClientError(cause);
      if (error.retriable) this.#fetchFailed(channel, error);
      else this.#listener.onError(error);
    }
  }

  #fetchFailed(channel: FetchChannel, error: KafkaClientError | null): void {
    this.#failures += 1;
    channel.session.restart();
    for (const reader of channel.releaseAll()) {
      reader.preferredReplica = null;
      this.#backOff(reader, error?.code ?? '');
    }
    channel.endFetch(this.#now());
    this.#cluster.requestRefresh();
    this.wake();
  }

  #handleResponse(channel: FetchChannel, response: ResponseOf<typeof apis.fetch>): void {
    if (!channel.session.handleResponse(response)) {
      this.#fetchFailed(channel, brokerError(response.errorCode, { summary: 'fetch failed' }));
      return;
    }
    this.#failures = 0;
    for (const { topic, topicId, partitions } of response.responses) {
      for (const partitionData of partitions) {
        const reader = channel.session.readerOf(topic === '' ? topicId : topic, partitionData.partitionIndex);
        if (reader?.channel === channel) {
          channel.release(reader);
          this.#handlePartition(reader, partitionData);
        } else reader?.raiseHighWatermark(partitionData.highWatermark);
      }
    }
    channel.endFetch(this.#now());
    // Send the next fetch before this response is decoded.
    this.pump();
    this.#listener.onRecords();
  }

  #handlePartition(reader: PartitionReader, partitionData: FetchPartitionData): void {
    const { errorCode, currentLeader, divergingEpoch } = partitionData;
    if (partitionData.preferredReadReplica >= 0) {
      this.#redirect(reader, partitionData.preferredReadReplica);
      return;
    }
    if (errorCode === ErrorCode.NONE && divergingEpoch.epoch < 0) {
      const result = reader.addResponse(partitionData, this.#settings.fetchMaxBytes);
      if (reader.hasRecords) this.buffered.add(reader);
      if (result === 'corrupt') this.#onCorruption(reader, 'the fetched data is corrupt, or older than Kafka 0.11');
      else if (result === 'too-large') this.#listener.onError(batchTooLarge(reader));
      return;
    }
    if (errorCode !== ErrorCode.NONE && reader.preferredReplica !== null) {
      reader.preferredReplica = null;
      this.#backOff(reader, errorByCode(errorCode).name);
      return;
    }
    if (errorCode === ErrorCode.CORRUPT_MESSAGE) {
      this.#onCorruption(reader, 'the broker has found a corrupt batch');
      return;
    }
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      this.#outOfRange.add(reader);
      return;
    }
    if (errorByCode(errorCode).retriable || errorCode === ErrorCode.UNKNOWN_SERVER_ERROR) {
      const { metadata } = this.#cluster;
      this.isMetadataInDoubt = true;
      metadata.updateLeader(reader.topic, reader.partition, currentLeader.leaderId, currentLeader.leaderEpoch);
      this.#backOff(reader, errorByCode(errorCode).name);
      this.#cluster.requestRefresh();
      return;
    }
    this.#listener.onError(
      brokerError(errorCode, { summary: `${reader.topic}-${reader.partition} cannot be fetched` }),
    );
  }

  #resetPosition(reader: PartitionReader): void {
    if (this.#settings.autoOffsetReset === 'none') {
      const summary = `offset ${reader.fetchOffset} of ${reader.topic}-${reader.partition} is out of range`;
      this.#listener.onError(brokerError(ErrorCode.OFFSET_OUT_OF_RANGE, { summary }));
      return;
    }
    reader.seek({ type: 'reset', to: this.#settings.autoOffsetReset });
    this.#listener.onPositionsNeeded();
  }

  #onCorruption(reader: PartitionReader, detail: string): void {
    this.#backOff(reader, 'CORRUPT_MESSAGE');
    if (!reader.countCorruption()) return;
    const message = `${reader.topic}-${reader.partition} at ${reader.fetchOffset}: ${detail}`;
    this.#listener.onError(
      new KafkaClientError('CORRUPT_MESSAGE', message, { retriable: false, hint: CORRUPTION_HINT }),
    );
  }

  #redirect(reader: PartitionReader, node: number): void {
    const { metadata, settings } = this.#cluster;
    reader.preferredReplica = { node, expiresAt: this.#now() + settings.metadataMaxAgeMs };
    if (metadata.brokers.has(node)) return;
    // The replica is newer than our metadata. Back off, because until the refresh the leader would redirect every
    // fetch again.
    this.#backOff(reader, 'BROKER_NOT_AVAILABLE');
    this.#cluster.requestRefresh();
  }

  #backOff(reader: PartitionReader, code: string): void {
    const { clientId, ports, retryBackoff } = this.#cluster.settings;
    reader.nextFetchAt = this.#now() + retryPauseMs(retryBackoff, Math.max(this.#failures, 1), ports.random.fraction());
    publishRetry(clientId, 'fetch', code, this.#failures, reader);
  }

  #wakeAfterBackoff(backoffEndsAt: number): void {
    this.#cancelBackoff?.();
    this.#cancelBackoff =
      backoffEndsAt === Infinity
        ? null
        : this.#cluster.settings.ports.timers.schedule(backoffEndsAt - this.#now(), () => this.pump());
  }

  #now(): number {
    return this.#cluster.settings.ports.clock.monotonic();
  }
}

function batchTooLarge(reader: PartitionReader): KafkaClientError {
  const where = `${reader.topic}-${reader.partition} at ${reader.fetchOffset}`;
  return new KafkaClientError('RECORD_TOO_LARGE', `${where}: a batch is larger than fetchMaxBytes`, {
    retriable: false,
    hint: 'raise fetchMaxBytes, or seek past the batch',
  });
}
