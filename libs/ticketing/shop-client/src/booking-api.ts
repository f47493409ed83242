/** Client of the booking API. Returns network errors as `NoResponse` instead of throwing, and never retries. */
import { crc32 } from 'node:zlib';
import { Pool } from 'undici';

/** Longer than any deadline of the API, so no response can arrive later. */
const RESPONSE_TIMEOUT_MS = 15_000;

export interface ApiResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
  readonly retryAfterMs: number | null;
}

export interface NoResponse {
  readonly status: null;
  readonly body: Readonly<Record<string, never>>;
  readonly reason: string;
}

const CARD_TOKENS = { good: 'tok_ok', declined: 'tok_declined' } as const;
export type Card = keyof typeof CARD_TOKENS;

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

export interface ReservationRequest {
  readonly userId: string;
  readonly session: string;
  readonly eventId: string;
  readonly idempotencyKey: string;
  readonly seatIds: readonly string[];
  readonly card: Card;
  /** The basket that holds the seats, if there is one. */
  readonly basketToken?: string;
}

export class BookingApi {
  readonly #pool: Pool;

  /** Without `keepAlive`, each request uses a new connection, like the requests of a real crowd. */
  constructor(url: string, connections: number, keepAlive = true) {
    this.#pool = new Pool(url, {
      connections,
      pipelining: keepAlive ? 1 : 0,
      headersTimeout: RESPONSE_TIMEOUT_MS,
      bodyTimeout: RESPONSE_TIMEOUT_MS,
    });
  }

  createSession(): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'POST', path: '/session' });
  }

  reserve(request: ReservationRequest): Promise<ApiResponse | NoResponse> {
    const { userId, session, seatIds, card, eventId, idempotencyKey, basketToken } = request;
    return this.send({
      method: 'POST',
      path: `/events/${eventId}/reservations`,
      headers: { ...headersOf(session), 'idempotency-key': idempotencyKey },
      body: JSON.stringify({
        userId,
        seats: seatIds,
        basketToken,
        payment: { method: 'card', cardToken: CARD_TOKENS[card] },
      }),
    });
  }

  /** Holds these seats, and releases the others in the basket of the session. */
  putBasket(session: string, eventId: string, seatIds: readonly string[]): Promise<ApiResponse | NoResponse> {
    const body = JSON.stringify({ seats: seatIds });
    return this.send({ method: 'PUT', path: `/events/${eventId}/basket`, headers: headersOf(session), body });
  }

  /** Takes or reads the place of the session in the waiting room, or gives it up. */
  place(method: 'PUT' | 'DELETE', session: string, eventId: string): Promise<ApiResponse | NoResponse> {
    const { 'content-type': _, ...headers } = headersOf(session);
    return this.send({ method, path: `/waiting-room/${eventId}/place`, headers });
  }

  queueStatus(eventId: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: `/waiting-room/${eventId}` });
  }

  seats(eventId: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: `/events/${eventId}/seats?form=rows` });
  }

  /** Requests the compressed seat list like a browser, and discards it. Returns whether that succeeded. */
  async downloadSeats(eventId: string): Promise<boolean> {
    try {
      const headers = { 'accept-encoding': 'gzip' };
      const { statusCode, body } = await this.#pool.request({
        method: 'GET',
        path: `/events/${eventId}/seats?form=rows`,
        headers,
      });
      await body.arrayBuffer();
      return statusCode === 200;
    } catch {
      return false;
    }
  }

  status(statusUrl: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: statusUrl });
  }

  cancel(token: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'DELETE', path: `/reservations/${token}` });
  }

  /** Waits for the requests in flight. */
  close(): Promise<void> {
    return this.#pool.close();
  }

  /** Aborts the requests in flight. */
  destroy(): Promise<void> {
    return this.#pool.destroy();
  }

  protected async send(request: ApiRequest): Promise<ApiResponse | NoResponse> {
    try {
      const { statusCode, headers, body } = await this.#pool.request(request);
      const text = await body.text();
      const seconds = Number(headers['retry-after'] ?? Number.NaN);
      return {
        status: statusCode,
        body: text === '' ? {} : (JSON.parse(text) as Record<string, unknown>),
        retryAfterMs: Number.isFinite(seconds) ? seconds * 1000 : null,
      };
    } catch (error) {
      return { status: null, body: {}, reason: error instanceof Error ? error.message : String(error) };
    }
  }
}

/** Each buyer has an address of its own, like the buyers behind the proxy of a real shop. */
function headersOf(session: string): Record<string, string> {
  const hash = crc32(session);
  const address = `10.${hash & 0xff}.${(hash >>> 8) & 0xff}.${(hash >>> 16) & 0xff}`;
  return { 'content-type': 'application/json', authorization: `Bearer ${session}`, 'x-forwarded-for': address };
}
