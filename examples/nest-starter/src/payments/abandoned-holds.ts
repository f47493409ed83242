import { Injectable, Logger } from '@nestjs/common';
import { config } from '../sale/config.js';
import { Database } from '../sale/database.js';
import { Loop } from '../sale/loop.js';
import { PaymentProvider } from '../sale/payment-provider.js';
import { WorkerLag } from '../sale/worker-lag.js';

/** After this time, the bank releases a hold by itself. */
const HOLD_LIFETIME_MS = 7 * 86_400_000;

/**
 * Releases the holds that belong to no order. They remain if a request fails between the authorization and the log, and
 * its buyer does not retry. Only Stripe knows these holds, so this is a reconciliation of its list with the database.
 */
@Injectable()
export class AbandonedHolds extends Loop {
  private checkedUntil = Date.now() - HOLD_LIFETIME_MS;

  constructor(
    private readonly provider: PaymentProvider,
    private readonly workerLag: WorkerLag,
    private readonly database: Database,
  ) {
    super();
  }

  protected async runOnce(signal: AbortSignal): Promise<number> {
    const until = Date.now() - config.RETRY_WINDOW_MS;
    // An order that still waits in the log is not abandoned.
    await this.workerLag.catchUp(signal);
    for await (const { id, orderId } of this.provider.holds(this.checkedUntil, until)) {
      signal.throwIfAborted();
      const order = this.database.selectFrom('orders').select('id').where('id', '=', orderId).where('payment', '=', id);
      if (await order.executeTakeFirst()) continue;
      // If a late retry still places the order, its capture fails, and the order is cancelled.
      if (await this.provider.release(id)) Logger.log(`Released ${id}, which has no order`, 'AbandonedHolds');
    }
    this.checkedUntil = until;
    return config.RETRY_WINDOW_MS / 10;
  }
}
