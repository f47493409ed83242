import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { Clock } from '@seatlog/runtime';
import type { RequestContext } from '../requests/handler.ts';

const MAX_REQUESTS = 100;
/** Kafka's clients stop retrying after one minute by default. */
const MAX_AGE_MS = 120_000;

export interface UnconfirmedRequest {
  /** Metadata from before the first attempt. */
  readonly before: MetadataImage;
  /** Whether the client has sent the same request before and did not learn its result. */
  readonly isRetry: boolean;
  readonly context: RequestContext;
  readonly startedAt: number;
  hasTimedOut: boolean;
}

/** Admin requests whose result is not known to have reached the client. The oldest ones are dropped first. */
export class UnconfirmedRequests {
  readonly #clock: Clock;
  readonly #requests = new Map<string, UnconfirmedRequest>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  begin(request: object, context: RequestContext, image: MetadataImage): UnconfirmedRequest {
    const startedAt = this.#clock.monotonic();
    for (const [key, { startedAt: start }] of this.#requests) {
      if (this.#requests.size >= MAX_REQUESTS || startedAt - start > MAX_AGE_MS) this.#requests.delete(key);
    }
    const key = keyOf(request, context);
    const earlier = this.#requests.get(key);
    const isRetry = earlier !== undefined && (earlier.hasTimedOut || !earlier.context.isConnected());
    const before = isRetry ? earlier.before : image;
    const unconfirmed = { before, isRetry, context, startedAt, hasTimedOut: false };
    this.#requests.set(key, unconfirmed);
    return unconfirmed;
  }

  /** Called with the response. Keeps the request if the client has disconnected. */
  end(request: object, context: RequestContext): void {
    const key = keyOf(request, context);
    if (context.isConnected() && this.#requests.get(key)?.context === context) this.#requests.delete(key);
  }
}

/** Clients reduce the timeout with each retry. */
function keyOf(request: object, { apiKey, clientId, clientHost }: RequestContext): string {
  return JSON.stringify([apiKey, clientId, clientHost, { ...request, timeoutMs: 0 }]);
}
