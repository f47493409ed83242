import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy, Optional } from '@nestjs/common';
import { type Payment, planSettlement } from '@seatlog/booking';
import {
  type ClaimedPayment,
  DatabaseBatches,
  isOutage,
  PaymentRepository,
  type SettledPayment,
  waitForReplay,
} from '@seatlog/booking-database';
import { RestoreWatch } from '@seatlog/recovery';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { PaymentGateway, providerOf } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import { BackgroundLoop, isolateFailures, type Logger, Progress, toReason } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import { traceIdOf } from '@seatlog/service/tracing';
import type { Configuration } from '../configuration.ts';
import { PaymentMetrics } from './payment-metrics.ts';
import { PaymentTraces, tracedProvider } from './payment-traces.ts';
import { RateBudget } from './rate-budget.ts';
import { type Provider, settlePayment } from './settle-payment.ts';

/** Collects outcomes and messages, so that one statement serves many payments. */
const MIN_ROUND_MS = 40;
/** Finds payments whose pause or claim has ended. */
const MAX_ROUND_MS = 500;
const MAX_PER_STATEMENT = 500;
/** The payments of a killed process wait this long. A step that takes longer renews its claim. */
const MAX_LEASE_MS = 30_000;
const RENEWALS_PER_LEASE = 3;
/** Longer than the default of `SETTLEMENT_TIMEOUT_MS`. */
const STEP_STALL_MS = 90_000;
const STOP_TIMEOUT_MS = 3000;

type Settings = Pick<Configuration, 'PARTITION_KEY' | 'PAYMENT_CONCURRENCY' | 'SETTLEMENT_TIMEOUT_MS'>;

/**
 * Captures, cancels and refunds (P3). `DuePaymentsService` only records that a payment is due, and a loop executes the steps of
 * many payments concurrently. A slow or failing payment therefore blocks neither its partition nor another payment.
 */
@Injectable()
export class SettlementService implements OnApplicationBootstrap, OnModuleDestroy {
  /** When a step at a real provider last succeeded, or else the start, by `performance.now()`. */
  settledAt = performance.now();
  readonly traces = new PaymentTraces();
  readonly #loop = new BackgroundLoop();
  readonly #progress = this.#loop.watch(new Progress('payment steps', STEP_STALL_MS));
  readonly #budget: RateBudget;
  readonly #limitedProvider: Provider;
  readonly #leaseMs: number;
  /** The steps that wait for the provider, and when their claims are to be renewed. */
  readonly #steps = new Map<ClaimedPayment, { readonly done: Promise<void>; renewAt: number }>();
  readonly #claims = new DatabaseBatches(MAX_PER_STATEMENT);
  readonly #renewals = new DatabaseBatches(MAX_PER_STATEMENT);
  readonly #saves = new DatabaseBatches(MAX_PER_STATEMENT);
  readonly #outcomes: SettledPayment[] = [];

  constructor(
    @Inject(PaymentRepository)
    private readonly payments: Pick<
      PaymentRepository,
      'claimPayments' | 'postponePayment' | 'renewClaims' | 'savePayments'
    >,
    @Inject(RestoreWatch) private readonly watch: Pick<RestoreWatch, 'isCurrent'>,
    @Inject(PaymentGateway) private readonly gateway: Provider,
    budget: RateBudget,
    @Inject(PaymentMetrics) private readonly metrics: Pick<PaymentMetrics, 'report'>,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION) private readonly configuration: Settings,
    @Inject(LOGGER) private readonly logger: Logger,
    @Optional() @Inject(GiveWayPolicy) private readonly giveWay?: Pick<GiveWayPolicy, 'isActive'>,
  ) {
    this.#budget = budget;
    this.#leaseMs = Math.min(MAX_LEASE_MS, 2 * budget.maxWaitMs + 3 * configuration.SETTLEMENT_TIMEOUT_MS);
    this.#limitedProvider = {
      capture: (request) => budget.spend(() => gateway.capture(request)),
      cancel: (request) => budget.spend(() => gateway.cancel(request)),
      refund: (request) => budget.spend(() => gateway.refund(request)),
      refundsOf: (reference) => budget.spend(() => gateway.refundsOf(reference)),
      // One request each for the payment, its refunds and its disputes.
      find: (lookup) => budget.spend(() => gateway.find(lookup), 3),
    };
  }

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'payments',
      isVital: true,
      run: async (signal, round) => {
        await this.#save();
        await this.#renew();
        if (this.giveWay?.isActive() === true) return MAX_ROUND_MS;
        if (await this.watch.isCurrent(signal)) await this.#startSteps();
        else waitForReplay(round);
        return this.#progress.hasWork ? undefined : 'idle';
      },
      pauseMs: MAX_ROUND_MS,
      minPauseMs: MIN_ROUND_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot read or write payments, retrying'),
    });
  }

  onModuleDestroy(): Promise<void> {
    return this.shutdown.step('payments', STOP_TIMEOUT_MS, () => this.#finish());
  }

  /** Starts the next round soon. */
  wake(): void {
    this.#loop.wake();
  }

  async #finish(): Promise<void> {
    await this.#loop.stop();
    const save = () =>
      this.#save().catch((error: unknown) => this.logger.warn({ error }, 'cannot store outcomes of payments'));
    // A slow step may outlast the shutdown, so the finished ones are stored first.
    await save();
    await Promise.all(Array.from(this.#steps.values(), ({ done }) => done));
    await save();
  }

  /** Outcomes wait while the database is unavailable. */
  #save(): Promise<void> {
    return this.#saves.forEach([...this.#outcomes], async (all) => {
      await this.#store(all, (part) => this.payments.savePayments(part, this.configuration.PARTITION_KEY));
      this.#outcomes.splice(0, all.length);
    });
  }

  /** A payment that the database refuses is postponed alone (T21). */
  async #store<T extends ClaimedPayment>(
    all: readonly T[],
    write: (part: readonly T[]) => Promise<void>,
  ): Promise<void> {
    for (const [claimed, error] of await isolateFailures(all, write, isOutage)) await this.#postpone(claimed, error);
  }

  /** If even this fails, the claim expires. */
  async #postpone(claimed: ClaimedPayment, error: unknown): Promise<void> {
    const { orderId } = claimed.payment;
    this.logger.error(
      { error, orderId, traceId: traceIdOf(this.traces.of(orderId)) },
      'cannot process payment, retrying later',
    );
    await this.payments.postponePayment(claimed, toReason(errorMessage(error))).catch(() => {});
  }

  async #renew(): Promise<void> {
    const now = performance.now();
    const due = [...this.#steps].filter(([, { renewAt }]) => renewAt <= now);
    await this.#renewals.forEach(due, async (part) => {
      await this.payments.renewClaims(
        part.map(([claimed]) => claimed),
        this.#leaseMs,
      );
      for (const [, step] of part) step.renewAt = this.#nextRenewal();
    });
  }

  #nextRenewal(): number {
    return performance.now() + this.#leaseMs / RENEWALS_PER_LEASE;
  }

  async #startSteps(): Promise<void> {
    const free = Math.min(this.configuration.PAYMENT_CONCURRENCY - this.#steps.size, this.#budget.available);
    if (free <= 0) return this.wake();
    const ownClaims = [...new Set([...this.#steps.keys(), ...this.#outcomes].map(({ claim }) => claim))];
    let claimed: readonly ClaimedPayment[] = [];
    await this.#claims.run(async (size) => {
      const limit = Math.min(size, free);
      claimed = await this.payments.claimPayments({ limit, leaseMs: this.#leaseMs, ownClaims });
      if (claimed.length === limit) this.wake();
      return claimed.length;
    });
    const withNewRefund: ClaimedPayment[] = [];
    for (const each of claimed) {
      try {
        const planned = { ...each, payment: planSettlement(each.payment, each.order, Date.now()) };
        if (planned.payment.refunds.length > each.payment.refunds.length) withNewRefund.push(planned);
        else this.#start(planned, each.payment);
      } catch (error) {
        await this.#postpone(each, error);
      }
    }
    await this.#renewals.forEach(withNewRefund, (all) =>
      this.#store(all, async (part) => {
        for (const stored of await this.payments.renewClaims(part, this.#leaseMs)) this.#start(stored, stored.payment);
      }),
    );
  }

  #start(planned: ClaimedPayment, before: Payment): void {
    const done = this.#step(planned, before)
      .catch((error: unknown) => this.#postpone(planned, error))
      .finally(() => this.#steps.delete(planned));
    this.#steps.set(planned, { done, renewAt: this.#nextRenewal() });
  }

  async #step(planned: ClaimedPayment, before: Payment): Promise<void> {
    const provider = providerOf(before.reference) === 'in-process' ? this.gateway : this.#limitedProvider;
    this.#progress.begin();
    const trace = this.traces.of(before.orderId);
    const settled = await settlePayment(planned, tracedProvider(provider, before.orderId, trace)).catch(
      (error: unknown) => {
        this.#progress.fail(errorMessage(error), 0);
        throw error;
      },
    );
    if (settled.dueInMs === null) this.traces.end(before.orderId, trace);
    const failure = settled.isRateLimited ? 'the provider limits the rate of requests' : settled.error;
    if (failure === null) this.#progress.finish();
    else this.#progress.fail(failure, settled.dueInMs ?? 0);
    if (failure === null && provider !== this.gateway) this.settledAt = performance.now();
    this.#outcomes.push(settled);
    this.wake();
    this.metrics.report(before, settled, traceIdOf(trace));
  }
}
