/**
 * The rule by which a broker, or a member of a group, loses its session before the timeout (R14, F76). It needs two
 * kinds of evidence, from the listeners of the process (`ListenerWatch`) and from its heartbeats:
 *
 *     crashed       its listeners are gone, and the connection of its heartbeats is closed
 *     unreachable   its machine is silent, and its next heartbeat is overdue
 *
 * A silent machine closes no connection, so the second case cannot wait for that. A busy or paused process meets
 * neither condition, because its kernel still responds.
 *
 * One heartbeat does not refute the evidence, because it may have been sent before the end and read afterwards. It does
 * if its connection is still open when a later heartbeat arrives.
 */
import { ListenerWatch, type ListenerWatchOptions, SETTLE_MS } from './listener-watch.ts';

/** A heartbeat is overdue this long after its interval. */
const HEARTBEAT_SLACK_MS = 300;

export type Failure = 'crashed' | 'unreachable';

export const FAILURE_REASONS: Readonly<Record<Failure, string>> = {
  crashed: 'its process has ended',
  unreachable: 'its machine does not respond',
};

export interface HeartbeatSource {
  /** Whether the connection of this heartbeat is still open. */
  readonly isConnected: () => boolean;
  readonly intervalMs: number;
}

interface ReceivedHeartbeat {
  readonly isConnected: () => boolean;
  readonly atMs: number;
  readonly overdueAtMs: number;
}

export interface ProcessWatchOptions extends Omit<ListenerWatchOptions, 'onEvidence'> {
  /** Called after each check that finds a failure. */
  readonly onFailure: (failure: Failure) => void;
}

export class ProcessWatch {
  readonly listeners: ListenerWatch;
  readonly #options: ProcessWatchOptions;
  #lastHeartbeat: ReceivedHeartbeat | null = null;
  /** The earliest heartbeat that can refute the evidence. */
  #refutation: ReceivedHeartbeat | null = null;
  #hadFailed = false;

  constructor(options: ProcessWatchOptions) {
    this.#options = options;
    this.listeners = new ListenerWatch({ ...options, onEvidence: () => this.#onEvidence() });
  }

  get failure(): Failure | null {
    const { state } = this.listeners;
    if (state === 'gone') return this.#isConnected ? null : 'crashed';
    const isOverdue = this.#options.clock.monotonic() >= (this.#lastHeartbeat?.overdueAtMs ?? -Infinity);
    return state === 'silent' && isOverdue ? 'unreachable' : null;
  }

  /** Whether the process has been found to have failed, and has not proven its life since. */
  get isPresumedDead(): boolean {
    return this.#hadFailed;
  }

  /** Whether all connections of the process have ended, although another process may listen at its address. */
  get isDisconnected(): boolean {
    return this.listeners.state !== 'unknown' && !this.#isConnected;
  }

  onHeartbeat({ isConnected, intervalMs }: HeartbeatSource): void {
    if (!isConnected()) return;
    const atMs = this.#options.clock.monotonic();
    this.#lastHeartbeat = { isConnected, atMs, overdueAtMs: atMs + intervalMs + HEARTBEAT_SLACK_MS };
    const earlier = this.#refutation;
    if (earlier === null || earlier.atMs < this.listeners.closedAtMs || !earlier.isConnected()) {
      this.#refutation = this.#lastHeartbeat;
    } else if (atMs - earlier.atMs >= SETTLE_MS) {
      this.listeners.discardEvidence();
      this.#hadFailed = false;
    }
  }

  /** Treats the process as connected until its first heartbeat is overdue. */
  expectHeartbeat(intervalMs: number): void {
    const { clock } = this.#options;
    const atMs = clock.monotonic();
    const overdueAtMs = atMs + intervalMs + HEARTBEAT_SLACK_MS;
    this.#lastHeartbeat = { isConnected: () => clock.monotonic() < overdueAtMs, atMs, overdueAtMs };
  }

  stop(): void {
    this.listeners.stop();
  }

  get #isConnected(): boolean {
    return this.#lastHeartbeat?.isConnected() === true;
  }

  #onEvidence(): void {
    const { failure } = this;
    if (failure === null) return;
    this.#hadFailed = true;
    this.#options.onFailure(failure);
  }
}
