/**
 * Finishes what was on its way when the brokers lost their data (T17). The steps are:
 *
 * 1. Find the orders that Redis knows as accepted, and that the database lacks.
 * 2. Wait until the group has read the log to its end. The orders that are still missing were only in the lost log.
 * 3. Reject them, which frees their seats, releases their money and mails their buyers. An order that Redis has as
 *    sold was confirmed before a restore took it out of the database. Only the operator can give it up (T19).
 * 4. Request the captures, refunds and mails again whose records had left the outbox.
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
import { PositionRepository, RestoreWatch } from '@seatlog/recovery';
import { systemSleep } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger, RoundResult } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

const MAX_ORDERS_PER_TRANSACTION = 500;
const GROUP_POLL_MS = 250;

@Injectable()
export class LostLogService {
  /** Counts over all attempts of one repair. */
  #rejected = 0;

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

  async #rejectLostOrders(noticedAt: Date, sweep: Sweep, signal: AbortSignal): Promise<void> {
    const suspects: AcceptedOrder[] = [];
    for await (const accepted of this.seatLock.acceptedOrders()) {
      signal.throwIfAborted();
      suspects.push(...(await this.logLoss.findUnrecordedOrders(accepted)));
    }
    const ends = await this.group.endOffsets(signal);
    while (!(await this.group.hasReached(ends, signal)) || !(await this.watch.isCurrent(signal)))
      await systemSleep(GROUP_POLL_MS, signal);
    const reject = async (part: readonly AcceptedOrder[]): Promise<void> => {
      const options = { readUntil: noticedAt.getTime(), now: Date.now(), keyType: this.configuration.PARTITION_KEY };
      const { orderIds, seatUpdates } = await this.logLoss.rejectLostOrders(part, options);
      if (orderIds.length > 0) this.logger.warn({ orderIds }, 'orders rejected that were only in the lost log');
      this.#rejected += orderIds.length;
      await this.seatLockSync.updateSeats(seatUpdates);
    };
    const sales = await this.seatLock.findUnknownSales(
      suspects.flatMap(({ seats }) => seats.map(({ seatId }) => seatId)),
      this.catalogue,
    );
    const confirmed = new Set(sales.map(({ orderId }) => orderId));
    const lost = suspects.filter(({ orderId }) => !confirmed.has(orderId));
    await sweep.forEach(lost, ({ orderId }) => `the rejection of order ${orderId}`, reject);
  }
}
