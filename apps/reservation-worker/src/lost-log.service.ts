/**
 * Finishes what was on its way when the brokers lost their data (T17). The steps are:
 *
 * 1. Find the orders that Redis knows as accepted, and that the database lacks.
 * 2. Wait until the group has read the log to its end. The orders that are still missing were only in the lost log.
 * 3. Reject them, which frees their seats, releases their money and mails their buyers. An order that Redis has as
 *    sold was confirmed before a restore took it out of the database. Only the operator can give it up (T19).
 * 4. Request the captures, refunds and mails again whose records had left the outbox.
 *
 * A loss of records that no consumer had read leaves no trace in the positions, so steps 1 to 3 also run without one.
 *
 * Every step is idempotent, so several workers can do this at the same time, and a restart only repeats it.
 */
import { Inject, Injectable } from '@nestjs/common';
import {
  type AcceptedOrder,
  CatalogueRepository,
  LogLossRepository,
  PaymentRepository,
  Sweep,
} from '@seatlog/booking-database';
import { type Offsets, PositionRepository, RestoreWatch } from '@seatlog/recovery';
import { systemSleep } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger, RoundResult } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

const MAX_ORDERS_PER_TRANSACTION = 500;
const GROUP_POLL_MS = 250;
/** Without acks=all, an order is accepted before consumers can read it. This is Kafka's `replica.lag.time.max.ms`. */
export const IN_FLIGHT_MS = 30_000;
export const SEARCH_INTERVAL_MS = 15 * 60_000;

interface Search {
  readonly suspects: readonly AcceptedOrder[];
  /** Since when the partitions have had enough replicas. */
  since: number | null;
  /** The record of each suspect is before these offsets, unless it is lost. */
  ends: Offsets | null;
}

@Injectable()
export class LostLogService {
  /** Counts over all attempts of one repair. */
  #rejected = 0;
  #search: Search | null = null;
  #searched = { leaders: '', at: -Infinity };

  constructor(
    private readonly positions: PositionRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly logLoss: LogLossRepository,
    private readonly payments: PaymentRepository,
    private readonly seatLock: SeatLock,
    private readonly seatLockSync: SeatLockSyncService,
    private readonly group: GroupOffsetsService,
    private readonly watch: RestoreWatch,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Does nothing unless a consumer has recorded a loss. */
  async repair(signal: AbortSignal): Promise<RoundResult> {
    const losses = (await this.positions.readLosses()).filter(({ repairedAt }) => repairedAt === null);
    if (losses[0] === undefined) return 'idle';
    const sweep = new Sweep(MAX_ORDERS_PER_TRANSACTION);
    await this.#rejectLostOrders(losses[0].noticedAt, sweep, signal);
    const payments = await sweep.include(this.payments.wakeUnsettledPayments(signal));
    const refunds = await sweep.include(this.logLoss.requestMissingRefunds(this.configuration.PARTITION_KEY));
    const mails = await sweep.include(
      this.logLoss.requestMissingMails((ids) => this.seatLock.contacts.read(ids), Date.now()),
    );
    signal.throwIfAborted();
    sweep.finish();
    const ids = losses.map(({ id }) => id);
    await this.positions.markRepaired(ids, this.#rejected);
    this.logger.warn({ rejected: this.#rejected, payments, refunds, mails }, 'the loss of records is repaired');
    this.#rejected = 0;
  }

  /**
   * Executes those of the steps 1 to 3 that are possible now. Call it about once per second, with the current time. A search
   * reads all accepted orders, so it begins only at the start, after a change of a leader, and at long intervals.
   */
  async advance(now: number, signal: AbortSignal): Promise<RoundResult> {
    const partitions = await this.group.describePartitions(signal);
    const leaders = partitions.map(({ leader, leaderEpoch }) => `${leader}@${leaderEpoch}`).join();
    if (this.#search === null) {
      if (leaders === this.#searched.leaders && Math.abs(now - this.#searched.at) < SEARCH_INTERVAL_MS) return 'idle';
      const suspects = await this.#findSuspects(signal);
      this.#searched = { leaders, at: now };
      if (suspects.length > 0) this.#search = { suspects, since: null, ends: null };
      return;
    }
    const search = this.#search;
    if (search.ends === null) {
      // Without enough replicas, a leader shows no new records.
      const isReplicating = partitions.every(({ isr, replicas }) => isr.length >= Math.max(1, replicas.length - 1));
      search.since = isReplicating ? Math.min(search.since ?? now, now) : null;
      if (search.since === null || now - search.since < IN_FLIGHT_MS) return;
      // A search keeps its offsets, because a busy group may never reach the latest ones.
      search.ends = await this.group.endOffsets(signal);
    }
    if (!(await this.group.hasReached(search.ends, signal))) return;
    const sweep = new Sweep(MAX_ORDERS_PER_TRANSACTION);
    await this.#reject(search.suspects, this.#searched.at, sweep);
    sweep.finish();
    this.#search = null;
  }

  async #rejectLostOrders(noticedAt: Date, sweep: Sweep, signal: AbortSignal): Promise<void> {
    const suspects = await this.#findSuspects(signal);
    const ends = await this.group.endOffsets(signal);
    while (!(await this.group.hasReached(ends, signal)) || !(await this.watch.isCurrent(signal)))
      await systemSleep(GROUP_POLL_MS, signal);
    this.#rejected += await this.#reject(suspects, noticedAt.getTime(), sweep);
  }

  async #findSuspects(signal: AbortSignal): Promise<AcceptedOrder[]> {
    const suspects: AcceptedOrder[] = [];
    for await (const accepted of this.seatLock.acceptedOrders()) {
      signal.throwIfAborted();
      suspects.push(...(await this.logLoss.findUnrecordedOrders(accepted)));
    }
    return suspects;
  }

  /** Rejects those of the suspects that the database still lacks, and returns their number. */
  async #reject(suspects: readonly AcceptedOrder[], readUntil: number, sweep: Sweep): Promise<number> {
    let count = 0;
    const reject = async (part: readonly AcceptedOrder[]): Promise<void> => {
      const lost = await this.#onlyLost(part);
      if (lost.length === 0) return;
      const options = { readUntil, now: Date.now(), keyType: this.configuration.PARTITION_KEY };
      const { orderIds, seatUpdates } = await this.logLoss.rejectLostOrders(lost, options);
      if (orderIds.length > 0)
        this.logger.warn({ orderIds }, 'accepted orders rejected, because the log has lost them');
      count += orderIds.length;
      await this.seatLockSync.updateSeats(seatUpdates);
    };
    await sweep.forEach(suspects, ({ orderId }) => `the rejection of order ${orderId}`, reject);
    return count;
  }

  async #onlyLost(suspects: readonly AcceptedOrder[]): Promise<AcceptedOrder[]> {
    const missing = await this.logLoss.findUnrecordedOrders(suspects);
    if (missing.length === 0) return [];
    const sales = await this.seatLock.findUnknownSales(
      missing.flatMap(({ seats }) => seats.map(({ seatId }) => seatId)),
      this.catalogue,
    );
    const confirmed = new Set(sales.map(({ orderId }) => orderId));
    return missing.filter(({ orderId }) => !confirmed.has(orderId));
  }
}
