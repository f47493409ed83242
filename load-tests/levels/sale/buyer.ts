/**
 * A correct client of the booking API. Retries a reservation with the same idempotency key until the response is
 * final, polls the order until it ends, and can cancel it. Writes each response to the journal.
 */
import type { Journal, ReservationOutcome } from '@seatlog/audit';
import type { ApiResponse, BookingApi, NoResponse, ReservationRequest } from '@seatlog/shop-client';
import { LatencyHistogram } from '../../engine/generator/latency-histogram.ts';

const BUYER_TIMEOUT_MS = 120_000;
const MIN_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 1_000;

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
  'RESERVATION_NOT_WRITTEN',
  'RESERVATION_UNKNOWN',
  'STATUS_UNAVAILABLE',
  'SHUTTING_DOWN',
]);
/** Retriable codes after which the seats may have been sold. */
const AMBIGUOUS_CODES = new Set(['RESERVATION_UNKNOWN', 'IDEMPOTENCY_IN_FLIGHT']);

export interface Order {
  readonly orderId: string;
  readonly reservationIds: readonly string[];
  readonly token: string;
  readonly statusUrl: string;
  readonly request: Purchase;
  readonly acceptedAt: number;
}

export type Purchase = Omit<ReservationRequest, 'session'>;

export type PurchaseResult =
  | { readonly type: 'accepted'; readonly order: Order }
  | { readonly type: 'refused'; readonly status: number; readonly code: string }
  | { readonly type: 'gave-up'; readonly reason: string };

export class Buyer {
  /** From the request to the 202 response. */
  readonly acceptMs = LatencyHistogram.empty();
  /** From the 202 response until the buyer sees CONFIRMED. */
  readonly confirmMs = LatencyHistogram.empty();
  readonly #api: BookingApi;
  readonly #journal: Journal;
  /** Sessions, keyed by user. */
  readonly #sessions = new Map<string, Promise<string>>();

  constructor(api: BookingApi, journal: Journal) {
    this.#api = api;
    this.#journal = journal;
  }

  /** The requests of a user have the same session. */
  async reserve(purchase: Purchase): Promise<PurchaseResult> {
    const { userId } = purchase;
    const session = this.#sessions.get(userId) ?? createSession(this.#api);
    this.#sessions.set(userId, session);
    const request = { ...purchase, session: await session };
    const end = performance.now() + BUYER_TIMEOUT_MS;
    for (let attempt = 0; ; attempt += 1) {
      const begin = performance.now();
      const response = await this.#api.reserve(request);
      const result = interpretResponse(request, response, performance.now());
      this.#record(request, result);
      if (result.type === 'accepted') this.acceptMs.record(performance.now() - begin);
      const isFinal = result.type === 'accepted' || (result.type === 'refused' && !RETRIABLE_CODES.has(result.code));
      if (isFinal || performance.now() > end) return result;
      await backOff(attempt, response.status === null ? null : response.retryAfterMs);
    }
  }

  /** Polls the status until `isDone` returns true or the time is over. Returns the last status. */
  async follow(order: Order, isDone: (status: string) => boolean = isTerminal): Promise<string> {
    const end = performance.now() + BUYER_TIMEOUT_MS;
    let status = 'PENDING';
    for (let attempt = 0; performance.now() < end; attempt += 1) {
      const response = await this.#api.status(order.statusUrl);
      if (response.status === 200) status = textOf(response, 'status') ?? status;
      if (isDone(status)) break;
      const nextPollMs = response.status === 200 ? Number(response.body['nextPollMs'] ?? Number.NaN) : Number.NaN;
      await backOff(attempt, Number.isFinite(nextPollMs) ? nextPollMs : null);
    }
    if (status === 'CONFIRMED') this.confirmMs.record(performance.now() - order.acceptedAt);
    const { userId, eventId, idempotencyKey } = order.request;
    const { orderId } = order;
    this.#journal.write({
      at: Date.now(),
      userId,
      eventId,
      idempotencyKey,
      request: 'status',
      orderId,
      status,
    });
    return status;
  }

  async cancel(order: Order): Promise<boolean> {
    const end = performance.now() + BUYER_TIMEOUT_MS;
    const { userId, eventId, idempotencyKey } = order.request;
    for (let attempt = 0; ; attempt += 1) {
      const response = await this.#api.cancel(order.token);
      const accepted = response.status === 202;
      const entry = { at: Date.now(), userId, eventId, idempotencyKey, orderId: order.orderId };
      this.#journal.write({ ...entry, request: 'cancel', accepted });
      const isFinal = response.status !== null && response.status < 500 && response.status !== 429;
      if (isFinal || performance.now() > end) return accepted;
      await backOff(attempt, response.status === null ? null : response.retryAfterMs);
    }
  }

  #record(request: ReservationRequest, result: PurchaseResult): void {
    const { userId, session, eventId, idempotencyKey, seatIds } = request;
    const outcome = outcomeOf(result);
    this.#journal.write({
      at: Date.now(),
      userId,
      sessionId: sessionIdOf(session),
      eventId,
      idempotencyKey,
      request: 'reserve',
      seatIds,
      outcome,
    });
  }
}

/** Retries until the API responds. Throws after `BUYER_TIMEOUT_MS`. */
export async function createSession(api: BookingApi): Promise<string> {
  const end = performance.now() + BUYER_TIMEOUT_MS;
  for (let attempt = 0; ; attempt += 1) {
    const response = await api.createSession();
    const session = response.status === 201 ? textOf(response, 'session') : undefined;
    if (session !== undefined) return session;
    if (performance.now() > end) throw new Error(`Cannot create a session: ${JSON.stringify(response)}`);
    await backOff(attempt, response.status === null ? null : response.retryAfterMs);
  }
}

/** The audit derives order ids from it. */
export function sessionIdOf(session: string): string {
  return session.slice(0, session.indexOf('.'));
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
  const orderId = textOf(response, 'reservationId');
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
  return { type: 'accepted', order: { orderId, reservationIds, token, statusUrl, request, acceptedAt } };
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
  return seats.flatMap((seat: unknown) =>
    typeof seat === 'object' && seat !== null && 'reservationId' in seat ? [String(seat.reservationId)] : [],
  );
}

function textOf(response: ApiResponse, field: string): string | undefined {
  const value = response.body[field];
  return typeof value === 'string' ? value : undefined;
}

function backOff(attempt: number, requestedMs: number | null): Promise<void> {
  const ms = requestedMs ?? MIN_BACKOFF_MS * 2 ** Math.min(attempt, 10);
  return new Promise((resolve) => setTimeout(resolve, Math.min(ms, MAX_BACKOFF_MS)));
}
