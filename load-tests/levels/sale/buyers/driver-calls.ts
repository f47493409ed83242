/**
 * Loads the driver of a user, and distrusts it: each call has a time limit. A result that its type does not allow is
 * thrown as an error, because no retry could mend it.
 */
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { abortable, backoffMs, errorMessage } from '@seatlog/runtime';
import type { ApiResponse, NoResponse } from '@seatlog/shop-client';
import { DRIVER_ERROR } from '../outcomes/failures.ts';
import type { Driver, DriverRequest, OrderRequest, OrderStatus } from './driver.d.mts';

export const STATUS_TIMEOUT_MS = 10_000;
const RETRY = { minMs: 250, maxMs: 1000 };
const STATUSES: readonly OrderStatus[] = ['PENDING', 'CONFIRMED', 'REJECTED'];
const MAX_TEXT_LENGTH = 300;

/** The call threw or hung. `response` says the same in the terms of the shop's buyers. */
export interface FailedCall {
  readonly problem: string;
  readonly response: ApiResponse | NoResponse;
}

export class DriverCalls {
  /** A request without an answer may have bought them. */
  readonly uncertainSeats = new Set<number>();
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

  private constructor(driver: Driver, url: string) {
    this.#driver = driver;
    this.#url = url.replace(/\/$/, '');
  }

  /** Returns the id of the order, or null if the seat is taken. `onCall` hears of each request. */
  async order(
    order: Omit<OrderRequest, keyof DriverRequest>,
    patienceMs: number,
    retries = true,
    onCall?: (failure?: FailedCall) => void,
  ): Promise<string | null | FailedCall> {
    const giveUpAt = performance.now() + patienceMs;
    for (let attempt = 0; ; attempt += 1) {
      const timeoutMs = Math.max(RETRY.maxMs, giveUpAt - performance.now());
      const call = await this.#call('order', timeoutMs, (request) => this.#driver.order({ ...request, ...order }));
      onCall?.('value' in call ? undefined : call);
      if ('value' in call) return idOf(call.value);
      this.uncertainSeats.add(order.seat);
      const pauseMs = backoffMs(attempt, RETRY.minMs, RETRY.maxMs);
      if (!retries || performance.now() + pauseMs >= giveUpAt) return call;
      await sleep(pauseMs);
    }
  }

  async status(id: string): Promise<OrderStatus | FailedCall> {
    const call = await this.#call('status', STATUS_TIMEOUT_MS, (request) => this.#driver.status({ ...request, id }));
    if (!('value' in call)) return call;
    const status = STATUSES.find((one) => typeof call.value === 'string' && one === call.value.toUpperCase());
    return status ?? refuse('status', call.value, 'PENDING, CONFIRMED or REJECTED');
  }

  async #call(
    name: keyof Driver,
    timeoutMs: number,
    call: (request: DriverRequest) => unknown,
  ): Promise<{ readonly value: unknown } | FailedCall> {
    const late = new AbortController();
    using _timer = setTimeout(() => late.abort(), timeoutMs);
    try {
      return { value: await abortable(Promise.try(call, { url: this.#url, signal: late.signal }), late.signal) };
    } catch (error) {
      if (late.signal.aborted)
        return failedCall(`${name}() did not return within ${Math.ceil(timeoutMs / 1000)} s`, 'ETIMEDOUT');
      // `fetch` has the reason of a failed connection in the cause.
      const cause = (error as Error | undefined)?.cause as NodeJS.ErrnoException | undefined;
      const text = `${errorMessage(error)}${cause?.code ? `: ${cause.message || cause.code}` : ''}`;
      return failedCall(`${name}() threw "${text.replaceAll(/\s+/g, ' ').slice(0, MAX_TEXT_LENGTH)}"`, cause?.code);
    }
  }
}

/** `code` is that of a failed connection. */
function failedCall(text: string, code?: string): FailedCall {
  const problem = `the driver's ${text}`;
  return code === undefined
    ? { problem, response: { status: 500, body: { code: DRIVER_ERROR, detail: problem }, retryAfterMs: null } }
    : { problem, response: { status: null, body: {}, reason: text, code } };
}

function idOf(value: unknown): string | null {
  if (value === null || (typeof value === 'string' && value !== '')) return value;
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  return refuse('order', value, 'the id of the order, or null if the seat is taken');
}

function refuse(name: keyof Driver, value: unknown, expected: string): never {
  const text = inspect(value, { breakLength: Infinity }).slice(0, MAX_TEXT_LENGTH);
  throw new Error(`The driver's ${name}() returned ${text}. Return ${expected}, and throw for any other response.`);
}
