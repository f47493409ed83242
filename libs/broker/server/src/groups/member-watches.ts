/**
 * Removes a member from its group as soon as its process has ended (F76).
 *
 * A member asks for this by naming a port in its heartbeats. The coordinator then watches that port as a controller
 * watches a broker, so a slow or paused member keeps its partitions. It only connects to the address from which the
 * heartbeats come, and sends nothing.
 */
import type { Cancel } from '@seatlog/runtime';
import { type ListenerAddress, ProcessWatch, type ProcessWatchOptions } from '../network/process-watch.ts';
import type { GroupCoordinator } from './group-coordinator.ts';

/** Each watch holds a connection. Further members have only their session timeout. */
const MAX_WATCHED_MEMBERS = 256;
/** A watch ends this long after the last heartbeat, because its member has left or has another coordinator. */
const WATCH_MS = 30_000;

export interface MemberWatchesOptions extends Pick<ProcessWatchOptions, 'network' | 'clock' | 'timers'> {
  readonly groups: Pick<GroupCoordinator, 'handleRequest'>;
}

interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

interface WatchedMember {
  readonly watch: ProcessWatch;
  readonly cancelExpiry: Cancel;
}

export class MemberWatches {
  readonly #options: MemberWatchesOptions;
  readonly #watched = new Map<string, WatchedMember>();

  constructor(options: MemberWatchesOptions) {
    this.#options = options;
  }

  /** Starts or prolongs the watch of a member whose heartbeat the group has accepted. */
  onHeartbeat(member: Member, address: ListenerAddress): void {
    const key = keyOf(member);
    const known = this.#watched.get(key);
    if (known === undefined && this.#watched.size >= MAX_WATCHED_MEMBERS) return;
    known?.cancelExpiry();
    const watch = known?.watch ?? this.#watch(key, member, address);
    watch.signOfLife();
    this.#watched.set(key, { watch, cancelExpiry: this.#options.timers.schedule(WATCH_MS, () => this.#end(key)) });
  }

  /** Ends the watch of a member whose heartbeat names no port. A static member sends one before it stops. */
  forget(member: Member): void {
    this.#end(keyOf(member));
  }

  stop(): void {
    for (const key of this.#watched.keys()) this.#end(key);
  }

  #watch(key: string, { groupId, memberId }: Member, address: ListenerAddress): ProcessWatch {
    const onEnded = (): void => {
      this.#end(key);
      const members = [{ memberId, groupInstanceId: null, reason: 'its process has ended' }];
      this.#options.groups.handleRequest('leave', { groupId, members }, () => {});
    };
    return new ProcessWatch({ ...this.#options, addresses: [address], evidenceMs: WATCH_MS, onEnded });
  }

  #end(key: string): void {
    const watched = this.#watched.get(key);
    watched?.watch.stop();
    watched?.cancelExpiry();
    this.#watched.delete(key);
  }
}

function keyOf({ groupId, memberId }: Member): string {
  return JSON.stringify([groupId, memberId]);
}
