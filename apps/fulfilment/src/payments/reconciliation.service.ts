import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy, Optional } from '@nestjs/common';
import {
  CancellationRepository,
  DatabaseBatches,
  isOutage,
  PaymentRepository,
  waitForReplay,
} from '@seatlog/booking-database';
import { RestoreWatch } from '@seatlog/recovery';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { BackgroundLoop, FailingItems, type Logger, type Round, type RoundResult } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { OrphansService } from './orphans.service.ts';
import { ProviderChangesService } from './provider-changes.service.ts';
import { SettlementService } from './settlement.service.ts';

const CANCELLATION_INTERVAL_MS = 1000;
/** A worker's transaction that began before an event was cancelled can still confirm an order. It ends long before this. */
const RECENT_CANCELLATION_MS = 120_000;
const ORDERS_PER_TRANSACTION = 100;
/**
 * Each cancelled seat becomes a record in the partitions of new orders, and costs the relay and the workers more than it costs
 * here. So each transaction is followed by a pause of several times its length, in which they catch up (E25).
 */
const CANCELLATION_PAUSE = { factor: 5, maxMs: 5000 };
/** The first search looks back this far. That is longer than an authorization lasts. */
const FIRST_SEARCH_MS = 30 * 24 * 3_600_000;
/** Later searches overlap by this much, because an order with several seats can be decided long after it was stored. */
const OVERLAP_MS = 24 * 3_600_000;
/** A search reads all recent orders, or long lists of the provider. */
const SEARCH_STALL_MS = 5 * 60_000;
/**
 * After this long without a payment, the provider is searched only at this interval. That takes about 2,200 reads a
 * month, and Stripe allows 10,000 to a shop that sells nothing.
 */
const NO_SALES_MS = 3_600_000;
const GIVE_WAY_CHECK_INTERVAL_MS = 1000;
const STOP_TIMEOUT_MS = 1000;

/** Periodic work that no message announces. It stores nothing of its own, so a restart only repeats it. */
@Injectable()
export class ReconciliationService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  readonly #batches = new DatabaseBatches(ORDERS_PER_TRANSACTION);
  readonly #failing = this.#loop.watch(
    new FailingItems({
      name: 'orders of cancelled events',
      isOutage,
      onError: (error, orderId) => this.logger.error({ error, orderId }, 'cannot cancel order, retrying later'),
    }),
  );
  /** Begins at a random id, so that a process that often restarts does not always compare the same old orders. */
  #comparedUntil: string = randomUUID();
  #changedSince = new Date(Date.now() - FIRST_SEARCH_MS);
  /** Under which the searches have begun. Undefined before the first one. */
  #replayId: string | null | undefined;

  constructor(
    @Inject(CancellationRepository)
    private readonly cancellations: Pick<CancellationRepository, 'cancelOrders' | 'findOrdersOfCancelledEvents'>,
    @Inject(PaymentRepository)
    private readonly payments: Pick<PaymentRepository, 'readAgreedTime' | 'wakeUnsettledCurrentPayments'>,
    @Inject(RestoreWatch) private readonly watch: Pick<RestoreWatch, 'isCurrent' | 'replayId'>,
    @Inject(OrphansService) private readonly orphans: Pick<OrphansService, 'sweep'>,
    @Inject(ProviderChangesService) private readonly changes: Pick<ProviderChangesService, 'startOver' | 'sweep'>,
    @Inject(SettlementService) private readonly settlement: Pick<SettlementService, 'settledAt'>,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'PARTITION_KEY' | 'PAYMENT_RECONCILE_INTERVAL_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
    @Optional() private readonly giveWay?: GiveWayPolicy,
  ) {}

  onApplicationBootstrap(): void {
    const { PAYMENT_RECONCILE_INTERVAL_MS: intervalMs } = this.configuration;
    this.#repeat('cancelled events', CANCELLATION_INTERVAL_MS, (round) =>
      this.#cancelOrders(this.#failing.size > 0 ? 0 : Date.now() - RECENT_CANCELLATION_MS, round),
    );
    this.#repeat('unsettled orders', intervalMs, (round) => this.#reconcileOrders(round));
    this.#searchProvider('orphans', this.orphans);
    this.#searchProvider('refunds and disputes', this.changes);
  }

  onModuleDestroy(): Promise<void> {
    return this.shutdown.step('reconciliation', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  /** Cancels the orders of events that were cancelled since then (P15). */
  async #cancelOrders(since: number, round: Round): Promise<RoundResult> {
    const cancel = async (orderIds: readonly string[]): Promise<void> => {
      const cancelled = await this.cancellations.cancelOrders(
        orderIds,
        'EVENT_CANCELLED',
        this.configuration.PARTITION_KEY,
      );
      this.logger.info({ orders: cancelled.length }, 'orders of a cancelled event cancelled');
    };
    const cancelBatch = async (size: number): Promise<number> => {
      const limit = size + this.#failing.size;
      return this.#failing.run(
        await this.cancellations.findOrdersOfCancelledEvents({ since: new Date(since), limit }),
        cancel,
      );
    };
    let result: RoundResult = 'idle';
    const { signal } = this.#loop;
    while (!signal.aborted) {
      const startedAt = performance.now();
      if ((await this.#batches.run(cancelBatch)) === 0) break;
      round.advance();
      result = undefined;
      const pauseMs = Math.min(CANCELLATION_PAUSE.factor * (performance.now() - startedAt), CANCELLATION_PAUSE.maxMs);
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
    return result;
  }

  async #reconcileOrders(round: Round): Promise<void> {
    await this.#cancelOrders(0, round);
    const startedAt = Date.now();
    const range = { after: this.#comparedUntil, changedSince: this.#changedSince };
    // A page with an order that fails must not be the only one that is ever read.
    this.#comparedUntil = randomUUID();
    const { count: payments, next } = await this.payments.wakeUnsettledCurrentPayments(range, this.#loop.signal);
    this.#comparedUntil = next;
    this.#changedSince = new Date(startedAt - OVERLAP_MS);
    if (payments > 0) this.logger.info({ payments }, 'payments are due whose messages have not arrived');
  }

  #searchProvider(task: string, search: Pick<OrphansService | ProviderChangesService, 'sweep'>): void {
    let searchedAt = -Infinity;
    let searchedAfter = this.#replayId;
    this.#repeat(task, this.configuration.PAYMENT_RECONCILE_INTERVAL_MS, async () => {
      const now = performance.now();
      const isRecent = searchedAfter === this.#replayId && now - searchedAt < NO_SALES_MS;
      if (isRecent && now - this.settlement.settledAt > NO_SALES_MS) return;
      searchedAt = -Infinity;
      searchedAfter = this.#replayId;
      await search.sweep(await this.payments.readAgreedTime(), this.#loop.signal);
      searchedAt = now;
    });
  }

  /** A restore has undone what the searches had found. */
  #startOverAfterReplay(): void {
    const before = this.#replayId;
    this.#replayId = this.watch.replayId;
    if (before === undefined || before === this.#replayId) return;
    this.#changedSince = new Date(Date.now() - FIRST_SEARCH_MS);
    this.changes.startOver();
    this.#loop.wake();
  }

  #repeat(task: string, pauseMs: number, run: (round: Round) => Promise<RoundResult>): void {
    this.#loop.start({
      name: task,
      run: async (signal, round) => {
        if (!(await this.watch.isCurrent(signal))) return waitForReplay(round);
        this.#startOverAfterReplay();
        // An operator waits for the cancellation of an event.
        if (task !== 'cancelled events' && this.giveWay?.isActive() === true) return GIVE_WAY_CHECK_INTERVAL_MS;
        return run(round);
      },
      stallMs: SEARCH_STALL_MS,
      pauseMs,
      onError: (error) => this.logger.warn({ error, task }, 'reconciliation failed, retrying'),
    });
  }
}
