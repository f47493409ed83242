/**
 * Writes and timers of a group with the consumer protocol. A group has at most one write in flight. Requests that
 * arrive meanwhile are delayed, and share the next write. No response therefore depends on a record that is not
 * replicated, and a failed write needs no rollback.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { GroupConfig } from '../config.ts';
import type {
  ConsumerHeartbeatEvent,
  GroupRequest,
  HeartbeatEvent,
  JoinEvent,
  LeaveEvent,
  SyncEvent,
} from '../events.ts';
import { settingsFromJoin } from '../group/classic-group-member.ts';
import type { GroupSnapshot } from '../loading/group-snapshot.ts';
import { consumerGroupRecords } from '../records/consumer-group-records.ts';
import { groupMetadataRecord } from '../records/group-metadata-record.ts';
import { errorResponseTo } from '../request-validation.ts';
import type { GroupResponse } from '../responses.ts';
import type { StepContext } from '../step-context.ts';
import { toGroupError } from '../write-errors.ts';
import { applyClassicHeartbeat, applyClassicJoin, applyClassicSync } from './classic-members.ts';
import { type ConsumerGroupSnapshot, NO_GROUP } from './consumer-group-snapshot.ts';
import { MemberDeadlines } from './member-deadlines.ts';
import { applyHeartbeat, applyLeave, type Outcome, removeMember } from './membership.ts';
import { toClassicGroup } from './protocol-change.ts';

/** Limits the time of a step, because each request can run the assignor. */
const MAX_REQUESTS_PER_WRITE = 20;

export type MemberRequest = ConsumerHeartbeatEvent | LeaveEvent | JoinEvent | SyncEvent | HeartbeatEvent;

interface DelayedResponse {
  readonly request: GroupRequest;
  readonly response: GroupResponse;
}

interface Write {
  readonly snapshot: ConsumerGroupSnapshot;
  readonly responses: DelayedResponse[];
  /** The classic group that replaces this one. */
  readonly successor: GroupSnapshot | null;
  hasTimedOut: boolean;
}

export class ConsumerGroup {
  readonly groupId: string;
  readonly #deadlines: MemberDeadlines;
  readonly #delayed: MemberRequest[] = [];
  #replicated: ConsumerGroupSnapshot;
  #write: Write | null = null;
  #hasExpiredMembers = false;

  constructor(groupId: string, snapshot: ConsumerGroupSnapshot = NO_GROUP) {
    this.groupId = groupId;
    this.#replicated = snapshot;
    this.#deadlines = new MemberDeadlines(groupId);
  }

  get replicated(): ConsumerGroupSnapshot {
    return this.#replicated;
  }

  /** Includes the write in flight. Commits are validated against it, because they follow it in the log. */
  get latest(): ConsumerGroupSnapshot {
    return this.#write?.snapshot ?? this.#replicated;
  }

  /** Whether the group has neither members nor a write in flight. */
  get isEmpty(): boolean {
    return this.#write === null && this.#replicated.members.size === 0;
  }

  /** Whether the tombstones of the group are being written. */
  get isDead(): boolean {
    return this.latest === NO_GROUP;
  }

  onLoaded(step: StepContext): void {
    this.#deadlines.update(step, NO_GROUP, this.#replicated);
  }

  handleRequest(step: StepContext, request: MemberRequest): void {
    if (request.type !== 'leave') this.#deadlines.extendSession(step, request.memberId);
    // The caller reuses the bytes of a request.
    this.#delayed.push(request.type === 'join' ? { ...request, ...settingsFromJoin(request) } : request);
    if (this.#write?.hasTimedOut) this.failRequests(step, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else this.#process(step);
  }

  onSessionTimer(step: StepContext, memberId: string): void {
    if (this.#deadlines.onTimer(step, memberId)) this.#hasExpiredMembers = true;
    this.#process(step);
  }

  /** Requires `isEmpty`. Does not delete the offsets. */
  delete(step: StepContext, responses: DelayedResponse[]): void {
    this.#store(step, NO_GROUP, responses);
  }

  /** Takes over the members of a classic group. Requires a group that does not exist yet. */
  adopt(step: StepContext, snapshot: ConsumerGroupSnapshot): void {
    this.#store(step, snapshot, []);
  }

  /** Returns the classic group that replaces this one, if that is what was written. */
  onWriteCompleted(step: StepContext, errorCode: number, isInLog: boolean): GroupSnapshot | null {
    if (this.#write === null) return null;
    const { snapshot, responses, successor } = this.#write;
    if (errorCode !== ErrorCode.NONE) {
      step.warn('the state of a group could not be stored', { groupId: this.groupId, errorCode });
      this.failRequests(step, toGroupError(errorCode));
    }
    this.#write = null;
    if (isInLog) this.#apply(step, snapshot, responses);
    if (isInLog && successor !== null) {
      // The retries of these requests reach the classic group.
      this.failRequests(step, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return successor;
    }
    this.#process(step);
    return null;
  }

  /** The write may still be replicated, so requests fail until its outcome is known. */
  onWriteTimedOut(step: StepContext): void {
    if (this.#write !== null) this.#write.hasTimedOut = true;
    this.failRequests(step, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  failRequests(step: StepContext, errorCode: number): void {
    const written = this.#write?.responses.splice(0).map(({ request }) => request) ?? [];
    for (const request of [...written, ...this.#delayed.splice(0)]) {
      step.respond(request.token, errorResponseTo(request, errorCode));
    }
  }

  #process(step: StepContext): void {
    while (this.#write === null && (this.#delayed.length > 0 || this.#hasExpiredMembers)) {
      let snapshot = this.#withoutExpiredMembers(step);
      const responses = this.#delayed.splice(0, MAX_REQUESTS_PER_WRITE).map((request) => {
        const { group, response } = applyRequest(snapshot, request, step.config);
        snapshot = group;
        return { request, response };
      });
      const successor = responses.some(({ request }) => request.type === 'heartbeat')
        ? toClassicGroup(snapshot, step)
        : null;
      this.#store(step, successor === null ? snapshot : NO_GROUP, responses, successor);
    }
  }

  #withoutExpiredMembers(step: StepContext): ConsumerGroupSnapshot {
    let snapshot = this.#replicated;
    if (!this.#hasExpiredMembers) return snapshot;
    this.#hasExpiredMembers = false;
    for (const { memberId, reason } of this.#deadlines.expired(step)) {
      step.info(`removing member: ${reason}`, { groupId: this.groupId, memberId });
      snapshot = removeMember(snapshot, memberId);
    }
    return snapshot;
  }

  #store(
    step: StepContext,
    snapshot: ConsumerGroupSnapshot,
    responses: DelayedResponse[],
    successor: GroupSnapshot | null = null,
  ): void {
    const records = consumerGroupRecords(this.groupId, this.#replicated, snapshot, step.wallClockMs);
    if (successor !== null) records.push(groupMetadataRecord(this.groupId, successor));
    if (records.length === 0) {
      this.#apply(step, snapshot, responses);
      return;
    }
    this.#write = { snapshot, responses, successor, hasTimedOut: false };
    step.append(records, { type: 'consumer-group', groupId: this.groupId });
  }

  #apply(step: StepContext, snapshot: ConsumerGroupSnapshot, responses: readonly DelayedResponse[]): void {
    const { groupEpoch, members } = snapshot;
    if (groupEpoch > this.#replicated.groupEpoch) {
      step.info('group has a new epoch', { groupId: this.groupId, groupEpoch, members: members.size });
    }
    this.#deadlines.update(step, this.#replicated, snapshot);
    this.#replicated = snapshot;
    for (const { request, response } of responses) step.respond(request.token, response);
  }
}

function applyRequest(group: ConsumerGroupSnapshot, request: MemberRequest, config: GroupConfig): Outcome {
  switch (request.type) {
    case 'consumer-heartbeat':
      return applyHeartbeat(group, request, config);
    case 'leave':
      return applyLeave(group, request);
    case 'join':
      return applyClassicJoin(group, request, config);
    case 'sync':
      return applyClassicSync(group, request);
    case 'heartbeat':
      return applyClassicHeartbeat(group, request, config);
  }
}
