/**
 * Finds out that the process of another node, or of a group's member, has ended, from what only a kernel does.
 *
 * The watch holds an idle TCP connection to each listener of the node. It sends nothing, so it needs neither TLS nor a
 * login, and a slow or paused process keeps these connections. When a process ends, its kernel closes all of them. The
 * watch then connects again. The process has `ended` if no listener accepts: a machine refuses, and the address of a
 * removed container stays silent.
 *
 * Neither half is evidence alone. A proxy can reset the connections of a living node, and a full accept queue or a cut
 * network is silent too. A listener that the watch has never reached counts for nothing. The watch connects to the IP
 * address that it has reached before, so the result does not depend on DNS.
 */
import {
  backoffMs,
  type ByteStream,
  type Cancel,
  type Clock,
  type Network,
  type Timers,
  withoutOwnLag,
} from '@seatlog/runtime';

/** Time in which a kernel closes all sockets of a process, and a living broker replaces a lost connection. */
const SETTLE_MS = 25;
/** After this time, an address counts as silent. Twice the time that the last connection needed is added. */
const SILENCE_MS = 150;
const RECHECK_MS = 100;
const CONNECT_TIMEOUT_MS = 2000;
const MAX_BACKOFF_MS = 1000;
/** A listener that closes connections sooner is probably at its limit, and gets a backoff. */
const MIN_LIFETIME_MS = 500;
/** Connections are replaced before a listener closes them, because they are idle or have not logged in. */
const RENEWAL_MS = 10_000;
/** Other errors, such as a lack of files or ports, are those of this machine. */
const NOBODY_LISTENS = /ECONNREFUSED|EHOSTUNREACH/;

export interface ListenerAddress {
  readonly host: string;
  readonly port: number;
}

/** `closed`: all connections were closed, and there has been no sign of life since. A listener may accept new ones. */
export type ProcessState = 'unknown' | 'closed' | 'ended';

export interface ProcessWatchOptions {
  readonly addresses: readonly ListenerAddress[];
  /** Plain TCP. */
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  /** How long closed connections count as evidence. */
  readonly evidenceMs: number;
  /** Called after each check that finds that the process has ended. */
  readonly onEnded: () => void;
}

interface Link {
  readonly address: ListenerAddress;
  /** Null until the listener has accepted a connection. */
  reached: { readonly host: string; readonly atMs: number; readonly connectMs: number } | null;
  stream: ByteStream | null;
  /** Consecutive connections that were closed within `MIN_LIFETIME_MS`. */
  shortLives: number;
}

type ConnectResult = 'accepted' | 'nobody listens' | 'failed';

export class ProcessWatch {
  readonly #options: ProcessWatchOptions;
  readonly #links: readonly Link[];
  /** Nodes send nothing without a request, so this only exists for the network's contract. */
  readonly #memory = new Uint8Array(64);
  /** Cancels the next round, or the connection attempts of the current one. */
  #pending: Cancel[] = [];
  #state: ProcessState = 'unknown';
  #closedAtMs = -Infinity;
  /** Consecutive rounds in which a listener was not reached. */
  #failures = 0;

  constructor(options: ProcessWatchOptions) {
    this.#options = options;
    this.#links = options.addresses.map((address) => ({ address, reached: null, stream: null, shortLives: 0 }));
    if (this.#links.length > 0) this.#connectAll();
  }

  get state(): ProcessState {
    return this.#options.clock.monotonic() - this.#closedAtMs < this.#options.evidenceMs ? this.#state : 'unknown';
  }

  /** Discards the evidence, because the process has sent something. */
  signOfLife(): void {
    this.#state = 'unknown';
  }

  stop(): void {
    this.#cancelPending();
    for (const { stream } of this.#links) stream?.destroy();
  }

  /** A connection stays open until its successor is accepted. */
  #connectAll(): void {
    const connect = (link: Link, done: (result: ConnectResult) => void): Cancel =>
      this.#connect(link, link.address.host, CONNECT_TIMEOUT_MS, done);
    const links = this.#links.filter((link) => link.stream === null || this.#ageMs(link) >= RENEWAL_MS);
    this.#round(links, connect, (results) => {
      this.#failures = results.every((result) => result === 'accepted') ? 0 : this.#failures + 1;
      const untilRenewalMs = RENEWAL_MS - Math.max(...this.#links.map((link) => this.#ageMs(link)));
      const delayMs = this.#failures === 0 ? untilRenewalMs : backoffMs(this.#failures, SETTLE_MS, MAX_BACKOFF_MS);
      this.#schedule(Math.max(SETTLE_MS, delayMs), () => this.#connectAll());
    });
  }

  #onClosed(link: Link): void {
    link.stream = null;
    link.shortLives = this.#ageMs(link) < MIN_LIFETIME_MS ? link.shortLives + 1 : 0;
    this.#schedule(backoffMs(link.shortLives, SETTLE_MS, MAX_BACKOFF_MS), () => {
      if (this.#links.some(({ stream }) => stream !== null)) return this.#connectAll();
      // Only from here on does a request prove life. An earlier one may have been sent before the end.
      this.#state = 'closed';
      this.#closedAtMs = this.#options.clock.monotonic();
      this.#check();
    });
  }

  #check(): void {
    const connect = (link: Link, done: (result: ConnectResult) => void): Cancel =>
      this.#connect(link, link.reached?.host ?? '', SILENCE_MS + 2 * (link.reached?.connectMs ?? 0), done);
    const links = this.#links.filter(({ reached }) => reached !== null);
    this.#round(links, connect, (results) => {
      if (this.state === 'unknown') return this.#connectAll();
      this.#state = results.every((result) => result === 'nobody listens') ? 'ended' : 'closed';
      if (this.#state === 'closed') return this.#connectAll();
      this.#schedule(RECHECK_MS, () => this.#check());
      this.#options.onEnded();
    });
  }

  #round(
    links: readonly Link[],
    connect: (link: Link, done: (result: ConnectResult) => void) => Cancel,
    done: (results: readonly ConnectResult[]) => void,
  ): void {
    const results: ConnectResult[] = [];
    if (links.length === 0) return done(results);
    this.#pending = links.map((link) =>
      connect(link, (result) => {
        if (results.push(result) === links.length) done(results);
      }),
    );
  }

  #connect(link: Link, host: string, timeoutMs: number, done: (result: ConnectResult) => void): Cancel {
    const { network, clock, timers } = this.#options;
    const startMs = clock.monotonic();
    const abandon = (): void => {
      cancelTimeout();
      if (link.stream !== stream) stream.destroy();
    };
    const cancelTimeout = withoutOwnLag(timers).schedule(timeoutMs, () => {
      abandon();
      done('nobody listens');
    });
    const stream = network.connect(
      { host, port: link.address.port },
      {
        connected: () => {
          cancelTimeout();
          const atMs = clock.monotonic();
          link.reached = { host: stream.remoteAddress ?? host, atMs, connectMs: atMs - startMs };
          link.stream?.destroy();
          link.stream = stream;
          done('accepted');
        },
        refused: (reason) => {
          cancelTimeout();
          done(NOBODY_LISTENS.test(reason) ? 'nobody listens' : 'failed');
        },
        ended: () => this.#onClosed(link),
        memory: () => this.#memory,
        received: () => {},
      },
    );
    return abandon;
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
