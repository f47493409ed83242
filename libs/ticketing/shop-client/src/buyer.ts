/**
 * A correct client of the booking API. Retries a reservation with the same idempotency key until the response is
 * final, polls the order until it ends, and can cancel it. Writes each response to the journal.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Journal, JournalEntry, ReservationOutcome } from '@seatlog/audit';
import type { BookingApi, ReservationRequest } from './booking-api.ts';
import type { ApiResponse, NoResponse } from './http-client.ts';
import { isTransient, type Pause, pauseUntilLastTry, pauseWithin, retryDelayMs, withRetries } from './retries.ts';
import { retryTransient } from './wait-for-turn.ts';

const BUYER_TIMEOUT_MS = 120_000;
const MAX_POLL_MS = 1_000;

const RETRIABLE_CODES = new Set([
  'IDEMPOTENCY_IN_FLIGHT',
  'TOO_MANY_REQUESTS',
  'OVERLOADED',
  // Seats of a request with an unknown outcome stay locked for a while.
  'HOLD_LIMIT_REACHED',
  'SEAT_MAP_WARMING',
  'WAITING_ROOM_UNAVAILABLE',
  'SEAT_LOCK_UNAVAILABLE',
  'PAYMENT_UNAVAILABLE',
  'PAYMENT_RATE_LIMITED',
  'RESERVATION_NOT_WRITTEN',
  'RESERVATION_UNKNOWN',
  'STATUS_UNAVAILABLE',
  'SHUTTING_DOWN',
]);
/** Retriable codes after which the seats may have been sold. */
const AMBIGUOUS_CODES = new Set(['RESERVATION_UNKNOWN', 'IDEMPOTENCY_IN_FLIGHT', 'PAYMENT_ACTION_REQUIRED']);

export interface Order {
  readonly orderId: string;
  readonly reservationIds: readonly string[];
  readonly token: string;
  readonly statusUrl: string;
  /** The partition of each seat's record, if the shop names them. */
  readonly partitions?: readonly number[] | undefined;
  /** The header `Server-Timing` of the response. */
  readonly timing?: string | undefined;
  /** How long that response took, without earlier attempts. */
  readonly requestMs?: number | undefined;
  /** How long the earlier attempts waited for the bank. */
  readonly bankMs?: number | undefined;
  readonly request: Purchase;
  readonly acceptedAt: number;
}

export type Purchase = Omit<ReservationRequest, 'session'>;

export type PurchaseResult =
  | { readonly type: 'accepted'; readonly order: Order }
  /** `isUndecided`: the buyer gave up while the bank was still working. */
  | { readonly type: 'refused'; readonly status: number; readonly code: string; readonly isUndecided?: true }
  | { readonly type: 'gave-up'; readonly reason: string };

export interface BuyerOptions {
  /** How long a request is retried, and an order is polled. Default: two minutes. */
  readonly patienceMs?: number;
  readonly pause?: Pause;
  /** The pause before an order is repeated. By default it is the one that the shop asks for. */
  readonly retryDelayMs?: (response: ApiResponse | NoResponse) => number;
  /** Whether an order is also repeated after the error page of a proxy, as the shop's page does. */
  readonly retriesProxyErrors?: boolean;
  /** From the request to the 202 response. */
  readonly acceptMs?: { record(ms: number): void };
  /** From the 202 response until the buyer sees CONFIRMED. */
  readonly confirmMs?: { record(ms: number): void };
}

export class Buyer {
  readonly api: BookingApi;
  readonly pause: Pause;
  readonly #journal: Pick<Journal, 'write'> | null;
  readonly #options: BuyerOptions;
  readonly #patienceMs: number;
  /** Sessions, keyed by user. */
  readonly #sessions = new Map<string, Promise<string>>();

  constructor(api: BookingApi, journal: Pick<Journal, 'write'> | null, options: BuyerOptions = {}) {
    this.api = api;
    this.pause = options.pause ?? ((ms) => sleep(ms, true));
    this.#journal = journal;
    this.#options = options;
    this.#patienceMs = options.patienceMs ?? BUYER_TIMEOUT_MS;
  }

  /** Returns a `pause` that gives up after `limitMs` from now, and a last try. */
  pauseFor(limitMs = this.#patienceMs): Pause {
    return pauseUntilLastTry(limitMs, this.pause);
  }

  retry(send: () => Promise<ApiResponse | NoResponse>): Promise<ApiResponse | NoResponse> {
    return retryTransient(send, this.pauseFor());
  }

  /** The requests of a user have the same session. */
  async reserve(purchase: Purchase): Promise<PurchaseResult> {
    const { userId } = purchase;
    const session = this.#sessions.getOrInsertComputed(userId, () => createSession(this.api));
    return this.order({ ...purchase, session: await session });
  }

  async order(request: ReservationRequest, pause = this.pauseFor()): Promise<PurchaseResult> {
    const bank = this.api.waitForBank();
    const send = async (): Promise<{ response: ApiResponse | NoResponse; result: PurchaseResult }> => {
      const begin = performance.now();
      const response = await this.api.reserve(request);
      const result = interpretResponse(request, bank.withBankTime(response), performance.now());
      this.#journal?.write(reserveEntry(request, outcomeOf(result), Date.now()));
      if (result.type === 'accepted') this.#options.acceptMs?.record(performance.now() - begin);
      return { response, result };
    };
    const delayOf = ({ response, result }: Awaited<ReturnType<typeof send>>, attempt: number): number | null => {
      const isFinal = result.type === 'accepted' || (result.type === 'refused' && !this.#isRetriable(result));
      if (bank.observe(response) === 'given-up' || isFinal) return null;
      return this.#options.retryDelayMs?.(response) ?? pauseAfter(response, attempt);
    };
    const { result } = await withRetries(send, delayOf, pause);
    return bank.undecided && result.type === 'refused' ? { ...result, isUndecided: true } : result;
  }

  /** Polls the status until `isDone` returns true or the time is over. Returns the last status. */
  async follow(order: Order, isDone: (status: string) => boolean = isTerminal): Promise<string> {
    let status = 'PENDING';
    const delayOf = (response: ApiResponse | NoResponse, attempt: number): number | null => {
      if (response.status === 200) status = textOf(response, 'status') ?? status;
      return isDone(status) ? null : pauseAfter(response, attempt);
    };
    await withRetries(() => this.api.status(order.statusUrl), delayOf, this.pauseFor());
    if (status === 'CONFIRMED') this.#options.confirmMs?.record(performance.now() - order.acceptedAt);
    this.#journal?.write({ ...entryOf(order), request: 'status', status });
    return status;
  }

  async cancel(order: Order): Promise<boolean> {
    const send = async (): Promise<ApiResponse | NoResponse> => {
      const response = await this.api.cancel(order.token);
      this.#journal?.write({ ...entryOf(order), request: 'cancel', accepted: response.status === 202 });
      return response;
    };
    return (await withRetries(send, delayIfTransient, this.pauseFor())).status === 202;
  }

  #isRetriable({ code, status }: { readonly code: string; readonly status: number }): boolean {
    return (
      RETRIABLE_CODES.has(code) || (code === 'NO_CODE' && status >= 500 && this.#options.retriesProxyErrors === true)
    );
  }
}

/** Retries until the API responds. Throws after `BUYER_TIMEOUT_MS`, and at once for a response that no retry changes. */
export async function createSession(api: BookingApi): Promise<string> {
  const pause = pauseWithin(BUYER_TIMEOUT_MS, (ms) => sleep(ms, true));
  const response = await withRetries(() => api.createSession(), delayIfTransient, pause);
  const session = response.status === 201 ? textOf(response, 'session') : undefined;
  if (session !== undefined) return session;
  if (isTransient(response)) throw new Error(`Cannot create a session: ${JSON.stringify(response)}`);
  throw new Error(`There is no shop at this URL: POST /session returned status ${response.status}, and no session.`);
}

/** The audit derives order ids from it. */
export function sessionIdOf(session: string): string {
  return session.slice(0, session.indexOf('.'));
}

/** Returns the line of the journal for the response to an order. */
export function reserveEntry(request: ReservationRequest, outcome: ReservationOutcome, at: number): JournalEntry {
  const { userId, session, eventId, idempotencyKey, seatIds } = request;
  return { at, userId, sessionId: sessionIdOf(session), eventId, idempotencyKey, request: 'reserve', seatIds, outcome };
}

/** What the lines of the journal about an accepted order have in common. */
type OrderEntry = Omit<Extract<JournalEntry, { request: 'status' }>, 'request' | 'status'>;

function entryOf({ orderId, request: { userId, eventId, idempotencyKey } }: Order): OrderEntry {
  return { at: Date.now(), userId, eventId, idempotencyKey, orderId };
}

export function interpretResponse(
  request: Purchase,
  response: ApiResponse | NoResponse,
  acceptedAt: number,
): PurchaseResult {
  if (response.status === null) return { type: 'gave-up', reason: response.reason };
  if (response.status !== 202) {
    return { type: 'refused', status: response.status, code: textOf(response, 'code') ?? 'NO_CODE' };
  }
  const orderId = textOf(response, 'orderId');
  const token = textOf(response, 'token');
  const statusUrl = textOf(response, 'statusUrl');
  const reservationIds = reservationIdsOf(response);
  if (
    orderId === undefined ||
    token === undefined ||
    statusUrl === undefined ||
    reservationIds.length !== request.seatIds.length
  ) {
    return { type: 'gave-up', reason: `202 response with missing fields: ${JSON.stringify(response.body)}` };
  }
  const { timing, tookMs: requestMs, bankMs } = response;
  const partitions = partitionsOf(response, request);
  const order = {
    orderId,
    reservationIds,
    token,
    statusUrl,
    request,
    acceptedAt,
    partitions,
    timing,
    requestMs,
    bankMs,
  };
  return { type: 'accepted', order };
}

function partitionsOf({ body: { records } }: ApiResponse, { seatIds }: Purchase): Order['partitions'] {
  if (!Array.isArray(records)) return undefined;
  const named = records as readonly ({ readonly seatId?: unknown; readonly partition?: unknown } | null)[];
  return seatIds.map((seatId) => Number(named.find((one) => one?.seatId === seatId)?.partition));
}

export function isTerminal(status: string): boolean {
  return status === 'CONFIRMED' || status === 'REJECTED' || status === 'CANCELLED';
}

/** Returns the journal entry of a result. It is only `refused` if nothing was sold. */
export function outcomeOf(result: PurchaseResult): ReservationOutcome {
  switch (result.type) {
    case 'accepted': {
      const { orderId, reservationIds } = result.order;
      return { type: 'accepted', orderId, reservationIds };
    }
    case 'refused': {
      const { status, code } = result;
      return AMBIGUOUS_CODES.has(code) || code === 'NO_CODE' || code === 'INTERNAL'
        ? { type: 'unknown', reason: code }
        : { type: 'refused', status, code };
    }
    case 'gave-up':
      return { type: 'unknown', reason: result.reason };
  }
}

function reservationIdsOf({ body }: ApiResponse): readonly string[] {
  const { seats } = body;
  if (!Array.isArray(seats)) return [];
  return seats
    .map((seat: { readonly reservationId?: unknown } | null) => seat?.reservationId)
    .filter((id) => typeof id === 'string');
}

function textOf(response: ApiResponse, field: string): string | undefined {
  const value = response.body[field];
  return typeof value === 'string' ? value : undefined;
}

function delayIfTransient(response: ApiResponse | NoResponse, attempt: number): number | null {
  return isTransient(response) ? retryDelayMs(response, attempt) : null;
}

function pauseAfter(response: ApiResponse | NoResponse, attempt: number): number {
  const { nextPollMs, code } = response.body;
  if (typeof nextPollMs === 'number') return Math.min(nextPollMs, MAX_POLL_MS);
  // That limit asks for a long wait, although it ends as soon as one of the holds does.
  return code === 'HOLD_LIMIT_REACHED' ? MAX_POLL_MS : retryDelayMs(response, attempt);
}
