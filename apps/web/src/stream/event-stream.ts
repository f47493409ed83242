/**
 * A resumable event stream over HTTP. It reconnects after errors and silence, and continues after the last event that
 * it received. It disconnects while the tab is hidden, because browsers allow only six connections to an origin.
 */
import { secretHeaders } from '../page/secret.ts';
import { EventParser, type StreamEvent } from './event-parser.ts';

const SILENCE_MS = 25_000;
const HIDDEN_MS = 10_000;
const MIN_DELAY_MS = 250;
const MAX_DELAY_MS = 10_000;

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
  #hiddenTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: EventStreamOptions) {
    this.#options = options;
  }

  open(): void {
    document.addEventListener('visibilitychange', this.#followVisibility);
    this.#connect();
  }

  close(): void {
    document.removeEventListener('visibilitychange', this.#followVisibility);
    clearTimeout(this.#hiddenTimer);
    this.#disconnect();
  }

  readonly #followVisibility = (): void => {
    clearTimeout(this.#hiddenTimer);
    if (document.hidden) this.#hiddenTimer = setTimeout(() => this.#disconnect(), HIDDEN_MS);
    else if (this.#connection === null) this.#connect();
  };

  #disconnect(): void {
    clearTimeout(this.#timer);
    this.#connection?.abort();
    this.#connection = null;
  }

  #connect(): void {
    const connection = new AbortController();
    this.#disconnect();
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
    const response = await fetch(this.#lastId === '' ? url : `${url}?after=${this.#lastId}`, {
      signal,
      headers: secretHeaders(url),
    });
    if (!response.ok || response.body === null) throw new Error(`status ${response.status}`);
    onConnection(true);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const parser = new EventParser();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) throw new Error('the stream has ended');
      this.#expectData();
      for (const event of parser.push(value)) {
        this.#failures = 0;
        this.#lastId = event.id;
        onEvent(event);
      }
    }
  }

  #expectData(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#connection?.abort(), SILENCE_MS);
  }
}
