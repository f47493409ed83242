/** Client of the booking API. Returns network errors as `NoResponse` instead of throwing, and retries no failure. */
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { BankWait, MAX_BANK_WAIT_MS } from './bank-wait.ts';
import { passChallenge } from './pass-challenge.ts';
import { type ApiRequest, type ApiResponse, HttpClient, type NoResponse, type Transport } from './http-client.ts';
import { Destination, OwnConnections } from './own-connections.ts';
import { pauseWithin, withRetries } from './retries.ts';

/** `reliable` is spared the random faults of the simulated provider. */
const CARD_TOKENS = { good: 'tok_ok', declined: 'tok_declined', reliable: 'tok_reliable' } as const;
export type Card = keyof typeof CARD_TOKENS;

const BANK_POLL_MS = 250;

function lacksContact({ status, body }: ApiResponse | NoResponse): boolean {
  const issues = status === 400 ? body['issues'] : null;
  return Array.isArray(issues) && issues.some((issue: { readonly field?: string }) => issue.field === 'email');
}

/** Each buyer has an address of its own, like the buyers behind the proxy of a real shop. */
export function addressOf(buyer: string): string {
  const hash = crc32(buyer);
  return `10.${hash & 0xff}.${(hash >>> 8) & 0xff}.${(hash >>> 16) & 0xff}`;
}

export interface ReservationRequest {
  readonly userId: string;
  /** Empty for an order without a session. */
  readonly session: string;
  readonly eventId: string;
  readonly idempotencyKey: string;
  readonly seatIds: readonly string[];
  readonly card: Card;
  /** Where the tickets go. Without it, the order has an address only if its event requires one. */
  readonly email?: string | undefined;
  /** The basket that holds the seats, if there is one. */
  readonly basketToken?: string;
  /** The total that the buyer was shown. */
  readonly expectedTotal?: { readonly amount: number; readonly currency: string };
}

export interface BookingApiOptions {
  /** If false, each request uses a new connection. */
  readonly keepAlive?: boolean;
  /** Lifts the limits per address, which all buyers of one machine would share. */
  readonly operatorSecret?: string | undefined;
  /** After this time, a buyer gives up on a payment that the shop must search for. See `BankWait`. */
  readonly bankPatienceMs?: number | undefined;
  readonly onResponse?: ((response: ApiResponse | NoResponse, request: ApiRequest) => void) | undefined;
}

/** What the clients of all buyers know about their shop. */
interface Shop {
  readonly destination: Destination;
  /** Ids of the events that have refused an order without a name and an address. */
  readonly requireContact: Set<string>;
  readonly bankPatienceMs: number | undefined;
}

export class BookingApi {
  readonly #client: Transport;
  readonly #options: BookingApiOptions;
  readonly #shop: Shop;

  /** `connections` is the size of its pool. Only `forBuyer` and `through` pass the other types. */
  constructor(url: string | Shop, connections: number | Transport, options: BookingApiOptions = {}) {
    this.#shop =
      typeof url === 'string'
        ? { destination: new Destination(url), requireContact: new Set(), bankPatienceMs: options.bankPatienceMs }
        : url;
    this.#client =
      typeof connections === 'number'
        ? new HttpClient(this.#shop.destination.url, connections, options.keepAlive ?? true)
        : connections;
    this.#options = options;
  }

  /**
   * Returns a client for one buyer. With `patienceMs`, it has connections of its own, which `destroy` closes, and waits
   * that long for each response. Without it, it shares the pool of this client, and must not be closed.
   */
  forBuyer(patienceMs: (() => number) | undefined, onResponse = this.#options.onResponse): BookingApi {
    const client = patienceMs === undefined ? this.#client : new OwnConnections(this.#shop.destination, patienceMs);
    return new BookingApi(this.#shop, client, { operatorSecret: this.#options.operatorSecret, onResponse });
  }

  /** Returns a client for the same shop, whose requests go through a fan's browser. */
  through(browser: Transport): BookingApi {
    return new BookingApi(this.#shop, browser);
  }

  /** Requests that wait for a connection. */
  get waitingRequests(): number {
    return this.#client.waiting ?? 0;
  }

  events(): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: '/events' });
  }

  createSession(): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'POST', path: '/session' });
  }

  /** Passes a challenge of the simulated payment provider, and then repeats the request to get its outcome. */
  async reserve(request: ReservationRequest): Promise<ApiResponse | NoResponse> {
    let response = await this.#order(request);
    if (lacksContact(response)) {
      this.#shop.requireContact.add(request.eventId);
      response = await this.#order(request);
    }
    const isPassed = response.status === 402 && (await passChallenge(response.body['challengeUrl']));
    return isPassed ? this.#order(request) : response;
  }

  /** Call it before the first request of an order. */
  waitForBank(): BankWait {
    return new BankWait(this.#shop.bankPatienceMs);
  }

  /** Like `reserve`, but waits for a slow bank, as the shop's page does. If the buyer gives up, the bank is still working. */
  async reserveAndWait(request: ReservationRequest): Promise<ApiResponse | NoResponse> {
    const bank = this.waitForBank();
    const last = await withRetries(
      () => this.reserve(request),
      (response) => (bank.observe(response) === 'working' ? BANK_POLL_MS : null),
      pauseWithin(MAX_BANK_WAIT_MS, (ms) => sleep(ms, true)),
    );
    return bank.undecided ?? bank.withBankTime(last);
  }

  #order(request: ReservationRequest): Promise<ApiResponse | NoResponse> {
    const { userId, session, seatIds, card, eventId, idempotencyKey, basketToken, expectedTotal } = request;
    const headers = this.#headersOf(session, userId);
    const email = request.email ?? (this.#shop.requireContact.has(eventId) ? 'buyer@example.invalid' : undefined);
    headers['idempotency-key'] = idempotencyKey;
    return this.send({
      method: 'POST',
      path: `/events/${eventId}/reservations`,
      headers,
      body: JSON.stringify({
        userId,
        seats: seatIds,
        basketToken,
        expectedTotal,
        ...(email !== undefined && { name: userId, email }),
        payment: { method: 'card', cardToken: CARD_TOKENS[card] },
      }),
    });
  }

  /** Holds these seats, and releases the others in the basket of the session. */
  putBasket(
    session: string,
    eventId: string,
    seatIds: readonly string[],
    token?: string,
  ): Promise<ApiResponse | NoResponse> {
    const body = JSON.stringify({ seats: seatIds, token });
    return this.send({ method: 'PUT', path: `/events/${eventId}/basket`, headers: this.#headersOf(session), body });
  }

  /** Lets the shop choose and hold the best free seats. */
  holdBest(session: string, eventId: string, count: number): Promise<ApiResponse | NoResponse> {
    const path = `/events/${eventId}/basket/best`;
    return this.send({ method: 'POST', path, headers: this.#headersOf(session), body: JSON.stringify({ count }) });
  }

  extendHold(session: string, eventId: string, token: string): Promise<ApiResponse | NoResponse> {
    const path = `/events/${eventId}/basket/extension`;
    return this.send({ method: 'POST', path, headers: this.#headersOf(session), body: JSON.stringify({ token }) });
  }

  /** Takes or reads the place of the session in the waiting room, or gives it up. */
  place(
    method: 'PUT' | 'DELETE',
    session: string,
    eventId: string,
    further: Readonly<Record<string, string>> = {},
  ): Promise<ApiResponse | NoResponse> {
    const { 'content-type': _, ...headers } = this.#headersOf(session);
    return this.send({ method, path: `/waiting-room/${eventId}/place`, headers: { ...headers, ...further } });
  }

  queueStatus(eventId: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: `/waiting-room/${eventId}` });
  }

  seats(eventId: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: `/events/${eventId}/seats?form=rows` });
  }

  /** Requests the compressed seat list like a browser, and discards it. Returns whether that succeeded. */
  async downloadSeats(eventId: string): Promise<boolean> {
    const path = `/events/${eventId}/seats?form=rows`;
    const { status } = await this.send({ method: 'GET', path, headers: { 'accept-encoding': 'gzip' }, discards: true });
    return status === 200;
  }

  status(statusUrl: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'GET', path: statusUrl });
  }

  cancel(token: string): Promise<ApiResponse | NoResponse> {
    return this.send({ method: 'DELETE', path: `/reservations/${token}` });
  }

  /** Waits for the requests in flight of a pool. Those of a single buyer are aborted. */
  close(): Promise<void> {
    return this.#client.close?.() ?? this.destroy();
  }

  /** Aborts the requests in flight. */
  destroy(): Promise<void> {
    return this.#client.destroy();
  }

  protected async send(request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const response = await this.#client.send(request);
    this.#options.onResponse?.(response, request);
    return response;
  }

  #headersOf(session: string, userId = ''): Record<string, string> {
    const headers: Record<string, string> = {
      'content-type': 'application/json',
      'x-forwarded-for': addressOf(session || userId),
    };
    if (session !== '') headers['authorization'] = `Bearer ${session}`;
    if (this.#options.operatorSecret !== undefined) headers['x-operator-secret'] = this.#options.operatorSecret;
    return headers;
  }
}
