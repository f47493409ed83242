/** Loads the driver of a user, and distrusts it: each call has a time limit, and its result is validated. */
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { abortable, errorMessage } from '@seatlog/runtime';
import type { ApiResponse, NoResponse } from '@seatlog/shop-client';
import { DRIVER_ERROR } from '../outcomes/failures.ts';
import type { Driver, DriverRequest, OrderRequest, OrderStatus } from './driver.d.mts';

export const STATUS_TIMEOUT_MS = 10_000;
const STATUSES: readonly OrderStatus[] = ['PENDING', 'CONFIRMED', 'REJECTED'];
const MAX_TEXT_LENGTH = 300;

/** The call threw or hung. `response` says the same in the terms of the shop's buyers. */
export class FailedCall {
  readonly text: string;
  readonly response: ApiResponse | NoResponse;

  constructor(text: string, code?: string) {
    this.text = text;
    this.response =
      code === undefined
        ? { status: 500, body: { code: DRIVER_ERROR, detail: text }, retryAfterMs: null }
        : { status: null, body: {}, reason: text, code };
  }
}

export class DriverCalls {
  /** Rejects when the driver returns something that its type does not allow. No retry could mend that. */
  readonly mistake: Promise<never>;
  readonly #reject: (error: Error) => void;
  readonly #driver: Driver;
  readonly #url: string;

  static async load(file: string, url: string): Promise<DriverCalls> {
    const module = (await import(pathToFileURL(file).href).catch((error: unknown) => {
      throw new Error(`The driver ${basename(file)} cannot be loaded: ${String(error)}`);
    })) as Partial<Driver> & { default?: Partial<Driver> };
    const driver = module.default ?? module;
    const missing = (['order', 'status'] as const).find((name) => typeof driver[name] !== 'function');
    if (missing === undefined) return new DriverCalls(driver as Driver, url);
    throw new Error(`The driver ${basename(file)} has no function ${missing}. Write export default { order, status }.`);
  }

  constructor(driver: Driver, url: string) {
    const { promise, reject } = Promise.withResolvers<never>();
    promise.catch(() => undefined);
    this.mistake = promise;
    this.#reject = reject;
    this.#driver = driver;
    this.#url = url.replace(/\/$/, '');
  }

  /** Returns the id of the order, or null if the seat is taken. */
  async order(order: Omit<OrderRequest, keyof DriverRequest>, timeoutMs: number): Promise<string | null | FailedCall> {
    const result = await this.#call('order', timeoutMs, (request) => this.#driver.order({ ...request, ...order }));
    if (result === null || result instanceof FailedCall) return result;
    if (typeof result === 'string' && result !== '') return result;
    if (typeof result === 'number' && Number.isFinite(result)) return String(result);
    return this.#refuse('order', result, 'the id of the order, or null if the seat is taken');
  }

  async status(id: string): Promise<OrderStatus | FailedCall> {
    const result = await this.#call('status', STATUS_TIMEOUT_MS, (request) => this.#driver.status({ ...request, id }));
    if (result instanceof FailedCall) return result;
    const status = STATUSES.find((one) => typeof result === 'string' && one === result.toUpperCase());
    return status ?? this.#refuse('status', result, 'PENDING, CONFIRMED or REJECTED');
  }

  async #call(name: keyof Driver, timeoutMs: number, call: (request: DriverRequest) => unknown): Promise<unknown> {
    const late = new AbortController();
    using _timer = setTimeout(() => late.abort(), timeoutMs);
    try {
      return await abortable(Promise.try(call, { url: this.#url, signal: late.signal }), late.signal);
    } catch (error) {
      if (late.signal.aborted)
        return new FailedCall(`${name}() did not return within ${Math.ceil(timeoutMs / 1000)} s`, 'ETIMEDOUT');
      // `fetch` has the reason of a failed connection in the cause.
      const cause = (error as Error | undefined)?.cause as NodeJS.ErrnoException | undefined;
      const text = `${errorMessage(error)}${cause?.code ? `: ${cause.message || cause.code}` : ''}`;
      return new FailedCall(`${name}() threw "${text.replaceAll(/\s+/g, ' ').slice(0, MAX_TEXT_LENGTH)}"`, cause?.code);
    }
  }

  #refuse(name: keyof Driver, result: unknown, expected: string): FailedCall {
    const text = `${name}() returned ${inspect(result, { breakLength: Infinity }).slice(0, MAX_TEXT_LENGTH)}`;
    this.#reject(new Error(`The driver's ${text}. Return ${expected}, and throw for any other response.`));
    return new FailedCall(text);
  }
}
