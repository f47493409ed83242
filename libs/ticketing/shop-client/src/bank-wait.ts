/**
 * How long a buyer waits for a payment that the bank has not decided. A slow bank and a payment that the shop must search
 * for after a server error look the same. The search takes a minute or more, so a buyer gives up when other payments have
 * been decided far sooner. While the provider is down for everyone, nobody gives up early.
 */
import type { ApiResponse, NoResponse } from './http-client.ts';

/** Longer than the 80 s that a request to the provider may take. */
export const MAX_BANK_WAIT_MS = 90_000;
/** A payment may take this many times as long as the slowest one so far. */
const SLOWER_FACTOR = 3;
/** If so many of the newest orders get no decision, the provider is down. Random errors rarely hit that many in a row. */
const OUTAGE_ORDERS = 4;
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

/** What all buyers of a shop share. */
export interface BankTimes {
  /** No buyer gives up sooner. Without it, only the caller's own limit applies. */
  readonly patienceMs: number | undefined;
  /** Of the accepted orders. */
  slowestMs?: number;
  /** The start of the newest accepted order, and the number of newer ones that got no decision from the provider. */
  newestAccepted?: { readonly startedAt: number; stuckAfter: number };
  /** When the last outage of the provider ended. */
  resumedAt?: number;
}

/** The wait of one order. */
export class BankWait {
  /** The response that the bank is working, until another one has ended the order. */
  undecided: ApiResponse | NoResponse | null = null;
  readonly #times: BankTimes;
  readonly #startedAt: number;
  #isStuck = false;
  /** The start of the first request whose response was that the bank is working. */
  #workingSince: number | undefined;

  constructor(times: BankTimes, now = performance.now()) {
    this.#times = times;
    this.#startedAt = now;
  }

  /** Call it with each response to the order. `given-up`: the bank is still working, and the buyer leaves. */
  observe(response: ApiResponse | NoResponse, now = performance.now()): 'not-working' | 'working' | 'given-up' {
    if (response.status === 202) this.#accepted(now);
    else if (isBankWorking(response) || response.body['code'] === 'PAYMENT_UNAVAILABLE') this.#stuck();
    if (isBankWorking(response)) this.#workingSince ??= sentAt(response, now);
    if (isBankWorking(response)) this.undecided = response;
    else if (!UNDECIDED_CODES.has(response.body['code'])) this.undecided = null;
    if (this.undecided === null) return 'not-working';
    return now < this.#leavesAt() ? 'working' : 'given-up';
  }

  /** Adds the time of the earlier requests to a response, whose header `Server-Timing` covers only its own request. */
  withBankTime(response: ApiResponse | NoResponse, now = performance.now()): ApiResponse | NoResponse {
    if (this.#workingSince === undefined || response.status === null) return response;
    return { ...response, bankMs: Math.max(0, sentAt(response, now) - this.#workingSince) };
  }

  #leavesAt(): number {
    const { patienceMs = Infinity, slowestMs = Infinity, resumedAt = -Infinity } = this.#times;
    const latest = this.#startedAt + Math.max(patienceMs, MAX_BANK_WAIT_MS);
    if (this.#isProviderDown()) return latest;
    const afterOthers = this.#startedAt + SLOWER_FACTOR * slowestMs;
    return Math.min(latest, Math.max(afterOthers, Math.max(this.#startedAt, resumedAt) + patienceMs));
  }

  #isProviderDown(): boolean {
    return (this.#times.newestAccepted?.stuckAfter ?? 0) >= OUTAGE_ORDERS;
  }

  #accepted(now: number): void {
    const times = this.#times;
    times.slowestMs = Math.max(times.slowestMs ?? 0, now - this.#startedAt);
    if (this.#startedAt <= (times.newestAccepted?.startedAt ?? -Infinity)) return;
    if (this.#isProviderDown()) times.resumedAt = now;
    times.newestAccepted = { startedAt: this.#startedAt, stuckAfter: 0 };
  }

  #stuck(): void {
    const { newestAccepted } = this.#times;
    if (!this.#isStuck && newestAccepted && this.#startedAt > newestAccepted.startedAt) newestAccepted.stuckAfter += 1;
    this.#isStuck = true;
  }
}
