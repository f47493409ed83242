/** Sends requests to one origin. Returns network errors as `NoResponse` instead of throwing, and never retries. */
import { type Dispatcher, Pool } from 'undici';
import type { ParsedResponse } from './response-parser.ts';
import { parseRetryAfter } from './retries.ts';

/** Longer than any deadline of the API, so no response can arrive later. */
const RESPONSE_TIMEOUT_MS = 15_000;

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
  /** Discards the body of a successful response. */
  readonly discards?: true;
  /** Own connections also discard it if the response has this header. */
  readonly discardsWithHeader?: string;
  /**
   * Makes the request a stream, which only own connections support. A successful response arrives with its first bytes,
   * and the rest is discarded. The function is called when the connection closes after that.
   */
  readonly onStreamEnd?: () => void;
}

export interface ApiResponse {
  readonly status: number;
  /** Empty if the body is not JSON, like the error page of a proxy. */
  readonly body: Readonly<Record<string, unknown>>;
  readonly retryAfterMs: number | null;
  /** Where a redirect points. It is not followed. */
  readonly location?: string | undefined;
  /** The header `Server-Timing`. */
  readonly timing?: string | undefined;
  /** From the start of the request to the end of the response, without a wait for a shared connection. */
  readonly tookMs?: number;
  /** Only of a repeated order: how long its earlier requests waited for the bank. */
  readonly bankMs?: number;
  /** The headers and the undecoded body. Only own connections have them. */
  readonly raw?: ParsedResponse | undefined;
}

export interface NoResponse {
  readonly status: null;
  readonly body: Readonly<Record<string, never>>;
  readonly reason: string;
  /** Code of the error, such as `ECONNREFUSED`. */
  readonly code?: string | undefined;
}

export interface Transport {
  /** Requests that wait for a connection. Only a pool has any. */
  readonly waiting?: number;
  send(request: ApiRequest): Promise<ApiResponse | NoResponse>;
  /** Waits for the requests in flight. Only a pool can do that. */
  close?(): Promise<void>;
  destroy(): Promise<void>;
}

/** A pool of connections that many buyers share. */
export class HttpClient implements Transport {
  readonly #pool: Pool;
  readonly #prefix: string;

  constructor(url: string, connections: number, keepAlive: boolean) {
    const { origin, pathname } = new URL(url);
    this.#prefix = pathname.replace(/\/$/, '');
    this.#pool = new Pool(origin, {
      connections,
      pipelining: keepAlive ? 1 : 0,
      headersTimeout: RESPONSE_TIMEOUT_MS,
      bodyTimeout: RESPONSE_TIMEOUT_MS,
    });
  }

  get waiting(): number {
    return this.#pool.stats.queued;
  }

  /** Uses `dispatch`, because the streams of `request` would double the CPU time of a load test. */
  send({ method, path, headers = {}, body, discards }: ApiRequest): Promise<ApiResponse | NoResponse> {
    return new Promise((resolve) => {
      this.#pool.dispatch(
        { method, path: this.#prefix + path, headers, body: body ?? null },
        new Reader(resolve, discards),
      );
    });
  }

  close(): Promise<void> {
    return this.#pool.close();
  }

  destroy(): Promise<void> {
    return this.#pool.destroy();
  }
}

class Reader implements Dispatcher.DispatchHandler {
  readonly #resolve: (response: ApiResponse | NoResponse) => void;
  readonly #discards: boolean;
  readonly #chunks: Buffer[] = [];
  #sentAt = 0;
  #status = 0;
  #headers: Readonly<Record<string, unknown>> = {};

  constructor(resolve: (response: ApiResponse | NoResponse) => void, discards = false) {
    this.#resolve = resolve;
    this.#discards = discards;
  }

  onRequestStart(): void {
    this.#sentAt = performance.now();
  }

  onResponseStart(_: unknown, status: number, headers: Readonly<Record<string, unknown>>): void {
    this.#status = status;
    this.#headers = headers;
  }

  onResponseData(_: unknown, chunk: Buffer): void {
    if (!this.#discards || this.#status >= 400) this.#chunks.push(chunk);
  }

  onResponseEnd(): void {
    const bytes = this.#chunks.length === 1 ? this.#chunks[0] : Buffer.concat(this.#chunks);
    this.#resolve(apiResponse(this.#status, this.#headers, String(bytes), this.#sentAt));
  }

  onResponseError(_: unknown, error: NodeJS.ErrnoException): void {
    this.#resolve(noResponse(error));
  }
}

export function apiResponse(
  status: number,
  headers: Readonly<Record<string, unknown>>,
  body: string,
  sentAt: number,
  raw?: ParsedResponse,
): ApiResponse {
  const {
    'retry-after': retryAfter,
    'server-timing': timing,
    location,
  } = headers as Record<string, string | string[] | undefined>;
  return {
    status,
    body: parseBody(body),
    retryAfterMs: retryAfter === undefined ? null : parseRetryAfter(retryAfter),
    location: status >= 300 && status < 400 ? location?.toString() : undefined,
    timing: timing?.toString(),
    tookMs: performance.now() - sentAt,
    raw,
  };
}

export function noResponse({ message, code }: Pick<NodeJS.ErrnoException, 'message' | 'code'>): NoResponse {
  // The error for a host with several addresses has no message.
  return { status: null, body: {}, reason: message || String(code), code };
}

function parseBody(text: string): ApiResponse['body'] {
  try {
    return /^[[{]/.test(text) ? (JSON.parse(text) as ApiResponse['body']) : {};
  } catch {
    return {};
  }
}
