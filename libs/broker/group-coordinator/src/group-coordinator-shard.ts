/**
 * Coordinates the groups whose records are in one partition of `__consumer_offsets`.
 *
 * `step` takes one event and returns its effects in order. It uses no clock, randomness or I/O, so that the same
 * events at the same times produce the same effects. The state always equals the result of replaying the partition's
 * replicated records, with two exceptions: members that wait for a generation, and an empty generation whose record
 * could not be written. In the second case, the previous members reappear after a failover until their sessions
 * expire.
 *
 * Requirements for the caller:
 * - `loaded` is the first event and `resigned` the last.
 * - The monotonic time of the events never decreases.
 * - Every `append` is completed exactly once, successes in order, with 0 only when the records are replicated.
 * - Each `respond` effect is sent to the client. There is exactly one per request.
 * - All requests are for groups of this partition (`groupPartition`).
 */
import type { ClockReading } from '@seatlog/runtime';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { GroupConfig } from './config.ts';
import { ConsumerGroup } from './consumer-group/consumer-group.ts';
import {
  type ConsumerGroupDescription,
  describeConsumerGroup,
  listConsumerGroup,
} from './consumer-group/consumer-group-description.ts';
import { validateHeartbeat } from './consumer-group/heartbeat-validation.ts';
import { type MemberEpoch, validateFetchEpoch } from './consumer-group/member-epochs.ts';
import { toConsumerGroup } from './consumer-group/protocol-change.ts';
import type { GroupEffect } from './effects.ts';
import type { ConsumerHeartbeatEvent, GroupEvent, GroupRequest, JoinEvent, RegexSubscriber } from './events.ts';
import { failDelayedRequests, joinErrorResponse } from './group/member-responses.ts';
import {
  type ClassicGroupDescription,
  describeGroup,
  type GroupListing,
  listGroup,
} from './group/group-description.ts';
import { join } from './group/join-group.ts';
import { leave, onSessionTimer } from './group/leave-group.ts';
import { onRebalanceTimer, onSyncTimer, rebalance } from './group/rebalance.ts';
import { extendSession } from './group/sessions.ts';
import { storeLiveness } from './group/stored-group.ts';
import { heartbeat, sync } from './group/sync-group.ts';
import type { ReplayedState } from './loading/replayed-state.ts';
import { commitOffsets } from './offsets/offset-commit.ts';
import { type FetchedTopic, fetchOffsets, type OffsetFetchTopic, withoutUnstable } from './offsets/offset-fetch.ts';
import { deleteGroup, deleteOffsets, expireOffsets, removeOffsetsOfTopics } from './offsets/removal.ts';
import { PendingWrites } from './pending-writes.ts';
import { errorResponseTo, validateRequest } from './request-validation.ts';
import { onAppendTimer, failPendingWrites, completeWrite } from './write-completion.ts';
import { GroupMetadataManager } from './group-metadata-manager.ts';
import { StepContext } from './step-context.ts';
import type { TimerName } from './timers.ts';

export class GroupCoordinatorShard {
  readonly #config: GroupConfig;
  readonly #state: GroupMetadataManager;
  readonly #pendingWrites = new PendingWrites();

  constructor(config: GroupConfig, contents: ReplayedState) {
    this.#config = config;
    this.#state = new GroupMetadataManager(contents);
  }

  step(event: GroupEvent, now: ClockReading): readonly GroupEffect[] {
    const step = new StepContext(now, this.#config, this.#pendingWrites);
    this.#handleEvent(step, event);
    return step.effects;
  }

  /** Returns the committed offsets of a group; all of them if `topics` is null. */
  fetchOffsets(
    groupId: string,
    topics: readonly OffsetFetchTopic[] | null,
    requireStable = false,
  ): readonly FetchedTopic[] {
    const fetched = fetchOffsets(this.#state.offsets, groupId, topics);
    return requireStable ? withoutUnstable(fetched, (key) => this.#state.isUnstable(groupId, key)) : fetched;
  }

  /** Returns the error code for an OffsetFetch of this member. */
  validateOffsetFetch(groupId: string, member: MemberEpoch): number {
    const group = this.#state.consumerGroups.get(groupId);
    return group === undefined ? ErrorCode.NONE : validateFetchEpoch(group.replicated, member);
  }

  /** Returns the member's regular expression unless the group has its result for this version of the metadata. */
  unresolvedRegex({ groupId, memberId, subscribedTopicRegex }: RegexSubscriber, version: number): string | null {
    const group = this.#state.consumerGroups.get(groupId)?.latest;
    const regex = subscribedTopicRegex ?? group?.members.get(memberId)?.metadata.subscribedTopicRegex ?? '';
    return regex === '' || (group?.regexes.get(regex)?.version ?? -Infinity) >= version ? null : regex;
  }

  describeConsumerGroup(groupId: string): ConsumerGroupDescription | undefined {
    const group = this.#state.consumerGroups.get(groupId);
    return group && describeConsumerGroup(group.replicated, this.#config);
  }

  describe(groupId: string): ClassicGroupDescription | undefined {
    const group = this.#state.groups.get(groupId);
    return group === undefined ? undefined : describeGroup(group);
  }

  list(): readonly GroupListing[] {
    return this.#state
      .allGroups()
      .map((group) => (group instanceof ConsumerGroup ? listConsumerGroup(group) : listGroup(group)));
  }

  #handleEvent(step: StepContext, event: GroupEvent): void {
    const state = this.#state;
    switch (event.type) {
      case 'timer-fired':
        this.#onTimer(step, event.timer);
        return;
      case 'appended':
        completeWrite(step, state, this.#pendingWrites, event.appendId, event.errorCode);
        return;
      case 'transaction-ended':
        state.transactionalOffsets.end(event.producerId, event.outcome, state.offsets);
        return;
      case 'liveness-known': {
        const group = state.findGroup(event.groupId);
        if (group !== undefined && !(group instanceof ConsumerGroup)) storeLiveness(step, group, event);
        return;
      }
      case 'expire-offsets':
        expireOffsets(step, state);
        return;
      case 'topics-deleted':
        removeOffsetsOfTopics(step, state, event.topics);
        return;
      case 'loaded':
        this.#onLoaded(step);
        return;
      case 'resigned':
        this.#onResigned(step);
        return;
      default:
        this.#handleRequest(step, event);
    }
  }

  #handleRequest(step: StepContext, request: GroupRequest): void {
    const errorCode = validateRequest(request, this.#config);
    if (errorCode !== null) {
      step.respond(request.token, errorResponseTo(request, errorCode));
      return;
    }
    const state = this.#state;
    switch (request.type) {
      case 'join':
        this.#join(step, request);
        return;
      case 'consumer-heartbeat':
        this.#consumerHeartbeat(step, request);
        return;
      case 'sync':
      case 'heartbeat':
      case 'leave': {
        const group = state.findGroup(request.groupId);
        if (group instanceof ConsumerGroup) group.handleRequest(step, request);
        else if (request.type === 'sync') sync(step, group, request);
        else if (request.type === 'heartbeat') heartbeat(step, group, request);
        else leave(step, group, request);
        return;
      }
      case 'commit-offsets':
        commitOffsets(step, state, request);
        return;
      case 'delete-group':
        deleteGroup(step, state, request);
        return;
      case 'delete-offsets':
        deleteOffsets(step, state, request);
    }
  }

  #consumerHeartbeat(step: StepContext, event: ConsumerHeartbeatEvent): void {
    const existing = this.#state.findGroup(event.groupId);
    const mustConvert = existing !== undefined && !(existing instanceof ConsumerGroup) && !existing.isEmpty;
    const result =
      validateHeartbeat(event, this.#config) ?? (mustConvert ? toConsumerGroup(existing, event, this.#config) : null);
    if (result !== null && 'errorCode' in result) {
      step.respond(event.token, result);
      return;
    }
    this.#state.updateConsumerGroup(event.groupId, (group) => {
      if (result !== null) group.adopt(step, result);
      group.handleRequest(step, event);
    });
  }

  /** An empty group is deleted, so that the retry of the JoinGroup creates a classic one. */
  #joinConsumerGroup(step: StepContext, group: ConsumerGroup, request: JoinEvent): void {
    const retry = joinErrorResponse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, request.memberId);
    if (group.isEmpty) group.delete(step, [{ request, response: retry }]);
    else if (group.latest.members.size === 0) step.respond(request.token, retry);
    else if (this.#config.consumerMigrationPolicy !== 'disabled') group.handleRequest(step, request);
    else step.respond(request.token, joinErrorResponse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, request.memberId));
  }

  #join(step: StepContext, event: JoinEvent): void {
    const existing = this.#state.findGroup(event.groupId);
    if (existing instanceof ConsumerGroup) {
      this.#joinConsumerGroup(step, existing, event);
      return;
    }
    // A member with an id must have a group. If the group is unknown, the id is outdated.
    if (existing === undefined && event.memberId !== '') {
      step.respond(event.token, joinErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, event.memberId));
      return;
    }
    const group = existing ?? this.#state.getOrCreateGroup(event.groupId);
    join(step, group, event);
    this.#state.removeIfEmpty(group);
  }

  #onTimer(step: StepContext, timer: TimerName): void {
    if (timer.type === 'append') {
      onAppendTimer(step, this.#state, this.#pendingWrites, timer.appendId);
      return;
    }
    if (timer.type === 'session') this.#state.consumerGroups.get(timer.groupId)?.onSessionTimer(step, timer.memberId);
    const group = this.#state.groups.get(timer.groupId);
    if (group === undefined) return;
    // The group is being converted, and must not change. It needs its timers again if that fails.
    if (!group.isEmpty && this.#state.consumerGroups.has(timer.groupId)) {
      step.arm(timer, this.#config.commitTimeoutMs);
      return;
    }
    switch (timer.type) {
      case 'rebalance':
        onRebalanceTimer(step, group);
        return;
      case 'sync':
        onSyncTimer(step, group);
        return;
      case 'session':
        onSessionTimer(step, group, timer.memberId);
        this.#state.removeIfEmpty(group);
    }
  }

  /** Loaded members must send a heartbeat within one session timeout. */
  #onLoaded(step: StepContext): void {
    for (const group of this.#state.consumerGroups.values()) group.onLoaded(step);
    for (const group of this.#state.groups.values()) {
      for (const member of group.members.values()) {
        extendSession(step, group, member);
        const { memberId, clientHost, liveness } = member;
        if (liveness === undefined) continue;
        step.effects.push({ type: 'watch-member', member: { groupId: group.groupId, memberId, clientHost, liveness } });
      }
      if (group.members.size > this.#config.maxSize) {
        rebalance(step, group, `the group has more than ${this.#config.maxSize} members`);
      }
    }
  }

  #onResigned(step: StepContext): void {
    for (const group of this.#state.consumerGroups.values()) group.failRequests(step, ErrorCode.NOT_COORDINATOR);
    for (const group of this.#state.groups.values()) {
      for (const member of group.members.values()) failDelayedRequests(step, member, ErrorCode.NOT_COORDINATOR);
    }
    failPendingWrites(step, this.#pendingWrites, ErrorCode.NOT_COORDINATOR);
  }
}
