import type { AppendOptions } from '@seatlog/commit-log';
import {
  GroupCoordinatorShard,
  type GroupEffect,
  type GroupEvent,
  type GroupRequest,
  type GroupRequestBody,
  type GroupRequestType,
  type GroupResponseTo,
  ReplayedState,
  timerKey,
  type WatchedMember,
} from '@seatlog/group-coordinator';
import { encodeTransactionMarkerBatch, ErrorCode, type TransactionMarker } from '@seatlog/kafka-protocol';
import { appendReplicated } from '../coordination/append-replicated.ts';
import {
  CoordinatedPartition,
  type CoordinatedPartitionOptions,
  type ShardBuilder,
} from '../coordination/coordinated-partition.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import { DelayedRequests } from './delayed-requests.ts';
import { groupSettings } from './group-settings.ts';

/** Coordinates the groups of one `__consumer_offsets` partition. Requests and markers require that it is loaded. */
export class GroupPartition extends CoordinatedPartition<GroupCoordinatorShard, GroupEvent, GroupEffect> {
  readonly #delayed = new DelayedRequests();
  readonly #watchMember: (member: WatchedMember) => void;

  constructor(
    partition: ReadablePartition,
    leaderEpoch: number,
    options: CoordinatedPartitionOptions,
    watchMember: (member: WatchedMember) => void,
  ) {
    super(partition, leaderEpoch, options);
    this.#watchMember = watchMember;
  }

  handleRequest<T extends GroupRequestType>(
    type: T,
    request: GroupRequestBody<T>,
    respond: (response: GroupResponseTo<T>) => void,
  ): void {
    const token = this.#delayed.add(type, respond);
    // The cast is safe: `type` and `token` complete the request.
    this.handleEvent({ ...request, type, token } as unknown as GroupRequest);
  }

  writeMarker(marker: TransactionMarker, options: AppendOptions, done: (errorCode: number) => void): void {
    const { topic, index: partition, log } = this.partition;
    const batch = encodeTransactionMarkerBatch(marker);
    const endBefore = log.nextAppendOffset;
    let isRetry = false;
    appendReplicated(this.options.replicas, { topic, partition, batch }, options, (errorCode) => {
      const isInLog = errorCode === ErrorCode.NONE || errorCode === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
      const { producerId, outcome } = marker;
      if (isInLog && !isRetry) this.handleEvent({ type: 'transaction-ended', producerId, outcome });
      done(errorCode);
    });
    // The log does not append a marker twice (X4), and the retry may complete after offsets of the next transaction.
    isRetry = log.nextAppendOffset === endBefore;
  }

  protected shardBuilder(): ShardBuilder<GroupCoordinatorShard> {
    const { clock, config } = this.options;
    const startedAt = clock.monotonic();
    const contents = new ReplayedState();
    return {
      bufferBytes: config.values['offsets.load.buffer.size'],
      replay: (batch) => contents.replayBatch(batch),
      build: () => {
        this.#logSummary(contents, Math.round(clock.monotonic() - startedAt));
        return new GroupCoordinatorShard(groupSettings(config), contents);
      },
    };
  }

  protected execute(effect: GroupEffect): void {
    switch (effect.type) {
      case 'respond':
        this.#delayed.respond(effect.token, effect.response);
        return;
      case 'arm-timer':
        this.armTimer(timerKey(effect.timer), effect.delayMs, { type: 'timer-fired', timer: effect.timer });
        return;
      case 'cancel-timer':
        this.cancelTimer(timerKey(effect.timer));
        return;
      case 'append': {
        const { appendId, records, transaction } = effect;
        const compression = this.options.config.values['offsets.topic.compression.codec'];
        const producer = transaction === undefined ? {} : { ...transaction, isTransactional: true, baseSequence: 0 };
        this.append(records, { compression, ...producer }, (errorCode) => ({ type: 'appended', appendId, errorCode }));
        return;
      }
      case 'watch-member':
        this.#watchMember(effect.member);
        return;
      case 'log':
        this.log[effect.level](effect.message, effect.fields);
    }
  }

  #logSummary(contents: ReplayedState, milliseconds: number): void {
    const { records, groups, offsets, commits, uniqueKeys, unreadable, firstProblem } = contents.summary();
    const fields = { records, groups, offsets, leaderEpoch: this.leaderEpoch, milliseconds };
    this.log[records === 0 ? 'debug' : 'info'](`Loaded ${commits} offset commits (${uniqueKeys} unique keys)`, fields);
    if (unreadable > 0) {
      this.log.error('Skipped unreadable group metadata records', { records: unreadable, first: firstProblem });
    }
  }
}
