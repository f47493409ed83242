/**
 * Rejects and refunds orders whose missing records were never published (T13). The age of an order does not show that,
 * because the records may wait in the log. So the steps are:
 *
 * 1. Find the orders that have been pending for longer than the timeout.
 * 2. Read the end offsets of all partitions. Every record that was published in time is before them.
 * 3. Wait until the group has committed these offsets.
 * 4. Reject those of the orders that are still pending.
 *
 * Every worker does this on its own and stores nothing, so a restart only repeats the steps.
 */
import { Inject, Injectable } from '@nestjs/common';
import { DatabaseBatches, isOutage, OrderRepository } from '@seatlog/booking-database';
import type { Offsets } from '@seatlog/recovery';
import { FailingItems, type Logger, type RoundResult } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

const MAX_ORDERS_PER_SWEEP = 500;
/** If the brokers have not been reached for this long, buyers may have been unable to publish as well. */
const OUTAGE_MS = 10_000;
/** After an outage, buyers get this long to complete their orders with a retry, but no longer than the timeout. */
export const RETRY_GRACE_MS = 30_000;

interface Sweep {
  readonly orderIds: readonly string[];
  readonly endOffsets: Offsets;
  readonly startedAt: number;
}

@Injectable()
export class IncompleteOrdersService {
  readonly failing = new FailingItems({
    name: 'orders to reject',
    isOutage,
    onError: (error, orderId) => this.logger.error({ error, orderId }, 'cannot reject order, retrying later'),
  });
  readonly #batches = new DatabaseBatches(MAX_ORDERS_PER_SWEEP);
  #sweep: Sweep | null = null;
  #reachedAt = -Infinity;
  #reachableSince = Infinity;

  constructor(
    private readonly orders: OrderRepository,
    private readonly group: GroupOffsetsService,
    private readonly seatLockSync: SeatLockSyncService,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'ORDER_COMPLETION_TIMEOUT_MS' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Executes the steps that are possible now. Call it about once per second, with the current time. */
  async advance(now: number, signal?: AbortSignal): Promise<RoundResult> {
    const { ORDER_COMPLETION_TIMEOUT_MS: olderThanMs } = this.configuration;
    const orderIds = await this.orders.findPendingOrders({
      olderThanMs,
      limit: MAX_ORDERS_PER_SWEEP + this.failing.size,
    });
    const endOffsets = await this.group.endOffsets(signal);
    if (Math.abs(now - this.#reachedAt) > OUTAGE_MS) this.#reachableSince = now;
    this.#reachedAt = now;
    if (orderIds.length === 0 || now - this.#reachableSince < Math.min(RETRY_GRACE_MS, olderThanMs)) {
      this.#sweep = null;
      return orderIds.length === 0 ? 'idle' : undefined;
    }
    // A sweep keeps its offsets, because a busy group may never reach the latest ones.
    this.#sweep ??= { orderIds, endOffsets, startedAt: now };
    if (!(await this.group.hasReached(this.#sweep.endOffsets, signal))) return;
    const { orderIds: overdue, startedAt } = this.#sweep;
    await this.#batches.forEach(overdue, (batch) =>
      this.failing.run(batch, (part) => this.#reject(part, startedAt, now)),
    );
    this.#sweep = null;
  }

  async #reject(candidates: readonly string[], readUntil: number, now: number): Promise<void> {
    const options = { readUntil, now, keyType: this.configuration.PARTITION_KEY };
    const { orderIds, seatUpdates } = await this.orders.rejectIncompleteOrders(candidates, options);
    if (orderIds.length === 0) return;
    this.logger.warn({ orderIds }, 'incomplete orders rejected');
    await this.seatLockSync.updateSeats(seatUpdates);
  }
}
