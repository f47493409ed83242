/**
 * The one answer to "is this database current?" (T15), as a pure state machine.
 *
 * ```
 *              restore               begin              finish, by each consumer
 *   current ───────────> restored ─────────> replaying ──────────────────────────> current
 *                            ^                   │
 *                            └───── restore ─────┘
 * ```
 *
 * The state is in the database, so a restore also takes back the state, and no process keeps one of its own. Whichever
 * process first finds evidence of a restore begins a replay. There are two kinds of evidence. In both, the database stores
 * a fact before the brokers learn of it, so a consumer that is only behind or down causes neither:
 *
 * - A record of the outbox has a later timestamp than `publishedUntil`.
 * - A consumer's group has committed an offset beyond its position.
 *
 * The caller must read the evidence before the stored state. It must make a transition, and apply a record, in the
 * transaction that has read the state.
 */
import { type Gap, gapsBetween, type Position, type TopicLog } from './gaps.ts';

/** The consumer of the orders. It replays last, because it repeats the outcomes that the others bring back. */
export const WORKERS = 'reservations';

export interface RecoveryState {
  /** No record that has left the outbox has a later timestamp. Null if only relays of earlier releases have run. */
  readonly publishedUntil: number | null;
  /** Names the latest replay. Whatever a process has read under another id is void. */
  readonly replayId: string | null;
  /** The consumers that have not finished that replay. */
  readonly pending: readonly string[];
}

export interface StoredRecovery extends RecoveryState {
  /** By consumer. */
  readonly positions: ReadonlyMap<string, readonly Position[]>;
}

/** What a process knows the database to have had. Older evidence is never wrong, but it can miss a restore. */
export interface Evidence {
  /** The latest timestamp of a published record, or the highest `publishedUntil` that the process has seen. */
  readonly publishedAt: number | null;
  /** By consumer. Any subset of the consumers will do. */
  readonly logs: ReadonlyMap<string, TopicLog>;
}

export type Standing = 'current' | 'restored' | 'replaying';

export function standingOf(stored: StoredRecovery, evidence: Evidence): Standing {
  if ((evidence.publishedAt ?? -Infinity) > (stored.publishedUntil ?? -Infinity)) return 'restored';
  if ([...gapsOf(stored, evidence).keys()].some((consumer) => !stored.pending.includes(consumer))) return 'restored';
  return stored.pending.length > 0 ? 'replaying' : 'current';
}

/** The committed records that the database lacks, by consumer. Omits the consumers that have none. */
export function gapsOf({ positions }: StoredRecovery, { logs }: Evidence): Map<string, Gap[]> {
  const all = Array.from(
    logs,
    ([consumer, log]) => [consumer, gapsBetween(positions.get(consumer) ?? [], log)] as const,
  );
  return new Map(all.filter(([, gaps]) => gaps.length > 0));
}

/** `apply`: it processes new records. `replay`: it reads its topic from its position to the end, and then finishes. */
export function stepOf(consumer: string, stored: StoredRecovery, evidence: Evidence): 'apply' | 'replay' | 'wait' {
  const standing = standingOf(stored, evidence);
  if (standing === 'current') return 'apply';
  if (standing === 'restored' || !stored.pending.includes(consumer)) return 'wait';
  return consumer === WORKERS && stored.pending.length > 1 ? 'wait' : 'replay';
}

/** Whether a consumer may go on with the replay under whose id it has read the end of its topic. */
export function mayContinue(
  consumer: string,
  replayId: string | null,
  stored: StoredRecovery,
  evidence: Evidence,
): boolean {
  return stored.replayId === replayId && stepOf(consumer, stored, evidence) === 'replay';
}

export interface NewReplay {
  readonly replayId: string;
  readonly consumers: readonly string[];
  readonly now: number;
}

/** Begins a replay, unless another process has done so. The replay covers all that was published until now. */
export function beginIfRestored(stored: StoredRecovery, evidence: Evidence, replay: NewReplay): RecoveryState {
  if (standingOf(stored, evidence) !== 'restored') return stored;
  const known = [stored.publishedUntil, evidence.publishedAt].filter((time) => time !== null);
  return { ...begin(stored, replay), publishedUntil: known.length === 0 ? null : Math.max(...known, replay.now) };
}

/** Makes these consumers replay. Those that are replaying already start again from their positions. */
export function begin(state: RecoveryState, { replayId, consumers }: Omit<NewReplay, 'now'>): RecoveryState {
  return { publishedUntil: state.publishedUntil, replayId, pending: [...new Set([...state.pending, ...consumers])] };
}

export function finish({ publishedUntil, replayId, pending }: RecoveryState, consumer: string): RecoveryState {
  return { publishedUntil, replayId, pending: pending.filter((each) => each !== consumer) };
}
