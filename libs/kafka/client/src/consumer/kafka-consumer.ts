/** Connects group membership, fetching and the consuming loop, which run independently of each other. */
import type { Cluster } from '../cluster/cluster.ts';
import { WARN_AFTER_MS } from '../cluster/warnings.ts';
import { KafkaClientError } from '../errors.ts';
import type { AnyTopic } from '../topics/topic.ts';
import { rejectUnknownOptions } from '../options.ts';
import type { Timers } from '../ports.ts';
import { within } from '../time-limit.ts';
import { BatchLoop } from './loop/batch-loop.ts';
import { type CallerContext, isCalledBy, newCallerContext, ResultInContext, runAsCallback } from './caller-context.ts';
import { Committer } from './commits/committer.ts';
import {
  consumerClosed,
  invalidArgument,
  isTransientCommitError,
  missingGroupId,
  notAssigned,
  notSubscribed,
  topicRecreated,
} from './consumer-errors.ts';
import type { ConsumerSettings } from './consumer-options.ts';
import { ConsumerProtocolSession } from './group/consumer-protocol-session.ts';
import { Coordinator, coordinatorTimeoutMs } from './group/coordinator.ts';
import { isTopicRecreated } from './fetching/fetch-plan.ts';
import { Fetcher } from './fetching/fetcher.ts';
import { GroupSession } from './group/group-session.ts';
import { runHandler } from './loop/handler-run.ts';
import { GroupOffsets, type OffsetsTransaction, type OffsetToCommit } from './group/group-offsets.ts';
import { LoopBatch } from './loop/loop-batch.ts';
import type { MemberSession } from './group/member-session.ts';
import { OffsetCommits } from './commits/offset-commits.ts';
import { OffsetFetcher } from './fetching/offset-fetcher.ts';
import { offsetPosition, PartitionReader, type StartPosition } from './fetching/partition-reader.ts';
import { PolledOffsets } from './commits/polled-offsets.ts';
import { ProgressMonitor } from './loop/progress-monitor.ts';
import type { TakenBatch } from './loop/taken-batch.ts';
import type {
  BatchesOptions,
  ConsumedBatch,
  Consumer,
  ConsumerHealth,
  ConsumerState,
  PartitionLag,
  PartitionsCallback,
  PolledBatches,
  RunOptions,
  TopicPartition,
  TopicPartitionOffset,
} from './types.ts';

const DEFAULT_CLOSE_TIMEOUT_MS = 30_000;

export class KafkaConsumer implements Consumer {
  readonly timers: Timers;
  readonly #cluster: Cluster;
  readonly #settings: ConsumerSettings;
  readonly #purpose: string;
  readonly #declarations: ReadonlyMap<string, AnyTopic | null>;
  readonly #loop: BatchLoop;
  readonly #fetcher: Fetcher;
  readonly #offsetFetcher: OffsetFetcher;
  readonly #committer: Committer | null;
  readonly #session: MemberSession | null;
  readonly #commits: OffsetCommits;
  readonly #progress: ProgressMonitor;
  readonly #polled = new PolledOffsets();
  readonly #releaseTopics: () => void;
  #state: 'idle' | 'running' | 'closing' | 'closed' | 'failed' = 'idle';
  #lastError: KafkaClientError | null = null;
  #onLeft: () => void = () => undefined;
  #cancelWarning: (() => void) | null = null;
  #closePromise: Promise<void> | null = null;
  readonly #onClosed: (consumer: KafkaConsumer) => void;

  constructor(
    cluster: Cluster,
    settings: ConsumerSettings,
    purpose: string,
    onClosed: (consumer: KafkaConsumer) => void,
  ) {
    this.#onClosed = onClosed;
    this.#cluster = cluster;
    this.#settings = settings;
    this.#purpose = purpose;
    this.#declarations = new Map(
      settings.topics.map((topic) => (typeof topic === 'string' ? [topic, null] : [topic.name, topic])),
    );
    const { ports } = cluster.settings;
    this.timers = ports.timers;
    this.#progress = new ProgressMonitor(ports.clock, settings.stallTimeoutMs ?? settings.maxPollIntervalMs);
    this.#commits = new OffsetCommits(cluster, settings, {
      send: (offsets, readers) => this.#sendCommit(offsets, readers),
      onError: (error) => void (this.#lastError = error),
    });
    this.#fetcher = new Fetcher(cluster, settings, `${purpose}-fetch`, {
      onRecords: () => this.#loop.wake(),
      onPositionsNeeded: () => this.#offsetFetcher.wake(),
      onTopicRecreated: (reader) => this.#restart(reader),
      onError: (error) => this.#fail(error),
    });
    this.#loop = new BatchLoop(ports, this.#fetcher.buffered, {
      onProcessed: (batches) => this.#onProcessed(batches),
      onSkipped: (reader) => this.#commits.skipGap(reader),
      onPolled: (busy) => this.#session?.polled(busy),
      onBufferSpace: () => this.#fetcher.wake(),
    });
    this.#releaseTopics = cluster.topics.hold({
      topics: () => [...this.#declarations.keys(), ...this.#fetcher.readers.map(({ topic }) => topic)],
      partitions: () => this.#fetcher.readers,
      createsTopics: false,
    });
    const { groupId } = settings;
    const coordinator = groupId === null ? null : new Coordinator(cluster, groupId);
    const timeoutMs = coordinatorTimeoutMs(cluster, settings);
    const offsets =
      groupId === null || coordinator === null
        ? null
        : new GroupOffsets(coordinator, groupId, `${purpose}-offsets`, timeoutMs);
    const Session = settings.groupProtocol === 'consumer' ? ConsumerProtocolSession : GroupSession;
    this.#session =
      groupId === null || coordinator === null || this.#declarations.size === 0
        ? null
        : new Session(
            cluster,
            coordinator,
            { ...settings, groupId },
            [...this.#declarations.keys()],
            `${purpose}-group`,
            {
              revoke: (partitions, isLost) => this.#revoke(partitions, isLost),
              assign: (partitions) => this.#assign(partitions),
              onError: (error) => this.#fail(error),
              onWarning: (error) => {
                this.#lastError = error;
              },
              onLeft: () => this.#onLeft(),
            },
          );
    this.#committer =
      offsets === null ? null : new Committer(offsets, this.#session, settings.groupInstanceId, cluster.settings);
    this.#offsetFetcher = new OffsetFetcher(cluster, settings, offsets, () => this.#fetcher.readers, {
      onPositioned: () => this.#fetcher.pump(),
      onResetToEnd: (reader, offset) => this.#commits.onResetToEnd(reader, offset),
      onError: (error) => this.#fail(error),
    });
  }

  batches(options: BatchesOptions = {}): AsyncIterableIterator<ConsumedBatch> {
    // The loop never returns an empty list.
    return this.#iterate(options, 1, ([taken]) => this.#toBatch(taken as TakenBatch));
  }

  polls(options: BatchesOptions = {}): AsyncIterableIterator<PolledBatches> {
    return this.#iterate(options, Infinity, (taken) => ({
      batches: taken.map((batch) => this.#toBatch(batch)),
      commit: () => this.#commitTaken(taken),
    }));
  }

  async run(options: RunOptions): Promise<void> {
    await runHandler(this, options, this.#cluster.settings.ports, (batch) => this.#commitHandled(batch));
  }

  async commit(offsets: readonly TopicPartitionOffset[]): Promise<void> {
    await this.#commits.commit(this.offsetsForTransaction(offsets), this.#readersOf(offsets));
  }

  /** Returns the given offsets, or those after all polled records. */
  offsetsForTransaction(offsets: readonly TopicPartitionOffset[] | undefined): readonly OffsetToCommit[] {
    return (
      offsets?.map(({ topic, partition, offset }) => ({ topic, partition, offset, leaderEpoch: -1 })) ??
      this.#polled.all
    );
  }

  async commitInTransaction(
    offsets: readonly OffsetToCommit[],
    addGroup: (groupId: string) => Promise<OffsetsTransaction>,
  ): Promise<void> {
    const { groupId, autoCommitIntervalMs } = this.#settings;
    if (groupId === null || this.#committer === null) throw missingGroupId();
    if (autoCommitIntervalMs !== null) {
      throw invalidArgument('automatic commits would bypass the transaction', 'leave autoCommitIntervalMs out');
    }
    if (offsets.length === 0) return;
    this.#polled.assertOwned(offsets);
    await this.#commits.yieldToTransaction(this.#readersOf(offsets));
    await this.#committer.commit(offsets, await addGroup(groupId), () => this.#polled.assertOwned(offsets));
  }

  onTransactionCommitted(offsets: readonly OffsetToCommit[]): void {
    this.#polled.onCommitted(offsets);
    for (const committed of offsets) {
      const reader = this.#fetcher.reader(committed);
      if (reader !== undefined) this.#commits.onCommitted(reader, committed.offset);
    }
  }

  /** Returns to the committed offsets of all partitions with uncommitted records, because a transaction has failed. */
  rewindToCommitted(): void {
    for (const reader of this.#readersOf(this.#polled.all)) this.#seek(reader, { type: 'committed' });
    this.#polled.clear();
    this.#fetcher.wake();
  }

  assign(partitions: readonly (TopicPartition & { readonly offset?: number | 'earliest' | 'latest' })[]): void {
    if (this.#session !== null)
      throw invalidArgument('assign() cannot be combined with a group subscription', 'leave `topics` or `groupId` out');
    if (this.#state === 'closing' || this.#state === 'closed') throw consumerClosed();
    this.#cancelWarning?.();
    for (const reader of this.#fetcher.readers) {
      if (!partitions.some(({ topic, partition }) => topic === reader.topic && partition === reader.partition)) {
        this.#drop(reader);
      }
    }
    for (const partition of partitions) {
      const start = this.#startingPoint(partition.offset);
      const existing = this.#fetcher.reader(partition);
      if (existing === undefined) {
        this.#cluster.usableTopic(partition.topic);
        this.#fetcher.add(this.#newReader(partition, start));
      } else if (partition.offset !== undefined) this.#seek(existing, start);
    }
    this.#fetcher.wake();
  }

  get assignment(): readonly TopicPartition[] {
    return this.#fetcher.readers
      .filter(({ isClosing }) => !isClosing)
      .map(({ topic, partition }) => ({ topic, partition }));
  }

  pause(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#fetcher.setPaused(this.#reader(partition), true);
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#fetcher.setPaused(this.#reader(partition), false);
    this.#fetcher.wake();
    this.#loop.wake();
  }

  seek({ topic, partition, offset }: TopicPartitionOffset): void {
    this.#seek(this.#reader({ topic, partition }), offsetPosition(offset));
    this.#polled.onSeek({ topic, partition, offset });
    this.#fetcher.wake();
  }

  lag(): readonly PartitionLag[] {
    return this.#fetcher.readers.map(({ topic, partition, position, highWatermark }) => {
      const lag = position === null || highWatermark === null ? null : Math.max(highWatermark - position, 0);
      return { topic, partition, position, highWatermark, lag };
    });
  }

  /** Whether the loop has finished all records of the partition before `offset`, or the partition is not this consumer's. */
  hasProcessed(partition: TopicPartition, offset: number): boolean {
    const reader = this.#fetcher.reader(partition);
    if (reader === undefined) return this.#session === null || this.#stateName() === 'stable';
    const inProgress = this.#loop.inProgress.find((batch) => batch.reader === reader);
    return (inProgress?.firstOffset ?? reader.position ?? 0) >= offset;
  }

  health(): ConsumerHealth {
    const state = this.#stateName();
    const member = this.#session?.member;
    const since = this.#session?.sinceHeartbeatMs ?? null;
    const isAlive = member === undefined || (since !== null && since < this.#settings.sessionTimeoutMs);
    const isRunning = this.#state === 'running';
    const isBehind = state === 'joining' || this.#fetcher.readers.some((reader) => reader.isBehind);
    const stalled = isRunning && this.#progress.isStalled(this.#loop.inProgress.length > 0, isBehind);
    return {
      state,
      healthy: isRunning && isAlive && !stalled,
      stalled,
      groupId: this.#settings.groupId,
      memberId: member === undefined || member.memberId === '' ? null : member.memberId,
      generation: member === undefined || member.generation < 0 ? null : member.generation,
      assignment: this.assignment,
      sinceHeartbeatMs: since,
      lastError: this.#lastError,
    };
  }

  async close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    rejectUnknownOptions('consumer', options, ['timeoutMs']);
    const closed = this.closeAfterBatches(options.timeoutMs);
    if (!isCalledBy(this)) await closed;
  }

  /** Like `close()`, but always waits. */
  async closeAfterBatches(timeoutMs: number = DEFAULT_CLOSE_TIMEOUT_MS): Promise<void> {
    this.#loop.end();
    const inProgress = this.#loop.inProgress.map(({ reader }) => reader);
    const { clock } = this.#cluster.settings.ports;
    const begin = clock.monotonic();
    if (inProgress.length > 0) {
      // If the batches do not end in time, there is no time left for a commit.
      void this.#commits.flush();
      await this.#waitAtMost(this.#loop.whenReleased(inProgress), timeoutMs);
    }
    await this.#closeOnce(Math.max(timeoutMs - (clock.monotonic() - begin), 0));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Leaving the iteration in any way closes the consumer. */
  #iterate<Item>(
    options: BatchesOptions,
    maxBatches: number,
    toItem: (taken: readonly TakenBatch[]) => Item,
  ): AsyncIterableIterator<Item> {
    rejectUnknownOptions('consumer', options, ['signal', 'maxRecords', 'commitProgress']);
    this.#startLoop(maxBatches, options);
    const { signal } = options;
    let body: CallerContext = newCallerContext(this);
    const onAbort = (): void => this.#loop.end();
    if (signal?.aborted === true) onAbort();
    else signal?.addEventListener('abort', onAbort, { once: true });
    const finish = async (): Promise<IteratorResult<Item>> => {
      body.isActive = false;
      signal?.removeEventListener('abort', onAbort);
      this.#loop.leave();
      await this.#closeOnce(DEFAULT_CLOSE_TIMEOUT_MS);
      return { done: true, value: undefined };
    };
    const iterator: AsyncIterableIterator<Item> = {
      next: async () => {
        body.isActive = false;
        const taken = await this.#loop.next();
        if (taken === null) return finish();
        body = newCallerContext(this);
        return new ResultInContext(body, toItem(taken));
      },
      return: finish,
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }

  #toBatch(batch: TakenBatch): ConsumedBatch {
    const { reader } = batch;
    this.#polled.onPolled(batch.offsetToCommit, reader.abort.signal);
    this.#progress.onBatch(reader.key, batch.firstOffset);
    return new LoopBatch(batch, this.#loop, {
      markProcessed: (count) => this.#markProcessed(batch, count),
      commit: () => this.#commitTaken([batch]),
    });
  }

  #markProcessed(batch: TakenBatch, count: number): void {
    const { reader, taken, processedCount } = batch;
    if (!Number.isInteger(count) || count < (processedCount ?? 0) || count > taken.records.length) {
      const range = `${processedCount ?? 0} to ${taken.records.length}`;
      throw invalidArgument(`${count} is not a valid number of processed records`, `use an integer from ${range}`);
    }
    if (!this.#loop.inProgress.includes(batch)) return;
    batch.processedCount = count;
    if (reader.abort.signal.aborted) return;
    this.#session?.progressed();
    if (batch.seek === null) this.#polled.onPolled(batch.offsetToCommit, reader.abort.signal);
    if (count === 0) return;
    this.#progress.onProcessed(reader.key, batch.offset);
    this.#commits.onProgress(batch);
  }

  #startLoop(maxBatches: number, { maxRecords, commitProgress }: BatchesOptions): void {
    if (this.#state === 'closing' || this.#state === 'closed') throw consumerClosed();
    if (this.#loop.isActive)
      throw invalidArgument('this consumer has an active loop already', 'use one loop per consumer');
    if (commitProgress === true && this.#committer !== null) this.#commits.commitProgress();
    const { maxPollRecords } = this.#settings;
    this.#loop.begin(maxBatches, () =>
      Math.max(Math.min(Math.floor(maxRecords?.() ?? Infinity), maxPollRecords) || 1, 1),
    );
    if (this.#state !== 'idle') return;
    this.#state = 'running';
    if (this.#session !== null) {
      for (const name of this.#declarations.keys()) this.#cluster.usableTopic(name);
      this.#session.start();
    } else if (this.#fetcher.readers.length === 0 && this.#settings.groupId !== null) {
      throw invalidArgument('there are no topics or partitions to consume', 'set `topics`, or call assign()');
    } else if (this.#fetcher.readers.length === 0 && this.#declarations.size > 0) {
      // This is no error, because `assign()` may follow.
      const { ports, warnings } = this.#cluster.settings;
      const warning = notSubscribed([...this.#declarations.keys()]);
      this.#cancelWarning = ports.timers.schedule(WARN_AFTER_MS, () => warnings.warn(warning));
    }
    this.#fetcher.wake();
  }

  /** Commits, leaves the group and closes the connections. Runs only once. */
  #closeOnce(timeoutMs: number): Promise<void> {
    return (this.#closePromise ??= this.#shutDown(timeoutMs));
  }

  async #shutDown(timeoutMs: number): Promise<void> {
    const deadline = this.#cluster.settings.ports.clock.monotonic() + timeoutMs;
    if (this.#state !== 'failed') this.#state = 'closing';
    this.#cancelWarning?.();
    const session = this.#session;
    if (session !== null) {
      const left = new Promise<void>((resolve) => {
        this.#onLeft = resolve;
      });
      session.close();
      // A failed member is no longer in the group, so its partitions may have other owners now.
      const hasFailed = session.member.state === 'failed';
      if (hasFailed) await this.#runCallback(this.#settings.onLost, this.#fetcher.readers).catch(() => undefined);
      else if (session.member.state !== 'left') await this.#waitAtMost(left, timeoutMs);
      session.stop();
    } else {
      await this.#waitAtMost(this.#commits.flush(), timeoutMs);
    }
    const reason = consumerClosed();
    for (const reader of this.#fetcher.readers) this.#drop(reader);
    this.#commits.close();
    this.#offsetFetcher.close();
    this.#releaseTopics();
    for (const part of ['group', 'offsets']) this.#cluster.closeConnections(`${this.#purpose}-${part}`, reason);
    await this.#fetcher.close(reason, deadline);
    if (this.#state !== 'failed') this.#state = 'closed';
    this.#onClosed(this);
  }

  #fail(error: KafkaClientError): void {
    if (this.#state === 'failed' || this.#state === 'closed') return;
    this.#lastError = error;
    this.#state = 'failed';
    for (const reader of this.#fetcher.readers) reader.isClosing = true;
    this.#loop.fail(error);
    void this.#closeOnce(DEFAULT_CLOSE_TIMEOUT_MS);
  }

  async #assign(partitions: readonly TopicPartition[]): Promise<void> {
    const readers = partitions.map((partition) => this.#newReader(partition, { type: 'committed' }));
    for (const reader of readers) {
      // Do not fetch before the callback has finished, because it may call `seek()`.
      reader.nextFetchAt = Infinity;
      this.#fetcher.add(reader);
    }
    await this.#runCallback(this.#settings.onAssigned, partitions);
    for (const reader of readers) reader.nextFetchAt = 0;
    this.#fetcher.wake();
  }

  async #revoke(partitions: readonly TopicPartition[], isLost: boolean): Promise<void> {
    const readers = this.#readersOf(partitions);
    for (const reader of readers) reader.isClosing = true;
    if (isLost) {
      this.#progress.onLost();
      for (const reader of readers) {
        reader.abort.abort();
        this.#commits.forget(reader);
      }
      await this.#runCallback(this.#settings.onLost, partitions);
    } else {
      await this.#loop.whenReleased(readers);
      // A coordinator that takes longer than a session has given the partitions to others.
      const flush = (): Promise<boolean> => this.#waitAtMost(this.#commits.flush(), this.#settings.sessionTimeoutMs);
      const isFlushed = await flush();
      await this.#runCallback(this.#settings.onRevoked, partitions);
      // The callback may have called `seek()`, or committed the records before a marker.
      if (isFlushed && this.#settings.onRevoked !== null) await flush();
    }
    for (const reader of readers) this.#drop(reader);
  }

  async #runCallback(callback: PartitionsCallback | null, partitions: readonly TopicPartition[]): Promise<void> {
    if (callback === null || partitions.length === 0) return;
    const copies = partitions.map(({ topic, partition }) => ({ topic, partition }));
    await this.#progress.watch(runAsCallback(this, () => callback(copies)));
  }

  #drop(reader: PartitionReader): void {
    reader.isClosing = true;
    reader.abort.abort();
    this.#commits.forget(reader);
    this.#fetcher.remove(reader);
  }

  #seek(reader: PartitionReader, start: StartPosition): void {
    reader.seek(start);
    this.#fetcher.replan(reader);
    reader.lastSeek = { offset: start.type === 'offset' ? start.offset : null };
    this.#commits.onSeek(
      reader,
      this.#loop.inProgress.find((batch) => batch.reader === reader),
    );
  }

  /** Starts over in the new topic. With `autoOffsetReset: 'none'`, the user decides where to continue. */
  #restart(old: PartitionReader): void {
    if (this.#settings.autoOffsetReset === 'none') {
      old.topicId = null;
      return;
    }
    this.#drop(old);
    const reader = this.#newReader(old, this.#startingPoint(undefined, this.#settings.autoOffsetReset));
    reader.isPaused = old.isPaused;
    this.#fetcher.add(reader);
  }

  #newReader({ topic, partition }: TopicPartition, start: StartPosition): PartitionReader {
    const source = { topic, partition, declaration: this.#declarations.get(topic) ?? null };
    return new PartitionReader(source, start, this.#settings.maxPartitionFetchBytes, this.#settings);
  }

  #startingPoint(offset?: number | 'earliest' | 'latest', to = this.#settings.startWithoutGroup): StartPosition {
    if (offset === 'earliest' || offset === 'latest') return { type: 'reset', to: offset, isRequested: true };
    if (offset !== undefined) return offsetPosition(offset);
    return this.#committer === null ? { type: 'reset', to } : { type: 'committed' };
  }

  #reader(partition: TopicPartition): PartitionReader {
    const reader = this.#fetcher.reader(partition);
    if (reader === undefined) throw notAssigned(partition);
    return reader;
  }

  #readersOf(partitions: readonly TopicPartition[]): readonly PartitionReader[] {
    return partitions.flatMap((partition) => this.#fetcher.reader(partition) ?? []);
  }

  #onProcessed(batches: readonly TakenBatch[]): void {
    for (const batch of batches) {
      if (batch.reader.abort.signal.aborted) continue;
      this.#progress.onProcessed(batch.reader.key, batch.offset);
      if (batch.offset === batch.reader.committedOffset) this.#polled.onCommitted([batch.offsetToCommit]);
      this.#commits.onProcessed(batch);
    }
    if (batches.every(({ reader }) => reader.isPaused)) this.#progress.onPaused();
  }

  #commitTaken(batches: readonly TakenBatch[]): Promise<void> {
    return this.#commits.commit(
      batches.map(({ offsetToCommit }) => offsetToCommit),
      batches.map(({ reader }) => reader),
    );
  }

  /**
   * Commits for `run()`, which outlasts transient failures. An unreachable coordinator is awaited while the partition is
   * assigned. After other failures, the offset stays due.
   */
  async #commitHandled(batch: ConsumedBatch): Promise<void> {
    const reader = this.#reader(batch);
    for (;;) {
      try {
        return await batch.commit();
      } catch (error) {
        if (!(error instanceof KafkaClientError) || !isTransientCommitError(error)) throw error;
        // Without a subscription there is no group to rejoin: the error says that the group has other members.
        if (this.#session === null && !error.retriable && !reader.abort.signal.aborted) throw error;
        this.#lastError = error;
        const isGone = reader.isClosing || error.code === 'UNKNOWN_TOPIC_OR_PARTITION';
        if (!error.retriable || isGone || this.#loop.isEnded) return;
      }
    }
  }

  async #sendCommit(offsets: readonly OffsetToCommit[], readers: readonly PartitionReader[]): Promise<void> {
    if (this.#committer === null) throw missingGroupId();
    const owned = this.#session === null ? [] : readers.filter(({ abort }) => !abort.signal.aborted);
    if (this.#fetcher.isMetadataInDoubt) {
      const { ports, requestTimeoutMs } = this.#cluster.settings;
      await this.#cluster.refresh({ deadline: ports.clock.monotonic() + requestTimeoutMs });
    }
    await this.#committer.commit(offsets, undefined, () => {
      // The offset would skip the first records of the new topic.
      const stale = readers.find((reader) => isTopicRecreated(reader, this.#cluster.metadata));
      if (stale !== undefined) throw topicRecreated(stale);
      // The partition may have returned since, and another member may have committed a later offset in between.
      const gone = owned.find(({ abort }) => abort.signal.aborted);
      if (gone !== undefined) throw notAssigned(gone);
    });
    this.#polled.onCommitted(offsets);
  }

  /** Waits for the promise, but not longer than `timeoutMs`. Returns whether it has resolved. */
  async #waitAtMost(promise: Promise<void>, timeoutMs: number): Promise<boolean> {
    const { ports } = this.#cluster.settings;
    const deadline = ports.clock.monotonic() + timeoutMs;
    const [{ status }] = await Promise.allSettled([within(promise, { deadline }, ports, consumerClosed)]);
    return status === 'fulfilled';
  }

  #stateName(): ConsumerState {
    if (this.#state !== 'running') return this.#state;
    if (this.#session === null) return 'assigned';
    return this.#session.member.state === 'stable' ? 'stable' : 'joining';
  }
}

export function asKafkaConsumer(consumer: object): KafkaConsumer {
  if (consumer instanceof KafkaConsumer) return consumer;
  throw invalidArgument('this is not a consumer', 'pass the result of client.consumer()');
}
