/**
 * Removes a member from its group as soon as its process has ended or its machine is gone (F76).
 *
 * A member asks for this by naming a port in its heartbeats. The coordinator then watches that port by the same rule as
 * a controller watches a broker (`ProcessWatch`), so a slow or paused member keeps its partitions. It only connects to
 * the address from which the member's requests come, and sends nothing.
 *
 * A port that has been reached is stored with the group, because a member may fail together with its coordinator. The
 * next coordinator takes the watch over. It may not be allowed to reach that port, so it first gives the member one
 * heartbeat interval to contact it.
 */
import type { MemberLiveness, WatchedMember } from '@seatlog/group-coordinator';
import type { Cancel } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { ProbePorts } from '../network/listener-probe.ts';
import type { OtherNodes } from '../network/listener-watch.ts';
import { type Failure, FAILURE_REASONS, ProcessWatch } from '../network/process-watch.ts';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import type { RequestContext } from '../requests/handler.ts';
import type { GroupCoordinator } from './group-coordinator.ts';

/** Each watch holds a connection. Further members have only their session timeout. */
const MAX_WATCHED_MEMBERS = 256;
/** A watch ends this long after the last heartbeat, because its member has left or has another coordinator. */
const WATCH_MS = 30_000;

export interface MemberWatchesOptions extends ProbePorts {
  readonly groups: Pick<GroupCoordinator, 'handleRequest' | 'storeLiveness' | 'onWatchedMemberLoaded'>;
  readonly otherNodes: OtherNodes;
  readonly log: Logger;
}

interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

type MemberConnection = Pick<RequestContext, 'clientHost' | 'isConnected'>;

interface MemberWatch {
  readonly process: ProcessWatch;
  readonly liveness: MemberLiveness;
  /** Whether the member has not contacted this coordinator yet. */
  readonly isTakenOver: boolean;
  cancelExpiry: Cancel;
}

export class MemberWatches {
  readonly #options: MemberWatchesOptions;
  readonly #warnings: RateLimitedLog;
  readonly #watches = new Map<string, MemberWatch>();

  constructor(options: MemberWatchesOptions) {
    this.#options = options;
    this.#warnings = new RateLimitedLog(options.clock, options.log);
    options.groups.onWatchedMemberLoaded((member) => this.#takeOver(member));
  }

  /** Starts or prolongs the watch of a member whose heartbeat the group has accepted. */
  onHeartbeat({ groupId, memberId }: Member, liveness: MemberLiveness, connection: MemberConnection): void {
    const member = { groupId, memberId };
    const key = keyOf(member);
    if (this.#watches.get(key)?.isTakenOver === true) this.#end(key);
    const watch = this.#watches.get(key) ?? this.#start(member, connection.clientHost, liveness, false);
    if (watch === null) return;
    watch.cancelExpiry();
    watch.cancelExpiry = this.#options.timers.schedule(WATCH_MS, () => this.#end(key));
    watch.process.onHeartbeat({
      isConnected: () => connection.isConnected(),
      intervalMs: liveness.heartbeatIntervalMs,
    });
    // The group may have been loading when the port was reached.
    if (watch.process.listeners.hasReached) this.#options.groups.storeLiveness(member, liveness);
  }

  /** A member sends no heartbeats while it joins, so its JoinGroup counts as one. */
  onJoin(member: Member, connection: MemberConnection): void {
    const watch = this.#watches.get(keyOf(member));
    if (watch !== undefined) this.onHeartbeat(member, watch.liveness, connection);
  }

  /** Ends the watch of a static member that announces a clean stop, because its successor gets its partitions. */
  onCleanStop(member: Member): void {
    if (this.#end(keyOf(member))) this.#options.groups.storeLiveness(member, null);
  }

  stop(): void {
    for (const key of this.#watches.keys()) this.#end(key);
  }

  #takeOver({ groupId, memberId, clientHost, liveness }: WatchedMember): void {
    const member = { groupId, memberId };
    if (this.#watches.has(keyOf(member))) return;
    // Kafka stores the address as Java prints it.
    this.#start(member, clientHost.replace(/^\//, ''), liveness, true)?.process.expectHeartbeat(
      liveness.heartbeatIntervalMs,
    );
  }

  #start(member: Member, host: string, liveness: MemberLiveness, isTakenOver: boolean): MemberWatch | null {
    if (this.#watches.size >= MAX_WATCHED_MEMBERS) {
      this.#warn(member, `this broker already watches ${MAX_WATCHED_MEMBERS} members`);
      return null;
    }
    const { groups, timers } = this.#options;
    const key = keyOf(member);
    const process = new ProcessWatch({
      ...this.#options,
      addresses: [{ host, port: liveness.port }],
      evidenceMs: WATCH_MS,
      isTakenOver,
      onFailure: (failure) => this.#remove(member, failure),
      onFirstResult: (isReached) => {
        groups.storeLiveness(member, isReached ? liveness : null);
        if (!isReached)
          this.#warn(member, `port ${liveness.port} of ${host} does not accept connections from this broker`);
      },
    });
    const watch = { process, liveness, isTakenOver, cancelExpiry: timers.schedule(WATCH_MS, () => this.#end(key)) };
    this.#watches.set(key, watch);
    return watch;
  }

  #remove(member: Member, failure: Failure): void {
    this.#end(keyOf(member));
    const members = [{ memberId: member.memberId, groupInstanceId: null, reason: FAILURE_REASONS[failure] }];
    this.#options.groups.handleRequest('leave', { groupId: member.groupId, members }, () => {});
  }

  #warn(member: Member, reason: string): void {
    this.#warnings.warn('Cannot watch a group member, so only its session timeout reveals a crash', {
      ...member,
      reason,
    });
  }

  /** Returns whether the member was watched. */
  #end(key: string): boolean {
    const watch = this.#watches.get(key);
    watch?.process.stop();
    watch?.cancelExpiry();
    return this.#watches.delete(key);
  }
}

function keyOf({ groupId, memberId }: Member): string {
  return JSON.stringify([groupId, memberId]);
}
