/**
 * The HTTP client under Stripe's SDK. It gets past connections that have gone silent, as after the failover of a NAT gateway.
 *
 * TCP's probes close a silent connection, but not once a request has been written into it. That request looks like one for
 * which the bank is slow, so it is not given up. Instead, a copy goes over a new connection, and the first outcome counts.
 * The copy has the same idempotency key. The provider therefore executes only one of the two, and refuses the other with 409
 * or replays the outcome.
 */
import { Readable } from 'node:stream';
import { type Cancel, peerTimers } from '@seatlog/runtime';
import { Stripe } from 'stripe';
import { Client, type Dispatcher, errors, Pool } from 'undici';

const CONNECTIONS: Client.Options = {
  // With HTTP/2, one silent connection would hold all requests.
  allowH2: false,
  keepAliveTimeout: 30_000,
  keepAliveMaxTimeout: 30_000,
  connect: { keepAliveInitialDelay: 1000, timeout: 80_000 },
  // Each request has a timeout of its own.
  headersTimeout: 0,
  bodyTimeout: 0,
};
const COPY_AFTER_MS = 5000;
/** A provider that is only slow gains nothing from copies, so it gets one in this time. */
const COPY_INTERVAL_MS = 1000;
/**
 * After a copy has overtaken its original, other connections are probably silent too. It therefore earns further copies,
 * which lapse after a while. Their number grows quickly only while most copies win, which a slow provider does not allow.
 */
const EARNED = { copies: 2, forMs: 5000 };
/** These mean that one request was not executed, and say nothing about its twin. */
const NOT_EXECUTED: ReadonlySet<number> = new Set([401, 403, 409, 429]);

type Request = Parameters<Stripe.HttpClient['makeRequest']>;
type Response = Awaited<ReturnType<Stripe.HttpClient['makeRequest']>>;

/** Resolves when the rate limit has room for one more request, and counts that. Rejects if there is no room soon. */
export type TakeTurn = () => Promise<unknown>;

interface Head {
  readonly status: number;
  readonly headers: object;
}

interface Exchange {
  readonly response: Promise<Response>;
  /** Closes the connection, unless the response is complete. */
  abort(reason?: Error): void;
}

export class ProviderConnections {
  readonly #origin: string;
  readonly #copyAfterMs: number;
  readonly #takeTurn: TakeTurn;
  #pool: Pool;
  #nextCopyAt = 0;
  #earned = { copies: 0, until: 0 };

  constructor(origin: string, copyAfterMs = COPY_AFTER_MS, takeTurn: TakeTurn = async () => {}) {
    this.#origin = origin;
    this.#pool = new Pool(origin, CONNECTIONS);
    this.#copyAfterMs = copyAfterMs;
    this.#takeTurn = takeTurn;
  }

  getClientName(): string {
    return 'node';
  }

  async makeRequest(...request: Request): Promise<Response> {
    const isChange = request[3] === 'POST';
    const original = exchange(request, this.#pool);
    const copies: Exchange[] = [];
    const overtaken = Promise.withResolvers<Response>();
    const stopCopying = mayCopy(request) ? this.#copyWhileWaiting(request, copies, overtaken.resolve) : undefined;
    try {
      const response = await Promise.race([original.response, overtaken.promise]);
      if (!isChange || copies.length === 0 || isOutcome(response)) return response;
      throw new Error(`The provider responded with ${response.getStatusCode()}, but may have executed a copy`);
    } catch (cause) {
      // The caller must not conclude that nothing was executed. It would from the code of a refused connection, and from
      // a 429 for the repetition that the SDK sends after the code of a reset.
      const { code, message } = cause as NodeJS.ErrnoException;
      const misleads = code === 'ECONNRESET' || code === 'EPIPE' || (copies.length > 0 && code !== 'ETIMEDOUT');
      throw isChange && misleads ? new Error(message, { cause }) : cause;
    } finally {
      stopCopying?.();
      if (copies.length > 0) for (const each of [original, ...copies]) each.abort();
    }
  }

  /** Sends copies until one has an outcome. None waits for the one before, whose connection may be silent too. */
  #copyWhileWaiting(request: Request, copies: Exchange[], onOutcome: (response: Response) => void): Cancel {
    let isStopped = false;
    let cancelTimer: Cancel;
    const copyAfter = (delayMs: number): void => {
      cancelTimer = peerTimers.schedule(delayMs, () => void sendCopy());
    };
    const sendCopy = async (): Promise<void> => {
      const isAllowed = await this.#allowCopy();
      if (isStopped) return;
      if (!isAllowed) return copyAfter(COPY_INTERVAL_MS);
      const client = new Client(this.#origin, CONNECTIONS);
      const copy = exchange(request, client, true);
      void client.close();
      copies.push(copy);
      copyAfter(this.#copyAfterMs);
      const response = await copy.response.catch(() => null);
      if (isStopped || response === null || !isOutcome(response)) return;
      this.#earned = { copies: this.#earnedCopies() + EARNED.copies, until: performance.now() + EARNED.forMs };
      // This closes the idle connections at once, and the others after their responses.
      void this.#pool.close();
      this.#pool = new Pool(this.#origin, CONNECTIONS);
      onOutcome(response);
    };
    copyAfter(this.#copyAfterMs);
    return () => {
      isStopped = true;
      cancelTimer();
    };
  }

  #earnedCopies(): number {
    return performance.now() < this.#earned.until ? this.#earned.copies : 0;
  }

  async #allowCopy(): Promise<boolean> {
    if (this.#earnedCopies() > 0) this.#earned.copies -= 1;
    else if (performance.now() >= this.#nextCopyAt) this.#nextCopyAt = performance.now() + COPY_INTERVAL_MS;
    else return false;
    return this.#takeTurn().then(
      () => true,
      () => false,
    );
  }
}

/** `reset` closes the connection after the response, which includes its whole body. */
function exchange([, , path, method, headers, body, , timeoutMs]: Request, over: Dispatcher, reset = false): Exchange {
  const { promise: response, resolve, reject } = Promise.withResolvers<Response>();
  const chunks: Buffer[] = [];
  let head: Head;
  let started: Dispatcher.DispatchController | undefined;
  let failure: Error | undefined;
  const abort = (reason = new Error('The twin of the request has ended')): void => {
    clearTimeout(timer);
    reject((failure = reason));
    started?.abort(reason);
  };
  const timer = setTimeout(() => abort(Stripe.HttpClient.makeTimeoutError()), timeoutMs);
  over.dispatch(
    { path, method, headers: headers as Record<string, string>, body, reset },
    {
      onRequestStart: (controller) => (failure === undefined ? (started = controller) : controller.abort(failure)),
      onResponseStart: (_, status, received) => (head = { status, headers: received }),
      onResponseData: (_, chunk) => chunks.push(chunk),
      onResponseEnd() {
        clearTimeout(timer);
        resolve(responseOf(head, Buffer.concat(chunks).toString()));
      },
      // The SDK repeats a read whose connection was closed, and knows that by the code of Node.js.
      onResponseError: (_, error) =>
        abort(error instanceof errors.SocketError ? Object.assign(error, { code: 'ECONNRESET' }) : error),
    },
  );
  return { response, abort };
}

/**
 * Besides the key, a card token pays once, and a payment is captured once. A refund has no such second guard, and no buyer
 * waits for it, so it waits for its timeout.
 */
function mayCopy([, , path, method, headers]: Request): boolean {
  return method === 'GET' || (path.startsWith('/v1/payment_intents') && 'Idempotency-Key' in headers);
}

/** Whether the response holds for a request and for all its copies. */
function isOutcome(response: Response): boolean {
  const status = response.getStatusCode();
  return response.getHeaders()['idempotent-replayed'] === 'true' || (status < 500 && !NOT_EXECUTED.has(status));
}

function responseOf(head: Head, text: string): Response {
  return {
    getStatusCode: () => head.status,
    getHeaders: () => head.headers as ReturnType<Response['getHeaders']>,
    getRawResponse: () => head,
    toStream: (onEnd) => Readable.from(text).once('end', onEnd),
    toJSON: async () => JSON.parse(text) as object,
  };
}
