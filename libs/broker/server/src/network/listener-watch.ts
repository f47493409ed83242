/**
 * Collects the evidence about another process that only a kernel can give. `ProcessWatch` draws the conclusion.
 *
 * The watch holds an idle TCP connection to each listener of the process. It sends nothing, so it needs neither TLS nor
 * a login, and a slow or paused process keeps these connections. They end in two ways:
 *
 * - When a process ends, its kernel closes them.
 * - When a machine is gone or cut off, a keepalive probe gets no response, and they time out within two seconds. Linux
 *   sends no probe while data is unacknowledged, so a connection that carries requests cannot show that.
 *
 * Neither proves anything yet, because a proxy can reset a connection, and a probe can be lost. The watch therefore
 * connects again, and the listeners are gone only if none accepts. A listener that the watch has never reached counts
 * for nothing. The watch connects to the IP address that it has reached before, so the result does not depend on DNS.
 */
import { backoffMs, type ByteStream, type Cancel } from '@seatlog/runtime';
import {
  type ListenerAddress,
  type Probe,
  probeListener,
  type ProbePorts,
  type ProbeResult,
} from './listener-probe.ts';

/** Time in which a kernel closes all sockets of a process, and a living broker replaces a lost connection. */
export const SETTLE_MS = 25;
/** After this time, an address counts as silent. Twice the time of the quickest connection is added. */
const SILENCE_MS = 150;
const ATTEMPT_INTERVAL_MS = 30;
const RECHECK_MS = 100;
const CONNECT_TIMEOUT_MS = 2000;
const MAX_BACKOFF_MS = 1000;
/** A listener that closes connections sooner is probably at its limit, and gets a backoff. */
const MIN_LIFETIME_MS = 500;
/** Connections are replaced before a listener closes them, because they are idle or have not logged in. */
const RENEWAL_MS = 10_000;
/** A slow connection is replaced sooner, because a busy event loop or a lost packet may have delayed it. */
const SLOW = { connectMs: 25, renewalMs: 2000 };
/** A proxy may be away for a second. */
const PROXY_RESTART_MS = 1250;

/**
 *     closed   all connections have ended, but a listener accepts new ones, or the result is not known yet
 *     gone     no listener accepts: the machine refuses, or it has closed the connections and is silent since
 *     silent   the connections have timed out, and the machine does not respond at all
 */
export type ListenerState = 'unknown' | 'closed' | 'gone' | 'silent';

/** Shows whether a fault is on this side: a node that is cut off finds all other machines silent. */
export interface OtherNodes {
  /** Whether this node has lost its connections to all of them, as when the proxies between the nodes restart. */
  readonly areAllDisconnected: boolean;
  /** Finds out whether this node can reach a majority of the nodes. */
  reachMajority(done: (isReached: boolean) => void): Cancel;
}

export interface ListenerWatchOptions extends ProbePorts {
  readonly addresses: readonly ListenerAddress[];
  readonly otherNodes: OtherNodes;
  /** How long ended connections count as evidence. */
  readonly evidenceMs: number;
  /** Another node has reached these listeners, so a failure of the first connection is evidence too. */
  readonly isTakenOver?: boolean;
  /** Called after each check that finds the listeners `gone` or `silent`. */
  readonly onEvidence: () => void;
  /** Called with false if the first attempt reaches no listener, and with true when one is reached for the first time. */
  readonly onFirstResult?: (isReached: boolean) => void;
}

interface Link {
  readonly address: ListenerAddress;
  /** Null until the listener has accepted a connection. `connectMs` is the shortest time that a connection needed. */
  reached: { readonly host: string; readonly atMs: number; readonly connectMs: number } | null;
  stream: ByteStream | null;
  /** Consecutive connections that were closed within `MIN_LIFETIME_MS`. */
  shortLives: number;
}

type Outcome = ProbeResult['type'];

export class ListenerWatch {
  readonly #options: ListenerWatchOptions;
  readonly #links: readonly Link[];
  /** Cancels the next round, or the connection attempts of the current one. */
  #pending: Cancel[] = [];
  #state: ListenerState = 'unknown';
  #closedAtMs = -Infinity;
  #hasTimedOut = false;
  #earliestVerdictMs = -Infinity;
  /** Consecutive rounds in which a listener was not reached. */
  #failures = 0;
  #wasReached: boolean | null = null;

  constructor(options: ListenerWatchOptions) {
    this.#options = options;
    const { addresses, isTakenOver = false } = options;
    this.#links = addresses.map((address) => ({
      address,
      reached: isTakenOver ? { host: address.host, atMs: -Infinity, connectMs: SLOW.connectMs } : null,
      stream: null,
      shortLives: 0,
    }));
    if (isTakenOver) this.#onAllClosed(true);
    else if (addresses.length > 0) this.#connectAll();
  }

  get state(): ListenerState {
    return this.#options.clock.monotonic() - this.#closedAtMs < this.#options.evidenceMs ? this.#state : 'unknown';
  }

  /** The time at which the last connection ended. */
  get closedAtMs(): number {
    return this.#closedAtMs;
  }

  get hasReached(): boolean {
    return this.#links.some(({ reached }) => reached !== null);
  }

  get isConnected(): boolean {
    return this.#links.some(({ stream }) => stream !== null);
  }

  discardEvidence(): void {
    this.#state = 'unknown';
  }

  /** Finds out whether the machine responds at this moment. A refusal is a response. */
  ping(done: (hasResponded: boolean) => void): Cancel {
    const link = this.#links.find(({ reached }) => reached !== null);
    if (link === undefined) return this.#options.timers.schedule(0, () => done(false));
    return probeListener(this.#options, { ...quickProbe(link), onClosed: () => {} }, (result) => {
      if (result.type === 'accepted') result.stream.destroy();
      done(result.type === 'accepted' || result.type === 'refused');
    });
  }

  stop(): void {
    this.#cancelPending();
    for (const { stream } of this.#links) stream?.destroy();
  }

  /** A connection stays open until its successor is accepted. */
  #connectAll(): void {
    const links = this.#links.filter((link) => link.stream === null || this.#untilRenewalMs(link) <= 0);
    this.#round(links, patientProbe, (outcomes) => {
      this.#failures = outcomes.every((outcome) => outcome === 'accepted') ? 0 : this.#failures + 1;
      const untilRenewalMs = Math.min(...this.#links.map((link) => this.#untilRenewalMs(link)));
      const delayMs = this.#failures === 0 ? untilRenewalMs : backoffMs(this.#failures, SETTLE_MS, MAX_BACKOFF_MS);
      this.#schedule(Math.max(SETTLE_MS, delayMs), () => this.#connectAll());
      if (this.#wasReached === this.hasReached) return;
      this.#wasReached = this.hasReached;
      this.#options.onFirstResult?.(this.#wasReached);
    });
  }

  #onClosed(link: Link, hasTimedOut: boolean): void {
    link.stream = null;
    link.shortLives = this.#ageMs(link) < MIN_LIFETIME_MS ? link.shortLives + 1 : 0;
    this.#schedule(backoffMs(link.shortLives, SETTLE_MS, MAX_BACKOFF_MS), () => {
      if (this.isConnected) this.#connectAll();
      else this.#onAllClosed(hasTimedOut);
    });
  }

  #onAllClosed(hasTimedOut: boolean): void {
    const { clock, otherNodes } = this.#options;
    this.#state = 'closed';
    this.#closedAtMs = clock.monotonic();
    this.#hasTimedOut = hasTimedOut;
    this.#earliestVerdictMs = this.#closedAtMs + (otherNodes.areAllDisconnected ? PROXY_RESTART_MS : 0);
    this.#check();
  }

  /** A machine is `silent` only if it does not respond before and after a moment at which the other nodes do. */
  #check(isMajorityReached = false): void {
    const links = this.#links.filter(({ reached }) => reached !== null);
    this.#round(links, quickProbe, (outcomes) => {
      if (this.state === 'unknown') return this.#connectAll();
      if (outcomes.includes('accepted') || outcomes.includes('failed')) {
        this.#state = 'closed';
        return this.#connectAll();
      }
      if (!this.#hasTimedOut || outcomes.includes('refused')) return this.#conclude('gone');
      if (isMajorityReached) return this.#conclude('silent');
      const onResult = (isReached: boolean): void => (isReached ? this.#check(true) : this.#conclude('closed'));
      this.#pending = [this.#options.otherNodes.reachMajority(onResult)];
    });
  }

  #conclude(state: ListenerState): void {
    this.#state = this.#options.clock.monotonic() < this.#earliestVerdictMs ? 'closed' : state;
    this.#schedule(RECHECK_MS, () => this.#check());
    if (this.#state !== 'closed') this.#options.onEvidence();
  }

  #round(
    links: readonly Link[],
    probeOf: (link: Link) => Omit<Probe, 'onClosed'>,
    done: (outcomes: readonly Outcome[]) => void,
  ): void {
    const outcomes: Outcome[] = [];
    if (links.length === 0) return done(outcomes);
    this.#pending = links.map((link) => {
      const onClosed = (hasTimedOut: boolean): void => this.#onClosed(link, hasTimedOut);
      return probeListener(this.#options, { ...probeOf(link), onClosed }, (result) => {
        if (result.type === 'accepted') this.#adopt(link, result.stream, result.connectMs);
        if (outcomes.push(result.type) === links.length) done(outcomes);
      });
    });
  }

  #adopt(link: Link, stream: ByteStream, connectMs: number): void {
    link.reached = {
      host: stream.remoteAddress ?? link.address.host,
      atMs: this.#options.clock.monotonic(),
      connectMs: Math.min(connectMs, link.reached?.connectMs ?? Infinity),
    };
    link.stream?.destroy();
    link.stream = stream;
  }

  #untilRenewalMs(link: Link): number {
    return ((link.reached?.connectMs ?? 0) > SLOW.connectMs ? SLOW.renewalMs : RENEWAL_MS) - this.#ageMs(link);
  }

  #ageMs({ reached }: Link): number {
    return this.#options.clock.monotonic() - (reached?.atMs ?? -Infinity);
  }

  #schedule(delayMs: number, action: () => void): void {
    this.#cancelPending();
    this.#pending = [this.#options.timers.schedule(delayMs, action)];
  }

  #cancelPending(): void {
    for (const cancel of this.#pending.splice(0)) cancel();
  }
}

function patientProbe({ address }: Link): Omit<Probe, 'onClosed'> {
  return { address, timeoutMs: CONNECT_TIMEOUT_MS, attemptIntervalMs: CONNECT_TIMEOUT_MS };
}

function quickProbe({ address, reached }: Link): Omit<Probe, 'onClosed'> {
  const timeoutMs = SILENCE_MS + 2 * (reached?.connectMs ?? 0);
  return {
    address: { host: reached?.host ?? address.host, port: address.port },
    timeoutMs,
    attemptIntervalMs: (ATTEMPT_INTERVAL_MS * timeoutMs) / SILENCE_MS,
  };
}
