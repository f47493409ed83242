/**
 * Cancels authorizations that belong to no order (P4). The age of an authorization does not show that, because its order
 * may wait in the log. So the steps are:
 *
 * 1. List this shop's open authorizations that are older than a checkout can take, and keep those without an order.
 * 2. Read the end offsets of `reservation-events`, and wait until the workers have committed them.
 * 3. Hand those that still have no order to the settlement, which cancels them.
 */
import { Inject, Injectable } from '@nestjs/common';
import { type DuePayment, type Orphan, PaymentRepository, Sweep } from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { PaymentGateway } from '@seatlog/payments';
import { GroupOffsets, RestoreWatch } from '@seatlog/recovery';
import { systemSleep } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { z } from 'zod';
import type { Configuration } from '../configuration.ts';
import { PaymentMetrics } from './payment-metrics.ts';

/** An older authorization has expired. */
const MAX_AUTHORIZATION_AGE_MS = 8 * 24 * 3_600_000;
/** Ten minutes for 3-D Secure (P7), and time to complete the order. */
const MIN_CHALLENGE_AGE_MS = 15 * 60_000;
/** Consecutive lists overlap, because the clocks differ and a provider lists a payment late. */
const OVERLAP_MS = 120_000;
const WORKER_POLL_MS = 500;
const MAX_ORPHANS_PER_STATEMENT = 1000;
const orderIdSchema = z.uuid();

const nameOf = ({ reference }: DuePayment): string => `the authorization ${reference}`;

@Injectable()
export class OrphansService {
  readonly #workers: GroupOffsets;
  /** All earlier authorizations have been dealt with. */
  #checkedUntil = 0;

  constructor(
    @Inject(PaymentRepository)
    private readonly payments: Pick<PaymentRepository, 'findOrphans' | 'readShopIds' | 'wakePayments'>,
    @Inject(RestoreWatch) private readonly watch: Pick<RestoreWatch, 'isCurrent'>,
    @Inject(PaymentGateway) private readonly gateway: Pick<PaymentGateway, 'list'>,
    @Inject(PaymentMetrics) private readonly metrics: Pick<PaymentMetrics, 'orphans'>,
    @InjectKafkaClient() kafka: KafkaClient,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'PAYMENT_ORPHAN_AGE_MS' | 'WORKER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#workers = new GroupOffsets(kafka, configuration.WORKER_GROUP);
  }

  async sweep(now: number, signal: AbortSignal): Promise<void> {
    // The clock was ahead, so the last sweep has not seen all that it counts as checked (T34).
    if (this.#checkedUntil > now - this.configuration.PAYMENT_ORPHAN_AGE_MS) this.#checkedUntil = 0;
    const from = Math.max(this.#checkedUntil - OVERLAP_MS, now - MAX_AUTHORIZATION_AGE_MS);
    const to = now - this.configuration.PAYMENT_ORPHAN_AGE_MS;
    const open: DuePayment[] = [];
    const shopIds = await this.payments.readShopIds();
    let checkedUntil = to;
    for await (const payment of this.gateway.list({ from, to, onlyOpen: true })) {
      signal.throwIfAborted();
      const { orderId, eventId, shopId, reference, amount, currency, status, createdAt } = payment;
      if (orderId === null || eventId === null || !orderIdSchema.safeParse(orderId).success) continue;
      if (shopId !== undefined && !shopIds.includes(shopId)) {
        // A rebuilt database may not know its shop yet, so the next sweep looks at this payment again.
        if (shopIds.length === 0) checkedUntil = Math.min(checkedUntil, createdAt);
      } else if (status === 'authorized' || createdAt < now - MIN_CHALLENGE_AGE_MS) {
        open.push({ orderId, eventId, reference, amount, currency });
      } else checkedUntil = Math.min(checkedUntil, createdAt);
    }
    const sweep = new Sweep(MAX_ORPHANS_PER_STATEMENT);
    const suspects = await this.#findOrphans(open, sweep);
    if (suspects.length > 0) await this.#waitForWorkers(signal);
    const found = await this.#findOrphans(suspects, sweep);
    if (!(await this.watch.isCurrent(signal))) throw new Error('The database is behind the log');
    const orphans = found.filter(({ isParked }) => !isParked);
    await sweep.forEach(orphans, nameOf, (part) => this.#cancel(part));
    sweep.finish();
    if (orphans.length === found.length) this.#checkedUntil = checkedUntil;
  }

  async #findOrphans(candidates: readonly DuePayment[], sweep: Sweep): Promise<Orphan[]> {
    const found: Orphan[] = [];
    await sweep.forEach(candidates, nameOf, async (part) => found.push(...(await this.payments.findOrphans(part))));
    return found;
  }

  async #cancel(orphans: readonly Orphan[]): Promise<void> {
    await this.payments.wakePayments(orphans);
    this.metrics.orphans.inc(orphans.length);
    this.logger.warn({ orphans: orphans.length }, 'cancelling authorizations without an order');
  }

  async #waitForWorkers(signal: AbortSignal): Promise<void> {
    const ends = await this.#workers.endOffsets(signal);
    // No deadline, because workers that are always behind by more than it would keep every orphan open.
    while (!(await this.#workers.hasReached(ends, signal))) await systemSleep(WORKER_POLL_MS, signal);
  }
}
