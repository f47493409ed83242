/**
 * A resumable event stream over HTTP. It reconnects after errors and silence, and continues after the last event that
 * it received. A hidden tab has no connection, because browsers allow only six connections to an origin.
 */
import { createParser } from 'eventsource-parser';
import { fetchWithFallback } from '../page/map-fallback.ts';
import { secretHeaders } from '../page/secret.ts';
import { onWake } from '../page/wake.ts';

/** Servers send something at least every ten seconds. */
const SILENCE_MS = 25_000;
/** A connection that takes longer is reported as lost, so that old values do not look live in the meantime. */
const CONNECT_MS = 3000;
const MIN_DELAY_MS = 250;
const MAX_DELAY_MS = 10_000;

export interface StreamEvent {
  readonly type: string;
  readonly data: string;
}

export interface EventStreamOptions {
  readonly url: string;
  readonly onEvent: (event: StreamEvent) => void;
  /** Called with false when the connection is lost. */
  readonly onConnection: (isConnected: boolean) => void;
}

export class EventSubscription {
  readonly #options: EventStreamOptions;
  #connection: AbortController | null = null;
  #lastId = '';
  #failures = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #stopWatching = (): void => {};

  constructor(options: EventStreamOptions) {
    this.#options = options;
  }

  open(): void {
    const closed = new AbortController();
    const { signal } = closed;
    // After a sleep or a change of network, a dead connection looks open.
    const stopWaking = onWake((hasSlept) => {
      // A snapshot has the server's time. The device may only seem to have slept, because its clock was set.
      if (hasSlept) this.#lastId = '';
      this.#failures = 0;
      this.#connect();
    });
    document.addEventListener('visibilitychange', () => document.hidden && this.#disconnect(), { signal });
    addEventListener('pagehide', () => this.#disconnect(), { signal });
    // A server on the same machine still responds, so only an attempt shows whether the stream is lost.
    addEventListener('offline', () => this.#connect(), { signal });
    this.#stopWatching = () => {
      closed.abort();
      stopWaking();
    };
    this.#connect();
  }

  close(): void {
    this.#stopWatching();
    this.#disconnect();
  }

  #disconnect(): void {
    clearTimeout(this.#timer);
    this.#connection?.abort();
    this.#connection = null;
  }

  #connect(): void {
    const connection = new AbortController();
    this.#disconnect();
    if (document.hidden) return;
    this.#connection = connection;
    void this.#read(connection.signal).catch(() => {
      if (this.#connection !== connection) return;
      this.#options.onConnection(false);
      const delay = Math.min(MAX_DELAY_MS, MIN_DELAY_MS * 2 ** this.#failures) * (0.5 + Math.random() / 2);
      this.#failures += 1;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#connect(), delay);
    });
  }

  /** Reads until the connection is lost, and then rejects. */
  async #read(signal: AbortSignal): Promise<never> {
    const { url, onEvent, onConnection } = this.#options;
    this.#expectData();
    const overdue = setTimeout(() => onConnection(false), CONNECT_MS);
    const response = await fetchWithFallback(this.#lastId === '' ? url : `${url}?after=${this.#lastId}`, {
      signal,
      headers: secretHeaders(url),
    }).finally(() => clearTimeout(overdue));
    if (!response.ok || response.body === null) throw new Error(`status ${response.status}`);
    onConnection(true);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const parser = createParser({
      onEvent: ({ id = this.#lastId, event: type = 'message', data }) => {
        this.#failures = 0;
        this.#lastId = id;
        onEvent({ type, data });
      },
    });
    for (;;) {
      const { done, value } = await reader.read();
      signal.throwIfAborted();
      if (done) throw new Error('the stream has ended');
      this.#expectData();
      parser.feed(value);
    }
  }

  #expectData(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#connection?.abort(), SILENCE_MS);
  }
}
