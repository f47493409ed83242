import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import type { PlacedOrder } from '@seatlog/booking';
import {
  PaymentGateway,
  type PaymentRequest,
  providerFor,
  RateLimitedError,
  StillProcessingError,
  StoredServerError,
} from '@seatlog/payments';
import { errorMessage, peerTimers } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { traceCall } from '@seatlog/service/tracing';
import { type Authorization, authorizeUntilDecided, type EarlierRequests } from './authorization.ts';
import { type CheckedRequest, type OrderCommand, totalOf } from './order.ts';
import { type CheckoutSettings, ProviderGate } from './ports.ts';

const MAX_RUNNING = 10_000;
const BUSY: Authorization = { type: 'rate-limited', retryAfterMs: 3000 };
/**
 * If the calls of so many orders have failed since the provider last responded, it is down, and new orders are refused.
 * Orders with a stored server error send no further authorization, so their periodic lookup lets new orders try again.
 */
const MAX_FAILING = 20;
/** A late decision is announced several times, because another request may own the attempt at first. */
const ANNOUNCEMENTS = { count: 8, intervalMs: 500 };

type Attempted = Pick<PaymentRequest, 'attemptId' | 'orderId' | 'isTestEvent'>;

interface RunningAuthorization {
  readonly result: Promise<Authorization>;
  readonly stopping: AbortController;
  readonly state: { isLate: boolean; isCancelled: boolean; isSearching: boolean };
}

/**
 * The checkout's calls to the payment provider. None of them rejects. A request waits for `PAYMENT_TIMEOUT_MS`, but its
 * authorization goes on for as long as the bank needs, and a later request of the attempt gets the decision.
 */
@Injectable()
export class ProviderCalls implements OnApplicationShutdown {
  /** Called with the id of an order whose decision has arrived while no request was waiting for it. */
  onLateDecision: (orderId: string) => Promise<unknown> = async () => {};
  /** By attempt, until a request has taken the decision. */
  readonly #running = new Map<string, RunningAuthorization>();
  readonly #failing = new Set<string>();

  constructor(
    private readonly gateway: PaymentGateway,
    private readonly gate: ProviderGate,
    @Inject(CONFIGURATION) private readonly configuration: CheckoutSettings,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationShutdown(): void {
    for (const { stopping } of this.#running.values()) stopping.abort();
    this.#running.clear();
  }

  /** `earlier` is null for the first request of an attempt. */
  async authorize(request: PaymentRequest, earlier: EarlierRequests | null = null): Promise<Authorization> {
    const { attemptId, orderId } = request;
    let running = this.#running.get(attemptId);
    if (running === undefined) {
      if (this.#running.size >= MAX_RUNNING) return earlier === null ? BUSY : { type: 'processing' };
      if (this.#failing.size >= MAX_FAILING && earlier === null) return { type: 'unavailable', isCardUnused: true };
      running = this.#start(request, earlier);
    }
    const result = await this.#wait(running.result);
    if (result !== null) this.#forget(attemptId, running);
    else if (!running.state.isLate) void this.#announce(attemptId, orderId, running);
    return result ?? { type: 'processing' };
  }

  /** Whether this process searches for the payment of an attempt, because the provider has stored a server error for it. */
  isSearching(attemptId: string): boolean {
    return this.#running.get(attemptId)?.state.isSearching === true;
  }

  /** Without a reference, and if this fails, the reconciliation cancels the payment later, because it belongs to no order. */
  async cancel(attempt: Attempted, reference?: string): Promise<void> {
    const running = this.#running.get(attempt.attemptId);
    if (running !== undefined) {
      running.state.isCancelled = true;
      this.#forget(attempt.attemptId, running);
    }
    if (reference !== undefined || running === undefined) await this.#wait(this.#cancel(attempt, reference));
    else void running.result.then((late) => this.#cancel(attempt, 'reference' in late ? late.reference : undefined));
  }

  #start(request: PaymentRequest, earlier: EarlierRequests | null): RunningAuthorization {
    const { attemptId, orderId, isTestEvent } = request;
    const state = { isLate: false, isCancelled: false, isSearching: false };
    const stopping = new AbortController();
    const responded = <Result>(result: Result): Result => {
      if (this.#failing.size > 0) this.#failing.clear();
      return result;
    };
    // The in-process simulator decides by the card alone and loses no response. A lookup would read its whole ledger.
    const hasState = providerFor(this.configuration, isTestEvent) !== 'in-process';
    const result = authorizeUntilDecided(request, hasState ? earlier : null, {
      gateway: {
        authorize: (...call) =>
          this.gate.paced(() => traced('authorize', orderId, () => this.gateway.authorize(...call))).then(responded),
        find: (lookup) => traced('find', orderId, () => this.gateway.find(lookup)).then(responded),
      },
      signal: stopping.signal,
      isPromised: () => state.isLate,
      isCancelled: () => state.isCancelled,
      onError: (error) => {
        if (error instanceof StoredServerError) state.isSearching = true;
        if (error instanceof RateLimitedError || error instanceof StillProcessingError) return responded(undefined);
        if (this.#failing.has(attemptId)) return;
        this.#failing.add(attemptId);
        this.logger.warn({ cause: errorMessage(error), orderId }, 'payment provider unavailable');
      },
    }).finally(() => this.#failing.delete(attemptId));
    const running = { result, stopping, state };
    this.#running.set(attemptId, running);
    return running;
  }

  /** Returns null if the time of the request is over first. The delay for the rate limit does not count. */
  #wait<Result>(result: Promise<Result>): Promise<Result | null> {
    return this.gate.outsideGate(() => {
      const { promise, resolve } = Promise.withResolvers<Result | null>();
      const timeoutMs = this.configuration.PAYMENT_TIMEOUT_MS + this.gate.delayMs;
      const cancelTimer = peerTimers.schedule(timeoutMs, () => resolve(null));
      void result.then(resolve);
      return promise.finally(cancelTimer);
    });
  }

  async #announce(attemptId: string, orderId: string, running: RunningAuthorization): Promise<void> {
    running.state.isLate = true;
    await running.result;
    // A request that is waiting takes the decision first.
    await sleep(0);
    for (let count = 0; count < ANNOUNCEMENTS.count && this.#running.get(attemptId) === running; count += 1) {
      await this.onLateDecision(orderId).catch(() => {});
      await sleep(ANNOUNCEMENTS.intervalMs, undefined, { ref: false });
    }
    // The next request can get the decision from the provider again.
    this.#forget(attemptId, running);
  }

  #forget(attemptId: string, running: RunningAuthorization): void {
    if (this.#running.get(attemptId) === running) this.#running.delete(attemptId);
  }

  async #cancel({ attemptId, orderId, isTestEvent }: Attempted, reference: string | undefined): Promise<void> {
    const request = {
      attemptId,
      isTestEvent,
      ...(reference !== undefined && { reference }),
      idempotencyKey: `cancel-${attemptId}`,
    };
    try {
      const result = await traced('cancel', orderId, () => this.gateway.cancel(request));
      if (result.type === 'failed') this.logger.error({ reason: result.reason, orderId }, 'cannot cancel payment');
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot cancel payment');
    }
  }
}

function traced<Result>(verb: string, orderId: string, call: () => Promise<Result>): Promise<Result> {
  return traceCall(() => ({ name: `${verb} payment`, attributes: { 'seatlog.order.id': orderId } }), call);
}

export function paymentRequestOf(
  { command, entry: { event } }: Pick<CheckedRequest, 'entry'> & { readonly command: Omit<OrderCommand, 'timer'> },
  order: Pick<PlacedOrder, 'orderId'> & Parameters<typeof totalOf>[0] & { readonly attemptId: string },
): PaymentRequest {
  const { attemptId, orderId } = order;
  const { eventId, currency } = event;
  const cardToken = command.payment?.cardToken ?? '';
  const returnUrl = `${command.origin}/hall/${eventId}/payment/${orderId}`;
  return {
    attemptId,
    orderId,
    eventId,
    isTestEvent: event.test,
    amount: totalOf(order),
    currency,
    cardToken,
    returnUrl,
  };
}
