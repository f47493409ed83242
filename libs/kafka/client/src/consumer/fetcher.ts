/**
 * Prefetches the assigned partitions. Each broker has at most two fetches in flight, on separate connections and for
 * different partitions: while one waits for new records, the other fetches partitions that have some. A partition is
 * not fetched while enough of it is buffered, and none are fetched while the buffer is full.
 *
 * One of the two fetches may be a long poll, so that an idle consumer sleeps. The other connection keeps the short wait,
 * because a seek or a new partition must not wait for the long poll to end.
 *
 * A consumer with a `rackId` may be redirected to a replica in its rack (KIP-392). It reads from that replica until
 * the metadata expires, and returns to the leader after any error. Errors of the replica itself are not reported,
 * because it may only be behind the leader: an offset can be out of range there and valid at the leader.
 */
import { apis, ErrorCode, errorByCode, type ResponseOf } from '@seatlog/kafka-protocol';
import { backoffMs } from '../backoff.ts';
import { brokerError } from '../broker-error.ts';
import type { ManagedConnection } from '../cluster/managed-connection.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { publishRetry } from '../diagnostics.ts';
import { asClientError, KafkaClientError } from '../errors.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import type { Cancel } from '../ports.ts';
import type { ConsumerSettings } from './consumer-options.ts';
import { awaitsNewRecords, fetchRequest, isTopicRecreated, needsValidation, planFetches } from './fetch-plan.ts';
import { CORRUPTION_HINT } from './fetched-block.ts';
import { partitionKey } from './partition-sets.ts';
import type { PartitionReader } from './partition-reader.ts';
import type { TopicPartition } from './types.ts';

const LONG_POLL_MS = 10_000;
/** First version of Fetch that identifies topics by id. */
const TOPIC_ID_VERSION = 13;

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

interface Fetch {
  readonly id: number;
  readonly readers: readonly PartitionReader[];
  readonly isLongPoll: boolean;
}

export class Fetcher {
  readonly #cluster: Cluster;
  readonly #settings: ConsumerSettings;
  readonly #purpose: string;
  readonly #listener: FetcherListener;
  readonly #readers = new Map<string, PartitionReader>();
  /** The fetch on each connection, or null while the connection opens. */
  readonly #busySlots = new Map<ManagedConnection, Fetch | null>();
  readonly #stopListening: () => void;
  #rotation = 0;
  #fetches = 0;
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
    this.#stopListening = cluster.onMetadata(() => {
      this.isMetadataInDoubt = false;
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
    this.#readers.set(partitionKey(reader), reader);
    this.#cluster.trackTopic(reader.topic);
    this.wake();
  }

  remove(partition: TopicPartition): void {
    this.#readers.delete(partitionKey(partition));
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
    const { metadata } = this.#cluster;
    for (const reader of this.#readers.values()) {
      if (!reader.isClosing && isTopicRecreated(reader, metadata)) this.#listener.onTopicRecreated(reader);
    }
    const readers = this.readers;
    if (readers.some((reader) => !reader.hasPosition || needsValidation(reader, metadata)))
      this.#listener.onPositionsNeeded();
    const freeBytes =
      this.#settings.maxBufferedBytes - readers.reduce((sum, { bufferedBytes }) => sum + bufferedBytes, 0);
    if (freeBytes <= 0) return;
    const validReaders = readers.filter((reader) => !needsValidation(reader, metadata));
    const plan = planFetches(validReaders, metadata, this.#now(), this.#rotation++);
    if (plan.hasMissingLeader) this.#cluster.requestRefresh();
    for (const [broker, fetchable] of plan.byBroker) this.#fetchFrom(broker, fetchable, freeBytes);
    this.#wakeAfterBackoff(plan.backoffEndsAt);
  }

  close(reason: KafkaClientError): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopListening();
    this.#cancelBackoff?.();
    for (const slot of [0, 1]) this.#cluster.closeConnections(`${this.#purpose}-${slot}`, reason);
  }

  #fetchFrom(broker: number, readers: readonly PartitionReader[], freeBytes: number): void {
    const first = this.#cluster.managedConnection(`${this.#purpose}-0`, broker);
    const second = this.#cluster.managedConnection(`${this.#purpose}-1`, broker);
    const [slot, other] = this.#busySlots.has(first) ? [second, first] : [first, second];
    if (this.#busySlots.has(slot)) return;
    const { connection } = slot;
    if (connection === null) this.#open(slot, readers);
    else this.#fetch(slot, connection, this.#nextFetch(readers, this.#busySlots.get(other) ?? null), freeBytes);
  }

  /** A long poll takes over the idle partitions of the other connection, which would otherwise keep polling for them. */
  #nextFetch(readers: readonly PartitionReader[], other: Fetch | null): Fetch {
    const isLongPoll = this.#settings.allowsLongPolls && other?.isLongPoll !== true && readers.every(awaitsNewRecords);
    const idle = isLongPoll && other !== null ? this.#readersOf(other).filter(awaitsNewRecords) : [];
    return { id: ++this.#fetches, readers: [...readers, ...idle], isLongPoll };
  }

  /** Omits partitions that were revoked, had a seek or were taken over since the fetch was sent. */
  #readersOf({ id, readers }: Fetch): PartitionReader[] {
    return readers.filter((reader) => reader.fetchId === id && this.#readers.get(reader.key) === reader);
  }

  /** Returns the readers that have waited for the fetch. */
  #endFetch(slot: ManagedConnection, fetch: Fetch): PartitionReader[] {
    this.#busySlots.delete(slot);
    const readers = this.#readersOf(fetch);
    for (const reader of readers) reader.fetchId = 0;
    return readers;
  }

  #open(slot: ManagedConnection, readers: readonly PartitionReader[]): void {
    this.#busySlots.set(slot, null);
    slot.open().then(
      () => {
        this.#busySlots.delete(slot);
        this.pump();
      },
      (cause: unknown) => {
        this.#busySlots.delete(slot);
        for (const reader of readers) reader.preferredReplica = null;
        if (this.#isClosed) return;
        const error = asClientError(cause);
        if (error.retriable) this.#cluster.requestRefresh();
        else this.#listener.onError(error);
      },
    );
  }

  #fetch(slot: ManagedConnection, connection: BrokerConnection, fetch: Fetch, freeBytes: number): void {
    const { readers } = fetch;
    const { metadata, settings } = this.#cluster;
    const allHaveIds = readers.every(({ topic }) => (metadata.topic(topic)?.topicId ?? null) !== null);
    // A long poll does not extend the timeout, so a broker that hangs is noticed just as soon.
    const longPollMs = fetch.isLongPoll ? Math.min(LONG_POLL_MS, Math.floor(settings.requestTimeoutMs / 3)) : 0;
    const maxWaitMs = Math.max(longPollMs, this.#settings.fetchMaxWaitMs);
    this.#busySlots.set(slot, fetch);
    try {
      const version = connection.versions.require(apis.fetch, allHaveIds ? undefined : TOPIC_ID_VERSION - 1);
      const maxBytes = Math.min(this.#settings.fetchMaxBytes, freeBytes);
      const body = fetchRequest(
        readers,
        metadata,
        this.#settings,
        { maxBytes, maxWaitMs },
        version >= TOPIC_ID_VERSION,
      );
      for (const reader of readers) {
        reader.fetchId = fetch.id;
        reader.topicId ??= metadata.topic(reader.topic)?.topicId ?? null;
      }
      connection.call(
        apis.fetch,
        version,
        body,
        (error, response) => {
          const waiting = this.#endFetch(slot, fetch);
          if (this.#isClosed) return;
          if (response === null) this.#fetchFailed(readers, error);
          else this.#handleResponse(waiting, response);
        },
        { timeoutMs: settings.requestTimeoutMs + this.#settings.fetchMaxWaitMs },
      );
    } catch (cause) {
      this.#endFetch(slot, fetch);
      const error = asClientError(cause);
      if (error.retriable) this.#fetchFailed(readers, error);
      else this.#listener.onError(error);
    }
  }

  #fetchFailed(readers: readonly PartitionReader[], error: KafkaClientError | null): void {
    this.#failures += 1;
    for (const reader of readers) {
      reader.preferredReplica = null;
      this.#backOff(reader, error?.code ?? '');
    }
    this.#cluster.requestRefresh();
    this.pump();
  }

  #handleResponse(readers: readonly PartitionReader[], response: ResponseOf<typeof apis.fetch>): void {
    if (response.errorCode !== ErrorCode.NONE) {
      this.#fetchFailed(readers, brokerError(response.errorCode, { summary: 'fetch failed' }));
      return;
    }
    this.#failures = 0;
    const byKey = new Map(readers.map((reader) => [reader.key, reader]));
    for (const { topic, topicId, partitions } of response.responses) {
      const name = topic === '' ? this.#cluster.metadata.nameOf(topicId) : topic;
      for (const partitionData of partitions) {
        const reader = byKey.get(`${name}-${partitionData.partitionIndex}`);
        if (reader !== undefined) this.#handlePartition(reader, partitionData);
      }
    }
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
      if (this.#settings.autoOffsetReset === 'none') {
        const summary = `offset ${reader.fetchOffset} of ${reader.topic}-${reader.partition} is out of range`;
        this.#listener.onError(brokerError(errorCode, { summary }));
        return;
      }
      reader.seek({ type: 'reset', to: this.#settings.autoOffsetReset });
      this.#listener.onPositionsNeeded();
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
    reader.nextFetchAt = this.#now() + backoffMs(retryBackoff, Math.max(this.#failures, 1), ports.random.fraction());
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
