/**
 * A remote replica, as the leader of the partition knows it. All changes are made here:
 *
 *     initialReplicaState  the log end offset is unknown and holds back the high watermark until the first fetch (R21)
 *     updateFetchState     the fetch offset becomes the log end offset (R6); updates the last caught-up time (R10)
 *     setRepeatedFetch     the requests of the follower's session count as fetches from the log end (R32)
 *     resetReplicaState    new epoch of the same leader: keeps the log end offset and resets the lag (R21)
 */
import { type PartitionRegistration, UNKNOWN_BROKER_EPOCH } from '../cluster-view.ts';
import type { FetchParams, FetchPartition, RepeatedFetch } from '../fetch-params.ts';
import { UNKNOWN_OFFSET } from '../replica-log.ts';

export interface ReplicaState {
  readonly brokerId: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  /** Monotonic, like all times here. */
  readonly lastFetchTimeMs: number;
  readonly lastFetchLeaderEndOffset: number;
  /** Leaves out `repeatedFetch`, which `lastCaughtUpTime` adds. */
  readonly lastCaughtUpTimeMs: number;
  readonly repeatedFetch: RepeatedFetch | null;
  readonly brokerEpoch: number;
}

export const NEVER = Number.NEGATIVE_INFINITY;

function initialReplicaState(brokerId: number, isInSync: boolean, nowMs: number): ReplicaState {
  return {
    brokerId,
    logStartOffset: UNKNOWN_OFFSET,
    logEndOffset: UNKNOWN_OFFSET,
    lastFetchTimeMs: NEVER,
    lastFetchLeaderEndOffset: UNKNOWN_OFFSET,
    lastCaughtUpTimeMs: isInSync ? nowMs : NEVER,
    repeatedFetch: null,
    brokerEpoch: UNKNOWN_BROKER_EPOCH,
  };
}

function updateFetchState(
  state: ReplicaState,
  { brokerEpoch }: FetchParams,
  { fetchOffset, logStartOffset }: FetchPartition,
  leaderEndOffset: number,
  nowMs: number,
): ReplicaState {
  return {
    brokerId: state.brokerId,
    logStartOffset,
    logEndOffset: fetchOffset,
    lastFetchTimeMs: nowMs,
    lastFetchLeaderEndOffset: leaderEndOffset,
    lastCaughtUpTimeMs: caughtUpTime(state, fetchOffset, leaderEndOffset, nowMs),
    repeatedFetch: null,
    brokerEpoch,
  };
}

/**
 * Under constant load a follower never reaches the leader's log end, but it reaches the log end of its previous fetch.
 */
function caughtUpTime(state: ReplicaState, fetchOffset: number, leaderEndOffset: number, nowMs: number): number {
  const beforeMs = lastCaughtUpTime(state);
  if (fetchOffset >= leaderEndOffset) return Math.max(beforeMs, nowMs);
  return fetchOffset >= state.lastFetchLeaderEndOffset ? Math.max(beforeMs, state.lastFetchTimeMs) : beforeMs;
}

export function lastCaughtUpTime({ lastCaughtUpTimeMs, repeatedFetch }: ReplicaState): number {
  return Math.max(lastCaughtUpTimeMs, repeatedFetch?.lastRepeatedMs ?? NEVER);
}

function resetReplicaState(
  state: ReplicaState,
  isInSync: boolean,
  leaderEndOffset: number,
  nowMs: number,
): ReplicaState {
  const time = isInSync ? nowMs : NEVER;
  return {
    ...state,
    lastFetchTimeMs: time,
    lastFetchLeaderEndOffset: leaderEndOffset,
    lastCaughtUpTimeMs: time,
    repeatedFetch: null,
  };
}

/**
 * R11: only the lag time counts, not the number of missing records. A follower at the leader's log end is always
 * caught up.
 */
export function isCaughtUp(state: ReplicaState, leaderEndOffset: number, nowMs: number, lagTimeMaxMs: number): boolean {
  return state.logEndOffset === leaderEndOffset || nowMs - lastCaughtUpTime(state) <= lagTimeMaxMs;
}

export class RemoteReplicas {
  readonly #leaderId: number;
  readonly #states = new Map<number, ReplicaState>();

  constructor(leaderId: number) {
    this.#leaderId = leaderId;
  }

  get(brokerId: number): ReplicaState | undefined {
    return this.#states.get(brokerId);
  }

  [Symbol.iterator](): Iterator<ReplicaState> {
    return this.#states.values();
  }

  assign({ replicas, isr }: PartitionRegistration, nowMs: number): void {
    for (const id of this.#states.keys()) if (!replicas.includes(id)) this.#states.delete(id);
    for (const id of replicas) {
      if (id === this.#leaderId || this.#states.has(id)) continue;
      this.#states.set(id, initialReplicaState(id, isr.includes(id), nowMs));
    }
  }

  updateFetchState(
    params: FetchParams,
    partition: FetchPartition,
    leaderEndOffset: number,
    nowMs: number,
  ): ReplicaState | undefined {
    const before = this.#states.get(params.replicaId);
    if (before === undefined) return undefined;
    const after = updateFetchState(before, params, partition, leaderEndOffset, nowMs);
    this.#states.set(params.replicaId, after);
    return after;
  }

  setRepeatedFetch(state: ReplicaState, repeatedFetch: RepeatedFetch): void {
    this.#states.set(state.brokerId, { ...state, lastCaughtUpTimeMs: lastCaughtUpTime(state), repeatedFetch });
  }

  resetReplicaState(isr: readonly number[], leaderEndOffset: number, nowMs: number): void {
    for (const [id, state] of this.#states) {
      this.#states.set(id, resetReplicaState(state, isr.includes(id), leaderEndOffset, nowMs));
    }
  }
}
