/** Passes each request to the API through the limits, the latency and the faults of the settings. */
import { setTimeout as pause } from 'node:timers/promises';
import { testCardOf } from '../test-cards.ts';
import { Account } from './account.ts';
import type { RequestOutcome, SimulatorState } from './control.ts';
import type { Call, Endpoint } from './endpoints.ts';
import {
  type ApiResponse,
  errorResponse,
  executeOnce,
  forgetOldKeys,
  responseOf,
  storedResponse,
} from './idempotency.ts';
import { StripeApiError, type Payment } from './objects.ts';
import { DEFAULT_SETTINGS, type SimulatorSettings } from './settings.ts';
import { Store } from './store.ts';
import { drawLatencyMs, TokenBucket } from './traffic.ts';
import { Webhooks } from './webhooks.ts';

const SWEEP_INTERVAL_MS = 100;
/** After this many sweeps without a request or a webhook, they become rare, so that an idle simulator sleeps. */
const QUIET = { afterSweeps: 100, intervalMs: 2000 };
const MAX_IN_FLIGHT = 20_000;

const UNAVAILABLE = errorResponse(503, 'The provider is unavailable.');
/** A refusal, because no server error proves that nothing was authorized. */
const CARD_UNAVAILABLE = errorResponse(400, 'The provider is unavailable for this card.');
const KEY_IN_USE = errorResponse(409, 'Another request with this idempotency key is in progress.', {
  code: 'idempotency_key_in_use',
});
const TIMED_OUT = errorResponse(504, 'The response was lost.');
const RATE_LIMITED = errorResponse(429, 'Too many requests.', { code: 'rate_limit' });

export interface SimulatorOptions {
  /** File of the database. */
  readonly file: string;
  /** False keeps its commits in the page cache. Default true. */
  readonly syncs?: boolean;
  /** The API key, which also signs webhooks. */
  readonly secret: string;
  readonly webhookUrl?: string | undefined;
  readonly settings?: Partial<SimulatorSettings> | undefined;
  /** Returns a number in [0, 1). */
  readonly random?: () => number;
}

export interface ApiRequest extends Call {
  /** Null for a read. */
  readonly change: { readonly key: string | undefined; readonly url: string; readonly body: string } | null;
}

export class Simulator {
  readonly #store: Store;
  readonly #account: Account;
  readonly #webhooks: Webhooks;
  readonly #random: () => number;
  readonly #bucket = new TokenBucket();
  readonly #endpointBuckets = new Map<Endpoint, TokenBucket>();
  /** Idempotency keys whose first request is in progress. */
  readonly #keysInUse = new Set<string>();
  readonly #requests: Record<RequestOutcome, number> = { served: 0, rateLimited: 0, failed: 0, lost: 0 };
  #sweeper: NodeJS.Timeout | undefined;
  #quickSweeps = 0;
  #settings: SimulatorSettings;
  #inFlight = 0;
  #isClosed = false;

  constructor({ file, syncs, secret, webhookUrl, settings: initial, random = Math.random }: SimulatorOptions) {
    const store = new Store(file, syncs);
    const settings = (): SimulatorSettings => this.#settings;
    this.#settings = { ...DEFAULT_SETTINGS, ...initial };
    this.#store = store;
    this.#random = random;
    this.#webhooks = new Webhooks({ store, url: webhookUrl, secret, settings, random });
    this.#account = new Account({
      store,
      settings,
      chance: (share) => random() < share,
      notify: (type, object) => {
        this.#webhooks.add(type, object);
        this.#wake();
      },
    });
    this.#wake();
  }

  get state(): SimulatorState {
    const undeliveredWebhooks = this.#webhooks.undelivered;
    return { settings: this.#settings, requests: { ...this.#requests }, undeliveredWebhooks };
  }

  configure(settings: Partial<SimulatorSettings>): void {
    this.#settings = { ...this.#settings, ...settings };
    this.#wake();
  }

  /** Returns null if the connection is to be reset. */
  async handle(endpoint: Endpoint, request: ApiRequest): Promise<ApiResponse | null> {
    const settings = this.#settings;
    this.#wake();
    const { parameters } = request;
    const card = testCardOf(parameters.get('confirmation_token') ?? parameters.get('payment_method') ?? '');
    if (settings.outage) return this.#count('failed', UNAVAILABLE);
    if (card.kind === 'unavailable') return this.#count('failed', CARD_UNAVAILABLE);
    if (!this.#isWithinLimits(endpoint)) return this.#count('rateLimited', RATE_LIMITED);
    const key = settings.keyLifetimeMs === 0 ? undefined : request.change?.key;
    if (key !== undefined && this.#keysInUse.has(key)) return this.#count('served', KEY_IN_USE);
    // The effect follows the wait, so a client that gives up can still be granted its request.
    await this.#wait(drawLatencyMs(settings, this.#random), card.delayMs, key);
    if (this.#isClosed) return null;
    const execute = (): object => endpoint(this.#account, request);
    if (request.change === null) return this.#count('served', responseOf(execute));
    const isSpared = card.kind === 'reliable';
    const response = await this.#change(request.change, execute, isSpared ? 0 : settings.serverErrorShare);
    if (!isSpared && this.#random() < settings.lostResponseShare)
      return this.#count('lost', this.#random() < 0.5 ? null : TIMED_OUT);
    return this.#count(response.status >= 500 ? 'failed' : 'served', response);
  }

  /** Executes an action of the bank at once. Throws a `StripeApiError`. */
  actAsBank(endpoint: Endpoint, call: Call): object {
    return this.#store.transaction(() => endpoint(this.#account, call));
  }

  /** Returns the payment, after ending its challenge if there is an `outcome`. Null if it does not exist. */
  challenge(id: string, outcome: 'pass' | 'fail' | null): Payment | null {
    try {
      if (outcome === null) return this.#account.payment(id);
      return this.#store.transaction(() => this.#account.endChallenge(id, outcome === 'pass'));
    } catch (error) {
      if (error instanceof StripeApiError) return null;
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#sweeper);
    this.#webhooks.stop();
    this.#store.close();
  }

  #change(
    { key, ...request }: NonNullable<ApiRequest['change']>,
    execute: () => object,
    serverErrorShare: number,
  ): Promise<ApiResponse> {
    const { keyLifetimeMs: lifetimeMs } = this.#settings;
    const action = (): object => {
      const draw = this.#random();
      if (draw >= serverErrorShare) return execute();
      if (draw < serverErrorShare / 2) responseOf(execute);
      throw new StripeApiError(500, 'The request failed.');
    };
    return this.#store.inNextTransaction(() =>
      key === undefined ? responseOf(action) : executeOnce(this.#store, { key, ...request, lifetimeMs }, action),
    );
  }

  #isWithinLimits(endpoint: Endpoint): boolean {
    const { rateLimit, endpointRateLimit } = this.#settings;
    const bucket = this.#endpointBuckets.getOrInsertComputed(endpoint, () => new TokenBucket());
    const now = performance.now();
    return this.#inFlight < MAX_IN_FLIGHT && bucket.take(endpointRateLimit, now) && this.#bucket.take(rateLimit, now);
  }

  /** The first request with a key waits for the bank and occupies the key. A replay only has the latency. */
  async #wait(latencyMs: number, bankMs: number, key: string | undefined): Promise<void> {
    if (latencyMs + bankMs < 1) return;
    const isReplay = key !== undefined && storedResponse(this.#store, key, this.#settings.keyLifetimeMs) !== undefined;
    const occupied = isReplay ? undefined : key;
    if (occupied !== undefined) this.#keysInUse.add(occupied);
    this.#inFlight += 1;
    await pause(Math.round(latencyMs + (isReplay ? 0 : bankMs)), undefined, { ref: false });
    this.#inFlight -= 1;
    if (occupied !== undefined) this.#keysInUse.delete(occupied);
  }

  #count<T>(outcome: RequestOutcome, response: T): T {
    this.#requests[outcome] += 1;
    return response;
  }

  #wake(): void {
    if (this.#quickSweeps <= 0) this.#sweepEvery(SWEEP_INTERVAL_MS);
    this.#quickSweeps = QUIET.afterSweeps;
  }

  #sweepEvery(intervalMs: number): void {
    clearInterval(this.#sweeper);
    if (!this.#isClosed) this.#sweeper = setInterval(() => this.#sweep(), intervalMs);
  }

  #sweep(): void {
    if (--this.#quickSweeps === 0) this.#sweepEvery(QUIET.intervalMs);
    this.#store.transaction(() => {
      this.#account.sweep();
      forgetOldKeys(this.#store, this.#settings.keyLifetimeMs);
    });
    if (!this.#settings.outage) this.#webhooks.sendDue();
  }
}
