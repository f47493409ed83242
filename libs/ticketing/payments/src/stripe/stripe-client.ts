import { setTimeout as pause } from 'node:timers/promises';
import { Stripe } from 'stripe';
import {
  ProviderUnavailableError,
  RateLimitedError,
  StillProcessingError,
  StoredServerError,
} from '../payment-gateway.ts';
import { ProviderConnections, type TakeTurn } from './provider-connections.ts';

export interface StripeConnection {
  /** Scheme, host and port of the API. It has no default, so that nothing reaches Stripe by accident. */
  readonly url: string;
  readonly apiKey: string;
  /** For requests that change something. Default 80 s, as in Stripe's SDK. */
  readonly timeoutMs?: number | undefined;
  /** A request without a response for so long is also sent over a new connection. Default 5 s. */
  readonly copyAfterMs?: number;
  /** Counts such a copy, and each request of a lookup by attempt, against the caller's share of the rate limit. */
  readonly takeTurn?: TakeTurn | undefined;
}

const DEFAULT_TIMEOUT_MS = 80_000;
/** Reads resolve the changes that have timed out, so they must outlast them, or a slow provider would settle nothing. */
export const READ_OPTIONS = { timeout: 300_000 };
/** Stripe names no delay in a 429. The actual delay is up to twice as long, so that callers do not return together. */
const RATE_LIMIT_DELAY_MS = 250;
const MAX_PAGE_TRIES = 120;
const PAGE_SIZE = 100;
const NOT_CONNECTED = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN']);

export function createStripeClient({
  url,
  apiKey,
  timeoutMs = DEFAULT_TIMEOUT_MS,
  copyAfterMs,
  takeTurn,
}: StripeConnection): Stripe {
  const { origin, protocol, hostname, port } = new URL(url);
  const isPlain = protocol === 'http:';
  return new Stripe(apiKey, {
    protocol: isPlain ? 'http' : 'https',
    host: hostname.replace(/^\[(.*)\]$/, '$1'),
    port: port || (isPlain ? 80 : 443),
    httpClient: new ProviderConnections(origin, copyAfterMs, takeTurn),
    timeout: timeoutMs,
    telemetry: false,
    // Callers own the retries and their rate budget.
    maxNetworkRetries: 0,
  });
}

/** Returns the port's error for an authorization or a refund without a decision. Any other error means that its outcome is unknown. */
export function portErrorOf(error: unknown): unknown {
  if (!(error instanceof Stripe.errors.StripeError)) return error;
  const { message, statusCode, headers = {}, detail } = error;
  if (statusCode === 409) return new StillProcessingError(message);
  const isStored = headers['idempotent-replayed'] === 'true' || headers['stripe-should-retry'] === 'false';
  if (isStored && statusCode !== undefined && statusCode >= 500) return new StoredServerError(message);
  if (isRefusal(error)) return new ProviderUnavailableError(message, { isFinal: true });
  const { code = '' } = (detail ?? {}) as NodeJS.ErrnoException;
  const hasNotArrived = statusCode === 401 || statusCode === 403 || NOT_CONNECTED.has(code);
  return hasNotArrived ? new ProviderUnavailableError(message, { isFinal: false }) : error;
}

/** A request that Stripe has received and refused, without any effect that a retry could change. */
export type Refusal = Stripe.errors.StripeError;

export function isRefusal(outcome: unknown): outcome is Refusal {
  const { StripeCardError, StripeInvalidRequestError } = Stripe.errors;
  return outcome instanceof StripeCardError || outcome instanceof StripeInvalidRequestError;
}

/** The SDK formats a stack trace for each request, in case it fails. That is a quarter of the CPU time of a request. */
export function withoutStackTrace<T>(startRequest: () => T): T {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return startRequest();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Rejects as the port specifies. */
export function send<T>(request: Promise<T>): Promise<T> {
  return request.catch((error: unknown) => {
    if (!(error instanceof Stripe.errors.StripeRateLimitError)) throw error;
    throw new RateLimitedError(Math.round(RATE_LIMIT_DELAY_MS * (1 + Math.random())));
  });
}

/** Like `send`, but returns a refusal. */
export function sendOrRefusal<T>(request: Promise<T>): Promise<T | Refusal> {
  return send(request).catch((error: unknown) => {
    if (isRefusal(error)) return error;
    throw error;
  });
}

/** Newest first. Unlike the pagination of the SDK, this continues after a 429. */
export async function* listAll<T extends { readonly id: string }>(
  readPage: (page: Stripe.PaginationParams) => Promise<Stripe.ApiList<T>>,
): AsyncIterable<T> {
  let after: string | undefined;
  for (let tries = 1; ; tries++) {
    let page: Stripe.ApiList<T>;
    try {
      page = await send(readPage({ limit: PAGE_SIZE, ...(after === undefined ? {} : { starting_after: after }) }));
    } catch (error) {
      if (!(error instanceof RateLimitedError) || tries >= MAX_PAGE_TRIES) throw error;
      await pause(error.retryAfterMs);
      continue;
    }
    yield* page.data;
    after = page.data.at(-1)?.id;
    if (!page.has_more || after === undefined) return;
    tries = 0;
  }
}
