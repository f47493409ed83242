import { Inject, Injectable } from '@nestjs/common';
import { PaymentRepository, Sweep } from '@seatlog/booking-database';
import { PaymentGateway, type ProviderChange } from '@seatlog/payments';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';

/** A refund fails within about a month, and a dispute ends within about three. */
const MAX_AGE_MS = 180 * 24 * 3_600_000;
/** Consecutive lists overlap, because the clocks differ and a provider lists a change late. */
const OVERLAP_MS = 120_000;
/** A page has 100 items, so the complete lists take one request in 10 s on average. */
const PAUSE_PER_ITEM_MS = 100;
const MAX_CHANGES_PER_STATEMENT = 1000;

/**
 * Finds the refunds and disputes whose webhook was lost, and has their payments looked up (P18). A provider lists them by
 * the time of their creation. Each sweep therefore reads the new ones, and some sweeps read all, to find a changed status.
 */
@Injectable()
export class ProviderChangesService {
  #checkedUntil = 0;
  #nextCompleteSweep = 0;

  constructor(
    @Inject(PaymentRepository)
    private readonly payments: Pick<PaymentRepository, 'recheckChangedPayments' | 'recheckUnknownRefunds'>,
    @Inject(PaymentGateway) private readonly gateway: Pick<PaymentGateway, 'listChanges'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Makes the next sweep read all changes, because a restored database has lost some. */
  startOver(): void {
    this.#nextCompleteSweep = 0;
  }

  async sweep(now: number, signal: AbortSignal): Promise<void> {
    // The list leaves out the refunds of the shop that have succeeded.
    await this.payments.recheckUnknownRefunds();
    // If the clock was ahead, the last sweep has not seen all that it counts as checked (T34).
    const isComplete = now >= this.#nextCompleteSweep || now < this.#checkedUntil;
    if (isComplete) this.#nextCompleteSweep = now;
    const changes: ProviderChange[] = [];
    let items = 0;
    try {
      for await (const change of this.gateway.listChanges(
        isComplete ? now - MAX_AGE_MS : this.#checkedUntil - OVERLAP_MS,
      )) {
        signal.throwIfAborted();
        items += 1;
        if (change !== null) changes.push(change);
      }
    } finally {
      // The refunds count even if the disputes cannot be listed.
      if (!signal.aborted) await this.#recheck(changes);
    }
    this.#checkedUntil = now;
    // Not if `startOver` was called during this sweep.
    if (isComplete && this.#nextCompleteSweep === now) this.#nextCompleteSweep = now + items * PAUSE_PER_ITEM_MS;
  }

  async #recheck(changes: readonly ProviderChange[]): Promise<void> {
    const recheck = async (part: readonly ProviderChange[]): Promise<void> => {
      const payments = await this.payments.recheckChangedPayments(part);
      if (payments > 0) this.logger.info({ payments }, 'payments have changed at the provider');
    };
    const sweep = new Sweep(MAX_CHANGES_PER_STATEMENT);
    await sweep.forEach(changes, ({ reference }) => `the change of payment ${reference}`, recheck);
    sweep.finish();
  }
}
