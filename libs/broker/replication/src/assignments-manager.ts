/**
 * Reports replicas with failed logs to the controller, so that other replicas can lead (F7, F8), and reports them
 * again when they have recovered.
 *
 * A log rejects appends when its disk is full, which can be transient, when it is fenced, or when it could not be
 * opened. The replica is reported as offline if the metadata lists it in the ISR together with other replicas. After a
 * full disk, the free space is probed regularly. Waiting for the next append is not enough, because an in-sync replica
 * may have nothing to append, and a partition below its minimum rejects all appends. When the log accepts appends
 * again, the replica is reported as online.
 *
 *     maybeReport        the log or the metadata of the replica changed
 *     onReported         the report succeeded or failed; the metadata is checked after a pause
 *     due                the pause is over
 *     onProbed           the free space was checked
 *
 * Each replica has at most one report or probe in progress, with a pause in between. Reports are repeated until the
 * metadata matches the state of the log.
 */
export interface ReplicaStatus {
  readonly topicId: string;
  readonly index: number;
  readonly isFailing: boolean;
  /** Whether the log rejects appends until it is reopened. */
  readonly isFenced: boolean;
  /** Whether the metadata lists the replica in the ISR together with other replicas. */
  readonly isInSync: boolean;
  readonly isOffline: boolean;
  /** Whether the log is corrupt, and another replica leads, from which it could fetch its records again. */
  readonly isRepairable: boolean;
}

/**
 * - `report`: report the replica to the controller, then call `onReported` once.
 * - `probe`: check whether there is space for an append, then call `onProbed` once. If there is, update the state of the
 *   replica first.
 * - `arm-pause`: call `onPauseElapsed` after the delay.
 */
export type AssignmentEffect<Replica extends ReplicaStatus> =
  | { readonly type: 'report'; readonly replica: Replica; readonly isOffline: boolean }
  | { readonly type: 'probe'; readonly replica: Replica }
  | { readonly type: 'arm-pause'; readonly replica: Replica; readonly delayMs: number };

const ASSIGNMENT_RETRY_MS = 1000;

export class AssignmentsManager<Replica extends ReplicaStatus> {
  readonly #pauseMs: number;
  readonly #inFlight = new Map<string, Replica>();

  constructor(pauseMs = ASSIGNMENT_RETRY_MS) {
    this.#pauseMs = pauseMs;
  }

  maybeReport(replica: Replica): AssignmentEffect<Replica> | null {
    const key = keyOf(replica);
    const isInFlight = this.#inFlight.has(key);
    if (isInFlight) {
      this.#inFlight.set(key, replica);
      return null;
    }
    const effect = this.#next(replica);
    if (effect !== null) this.#inFlight.set(key, replica);
    return effect;
  }

  onReported(replica: Replica): AssignmentEffect<Replica> {
    return { type: 'arm-pause', replica: this.#latest(replica), delayMs: this.#pauseMs };
  }

  onPauseElapsed(replica: Replica): AssignmentEffect<Replica> | null {
    const latest = this.#latest(replica);
    if (shouldProbe(latest)) return { type: 'probe', replica: latest };
    this.#inFlight.delete(keyOf(replica));
    return this.maybeReport(latest);
  }

  onProbed(replica: Replica): AssignmentEffect<Replica> | null {
    const latest = this.#latest(replica);
    this.#inFlight.delete(keyOf(replica));
    return this.maybeReport(latest);
  }

  forget(replica: Replica): void {
    this.#inFlight.delete(keyOf(replica));
  }

  #latest(replica: Replica): Replica {
    return this.#inFlight.get(keyOf(replica)) ?? replica;
  }

  #next(replica: Replica): AssignmentEffect<Replica> | null {
    const { isFailing, isInSync, isOffline } = replica;
    if (isFailing && isInSync && !isOffline) return { type: 'report', replica, isOffline: true };
    // A repair begins only when the replica is offline, and it may have left the ISR before its report arrived (F3).
    if (replica.isRepairable && !isOffline) return { type: 'report', replica, isOffline: true };
    if (shouldProbe(replica)) return { type: 'arm-pause', replica, delayMs: this.#pauseMs };
    return isOffline && !isFailing ? { type: 'report', replica, isOffline: false } : null;
  }
}

function shouldProbe({ isFailing, isFenced, isInSync, isOffline }: ReplicaStatus): boolean {
  return isFailing && !isFenced && (isOffline || !isInSync);
}

function keyOf({ topicId, index }: ReplicaStatus): string {
  return `${topicId}:${index}`;
}
