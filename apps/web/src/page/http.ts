import type { Problem } from '@seatlog/contracts';
import { fetchWithFallback } from './map-fallback.ts';
import { secretHeaders } from './secret.ts';

export interface Failure {
  readonly ok: false;
  /** 0 without a response. */
  readonly status: number;
  /** Null if there was no response, or none from the server itself. The request may have been processed. */
  readonly problem: Problem | null;
  readonly retryAfterMs: number;
}

export interface Success<T> {
  readonly ok: true;
  readonly value: T;
  /** The header `Server-Timing`: how long the server needed for each step. */
  readonly timing: string;
  /** The header `Date`: the server's time in milliseconds, rounded down to a second. */
  readonly serverTime?: number;
}

export type Reply<T> = Success<T> | Failure;

export interface RequestOptions {
  readonly method?: 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Longer than any request takes, including the timeout of the payment provider. */
const TIMEOUT_MS = 20_000;
const DEFAULT_RETRY_MS = 1000;

export async function sendRequest<T>(url: string, options: RequestOptions = {}): Promise<Reply<T>> {
  const { method = 'GET', body } = options;
  const headers = { ...secretHeaders(url), ...options.headers };
  let retryAfterMs = DEFAULT_RETRY_MS;
  try {
    const response = await fetchWithFallback(url, {
      method,
      headers: body === undefined ? headers : { ...headers, 'content-type': 'application/json' },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    // The refusal of a proxy also has this header, although its body is not JSON.
    retryAfterMs = Number(response.headers.get('retry-after')) * 1000 || DEFAULT_RETRY_MS;
    const content = (await response.json()) as T;
    if (response.ok) {
      const serverTime = Date.parse(response.headers.get('date') ?? '');
      return { ok: true, value: content, timing: response.headers.get('server-timing') ?? '', serverTime };
    }
    return { ok: false, status: response.status, problem: hasCode(content) ? content : null, retryAfterMs };
  } catch {
    return { ok: false, status: 0, problem: null, retryAfterMs };
  }
}

function hasCode(content: unknown): content is Problem {
  return typeof content === 'object' && content !== null && 'code' in content;
}

/** Returns whether a retry would fail in the same way. */
export function isRefusal({ status }: Failure): boolean {
  return status >= 400 && status < 500 && status !== 429;
}

/** The status 400 means that the address has no valid id. */
export function isUnknownId({ status, problem }: Failure): boolean {
  return problem !== null && (status === 400 || status === 404);
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Waits at least as long as the server has asked. The random rest keeps a crowd from returning all at once. */
export const pauseAfter = ({ retryAfterMs }: Failure): Promise<void> => pause(retryAfterMs * (1 + Math.random() / 4));
