/**
 * How long a buyer waits for a payment that the bank has not decided. A slow bank is worth waiting for. But after a server
 * error, the shop must search for the payment, which takes a minute or more, and the buyer gives up before that.
 */
import type { ApiResponse, NoResponse } from './http-client.ts';

/** Longer than the 80 s that a request to the provider may take. */
export const MAX_BANK_WAIT_MS = 90_000;
/** Responses to a repetition that say nothing about the order, which goes on. */
const UNDECIDED_CODES: ReadonlySet<unknown> = new Set([
  'RESERVATION_UNKNOWN',
  'IDEMPOTENCY_IN_FLIGHT',
  'OVERLOADED',
  'TOO_MANY_REQUESTS',
  'SEAT_LOCK_UNAVAILABLE',
  'SHUTTING_DOWN',
]);

/** The bank is slow, and the order goes on. A repetition of the request gets its outcome. */
export function isBankWorking({ body }: ApiResponse | NoResponse): boolean {
  return body['reason'] === 'payment_processing';
}

const sentAt = (response: ApiResponse | NoResponse, now: number): number =>
  now - (response.status === null ? 0 : (response.tookMs ?? 0));

/** The wait of one order. */
export class BankWait {
  /** The response that the bank is working, until another one has ended the order. */
  undecided: ApiResponse | NoResponse | null = null;
  readonly #patienceEndsAt: number;
  /** Only the API that has got the server error reports it, so later responses may not. */
  #isSearching = false;
  /** The start of the first request whose response was that the bank is working. */
  #workingSince: number | undefined;

  /** `patienceMs` applies only to a search. Otherwise the caller's own limit does. */
  constructor(patienceMs = Infinity, now = performance.now()) {
    this.#patienceEndsAt = now + patienceMs;
  }

  /** Call it with each response to the order. `given-up`: the payment is still undecided, and the buyer leaves. */
  observe(response: ApiResponse | NoResponse, now = performance.now()): 'not-working' | 'working' | 'given-up' {
    if (isBankWorking(response)) {
      this.undecided = response;
      this.#workingSince ??= sentAt(response, now);
      this.#isSearching ||= response.body['searching'] === true;
    } else if (!UNDECIDED_CODES.has(response.body['code'])) this.undecided = null;
    if (this.undecided === null) return 'not-working';
    return this.#isSearching && now >= this.#patienceEndsAt ? 'given-up' : 'working';
  }

  /** Adds the time of the earlier requests to a response, whose header `Server-Timing` covers only its own request. */
  withBankTime(response: ApiResponse | NoResponse, now = performance.now()): ApiResponse | NoResponse {
    if (this.#workingSince === undefined || response.status === null) return response;
    return { ...response, bankMs: Math.max(0, sentAt(response, now) - this.#workingSince) };
  }
}
