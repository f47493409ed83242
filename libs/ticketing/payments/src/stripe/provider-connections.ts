/**
 * The HTTP client under Stripe's SDK. It gets past connections that have gone silent, as after the failover of a NAT gateway.
 *
 * TCP's probes close a silent connection, but not once a request has been written into it. That request looks like one for
 * which the bank is slow, so it is not given up. Instead, a copy goes over a new connection, and the first outcome counts.
 * The copy has the same idempotency key. The provider therefore executes only one of the two, and refuses the other with 409
 * or replays the outcome.
 */
import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { Readable } from 'node:stream';
import { type Cancel, peerTimers } from '@seatlog/runtime';
import { Stripe } from 'stripe';

const KEEP_ALIVE = { keepAlive: true, maxFreeSockets: 1024, timeout: 30_000 };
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

interface Exchange {
  readonly outgoing: ClientRequest;
  readonly response: Promise<Response>;
}

export class ProviderConnections {
  readonly #protocol: typeof http | typeof https;
  readonly #agent: http.Agent;
  readonly #copyAfterMs: number;
  readonly #takeTurn: TakeTurn;
  #nextCopyAt = 0;
  #earned = { copies: 0, until: 0 };

  constructor(isPlain: boolean, copyAfterMs = COPY_AFTER_MS, takeTurn: TakeTurn = async () => {}) {
    this.#protocol = isPlain ? http : https;
    this.#agent = new this.#protocol.Agent(KEEP_ALIVE);
    this.#copyAfterMs = copyAfterMs;
    this.#takeTurn = takeTurn;
  }

  getClientName(): string {
    return 'node';
  }

  async makeRequest(...request: Request): Promise<Response> {
    const isChange = request[3] === 'POST';
    const original = this.#exchange(request, this.#agent);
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
      if (copies.length > 0) for (const { outgoing } of [original, ...copies]) outgoing.destroy();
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
      const copy = this.#exchange(request, false);
      copies.push(copy);
      copyAfter(this.#copyAfterMs);
      const response = await copy.response.catch(() => null);
      if (isStopped || response === null || !isOutcome(response)) return;
      this.#earned = { copies: this.#earnedCopies() + EARNED.copies, until: performance.now() + EARNED.forMs };
      for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy();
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

  /** Without an agent, the request has a new connection. The response includes its whole body. */
  #exchange([host, port, path, method, headers, body, , timeoutMs]: Request, agent: http.Agent | false): Exchange {
    const outgoing = this.#protocol.request({ host, port, path, method, headers, agent });
    const response = new Promise<Response>((resolve, reject) => {
      outgoing.on('error', reject).on('response', (incoming) => {
        let text = '';
        incoming.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
        incoming.on('error', reject).on('end', () => resolve(responseOf(incoming, text)));
      });
    });
    outgoing.setTimeout(timeoutMs, () => outgoing.destroy(Stripe.HttpClient.makeTimeoutError())).end(body);
    return { outgoing, response };
  }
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

function responseOf(incoming: IncomingMessage, text: string): Response {
  return {
    getStatusCode: () => incoming.statusCode ?? 0,
    getHeaders: () => incoming.headers as ReturnType<Response['getHeaders']>,
    getRawResponse: () => incoming,
    toStream: (onEnd) => Readable.from(text).once('end', onEnd),
    toJSON: async () => JSON.parse(text) as object,
  };
}
