/**
 * How long a buyer waits for a payment that the bank has not decided. A slow bank and a payment that the shop must search
 * for after a server error look the same. The search takes a minute or more, so a buyer gives up when other payments have
 * been decided far sooner.
 */
import type { ApiResponse, NoResponse } from './http-client.ts';

/** Longer than the 80 s that a request to the provider may take. */
export const MAX_BANK_WAIT_MS = 90_000;
/** A payment may take this many times as long as the slowest one so far. */
const SLOWER_FACTOR = 3;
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

/** What all buyers of a shop share. */
export interface BankTimes {
  /** No buyer gives up sooner. Without it, only the caller's own limit applies. */
  readonly patienceMs: number | undefined;
  /** Of the accepted orders. */
  slowestMs?: number;
}

/** The wait of one order. */
export class BankWait {
  /** The response that the bank is working, until another one has ended the order. */
  undecided: ApiResponse | NoResponse | null = null;
  readonly #times: BankTimes;
  readonly #startedAt: number;

  constructor(times: BankTimes, now = performance.now()) {
    this.#times = times;
    this.#startedAt = now;
  }

  /** Call it with each response to the order. `given-up`: the bank is still working, and the buyer leaves. */
  observe(response: ApiResponse | NoResponse, now = performance.now()): 'not-working' | 'working' | 'given-up' {
    const { patienceMs = Infinity, slowestMs } = this.#times;
    const waitedMs = now - this.#startedAt;
    if (response.status === 202) this.#times.slowestMs = Math.max(slowestMs ?? 0, waitedMs);
    if (isBankWorking(response)) this.undecided = response;
    else if (!UNDECIDED_CODES.has(response.body['code'])) this.undecided = null;
    if (this.undecided === null) return 'not-working';
    const limitMs = Math.max(patienceMs, Math.min(MAX_BANK_WAIT_MS, SLOWER_FACTOR * (slowestMs ?? Infinity)));
    return waitedMs < limitMs ? 'working' : 'given-up';
  }
}
