/**
 * Loads the driver of a user, and distrusts it: each call has a time limit. A result that its type does not allow is
 * thrown as an error, because no retry could mend it.
 */
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { abortable, errorMessage } from '@seatlog/runtime';
import { parseRetryAfter, type Pause, pauseWithin, retryDelayMs, withRetries } from '@seatlog/shop-client';
import { type Failed, WRONG_REFUSALS } from '../outcomes/failures.ts';
import type { Driver, DriverError, DriverRequest, OrderStatus } from './driver.d.mts';
import { DriverErrors } from './driver-errors.ts';
import { type Purchase, Purchases, type SentPurchase } from './purchases.ts';

export const STATUS_TIMEOUT_MS = 10_000;
const MIN_ORDER_TIMEOUT_MS = 1000;
const STATUSES: readonly OrderStatus[] = ['PENDING', 'CONFIRMED', 'REJECTED', 'DECLINED', 'CANCELLED'];
const MAX_TEXT_LENGTH = 300;
/** The test keeps all ids in memory. */
const MAX_ID_LENGTH = 1000;

/** A module that was compiled to CommonJS has its default export one level deeper. */
type Exports = Partial<Driver> & { readonly default?: Exports };

type OrderResponse =
  { readonly type: 'accepted'; readonly id: string } | { readonly type: 'taken' } | { readonly type: 'declined' };

/** A refusal of seats that no other buyer can have is a failure. */
export type OrderResult = OrderResponse | Failed;

export class DriverCalls {
  readonly purchases = new Purchases();
  readonly #errors = new DriverErrors();
  readonly #driver: Driver;
  readonly #urls: readonly string[];
  /** The APIs take turns. Polls have their own count, so that two simultaneous orders always reach different APIs. */
  readonly #turns = { order: 0, status: 0 };

  static async load(file: string, urls: readonly string[]): Promise<DriverCalls> {
    const module = (await import(pathToFileURL(file).href).catch((error: unknown) => {
      throw new Error(`The driver ${basename(file)} cannot be loaded: ${String(error)}`);
    })) as Exports;
    const driver = module.default?.default ?? module.default ?? module;
    const missing = (['order', 'status'] as const).find((name) => typeof driver[name] !== 'function');
    if (missing === undefined) return new DriverCalls(driver as Driver, urls);
    throw new Error(`The driver ${basename(file)} has no function ${missing}. Write export default { order, status }.`);
  }

  private constructor(driver: Driver, urls: readonly string[]) {
    this.#driver = driver;
    this.#urls = urls.map((url) => url.replace(/\/$/, ''));
  }

  /** Repeats the request while it fails and the patience lasts. `onCall` hears of each request. */
  async order(
    purchase: Purchase,
    patienceMs: number,
    onCall?: (failure?: Failed) => void,
    pause: Pause = pauseWithin(patienceMs, (ms) => sleep(ms, true)),
  ): Promise<OrderResult> {
    const sent = this.purchases.asked(purchase, this.#priceOf(purchase));
    const giveUpAt = performance.now() + patienceMs;
    const [seat = 0] = purchase.seats;
    const send = async (): Promise<{ readonly value: unknown } | Failed> => {
      const timeoutMs = Math.max(MIN_ORDER_TIMEOUT_MS, Math.ceil(giveUpAt - performance.now()));
      const place = (request: DriverRequest) =>
        this.#driver.order({ ...request, ...purchase, seat, seats: [...purchase.seats] });
      const call = await this.#call('order', timeoutMs, place, seat);
      if ('value' in call) return call;
      onCall?.(call);
      this.purchases.failed(sent);
      return call;
    };
    const last = await withRetries(
      send,
      (call, attempt) => ('value' in call ? null : retryDelayMs(call, attempt)),
      pause,
    );
    if (!('value' in last)) return last;
    const result = this.#resultOf(sent, responseOf(last.value));
    onCall?.(result.type === 'failed' ? result : undefined);
    return result;
  }

  async status(id: string): Promise<OrderStatus | Failed> {
    const call = await this.#call('status', STATUS_TIMEOUT_MS, (request) => this.#driver.status({ ...request, id }));
    if (!('value' in call)) return call;
    // Stripe writes it with one L.
    const word = typeof call.value === 'string' && call.value.toUpperCase().replace('CANCELED', 'CANCELLED');
    return STATUSES.find((one) => one === word) ?? refuse('status', call.value, `one of ${STATUSES.join(', ')}`);
  }

  #priceOf({ seats }: Purchase): number | null {
    if (this.#driver.price === undefined) return null;
    const price = this.#driver.price([...seats]);
    if (Number.isSafeInteger(price) && price > 0) return price;
    throw new Error(`The driver's price() returned ${inspect(price)}. Return a whole number of cents above 0.`);
  }

  #resultOf(sent: SentPurchase, response: OrderResponse): OrderResult {
    if (response.type === 'accepted') {
      this.purchases.accepted(sent);
      return response;
    }
    const mistake = this.purchases.refused(sent, response.type);
    if (mistake === undefined) return response;
    const cause = WRONG_REFUSALS[mistake];
    const problem = `${cause.explanation} (seat ${sent.seats.join(' and ')})`;
    return { type: 'failed', cause, problem, hasResponse: true };
  }

  async #call(
    name: 'order' | 'status',
    timeoutMs: number,
    call: (request: DriverRequest) => unknown,
    seat?: number,
  ): Promise<{ readonly value: unknown } | Failed> {
    const url = this.#urls[this.#turns[name]++ % this.#urls.length] ?? '';
    const late = new AbortController();
    using _timer = setTimeout(() => late.abort(), timeoutMs);
    try {
      return { value: await abortable(Promise.try(call, { url, signal: late.signal }), late.signal) };
    } catch (error) {
      if (late.signal.aborted)
        return this.#errors.failureOf(
          `the driver's ${name}() did not return within ${Math.ceil(timeoutMs / 1000)} s`,
          'ETIMEDOUT',
        );
      // `fetch` has the reason of a failed connection in the cause.
      const cause = (error as Error | undefined)?.cause as NodeJS.ErrnoException | undefined;
      const text = `${errorMessage(error)}${cause?.code ? `: ${cause.message || cause.code}` : ''}`;
      const problem = `the driver's ${name}() threw "${text.replaceAll(/\s+/g, ' ').slice(0, MAX_TEXT_LENGTH)}"`;
      const retryAfterMs = parseRetryAfter((error as DriverError | undefined)?.retryAfter);
      return { ...this.#errors.failureOf(problem, cause?.code, seat), retryAfterMs };
    }
  }
}

function responseOf(value: unknown): OrderResponse {
  if (value === null) return { type: 'taken' };
  if (typeof value === 'object' && 'declined' in value && value.declined === true) return { type: 'declined' };
  if (typeof value === 'string' && value.length > MAX_ID_LENGTH)
    return refuse('order', value, `an id of at most ${MAX_ID_LENGTH} characters`);
  if ((typeof value === 'string' && value !== '') || (typeof value === 'number' && Number.isFinite(value)))
    return { type: 'accepted', id: String(value) };
  return refuse('order', value, 'the id of the order, null if a seat is taken, or { declined: true }');
}

function refuse(name: keyof Driver, value: unknown, expected: string): never {
  const text = inspect(value, { breakLength: Infinity }).slice(0, MAX_TEXT_LENGTH);
  throw new Error(`The driver's ${name}() returned ${text}. Return ${expected}, and throw for any other response.`);
}
