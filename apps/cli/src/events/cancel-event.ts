/** `seatlog events cancel` (P15). Fulfilment does the work, so the command can be interrupted and repeated. */
import { formatMoney } from '@seatlog/booking';
import {
  type CancellationProgress,
  CancellationRepository,
  isTransientDatabaseError,
  PaymentRepository,
} from '@seatlog/booking-database';
import { errorMessage, retry, systemSleep, terminalText } from '@seatlog/runtime';
import { performanceName } from '@seatlog/seating-plans';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { ask } from '../confirm.ts';
import { OperationError, UsageError } from '../failures.ts';
import { findShop, requireEvent, withDatabase } from '../shop-database.ts';

const POLL_MS = 500;
const STALLED_AFTER_MS = 30_000;
const BAR_CELLS = 30;

interface CancelOptions {
  readonly data?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  readonly wait: boolean;
  readonly json?: true;
}

interface EventsCancelOutput extends CancellationProgress {
  readonly eventId: string;
  readonly currency: string;
  readonly cancelled: boolean;
}

/**
 * Marks the event, and watches fulfilment refund its orders. A refund takes two requests of the rate budget, so a large
 * event takes minutes. Exits with 1 if a refund has failed, and does not wait for disputes.
 */
export function cancelEvent(context: Context, eventId: string, options: CancelOptions): Promise<void> {
  return withDatabase(findShop(context, options.data), async (database) => {
    const cancellations = new CancellationRepository(database);
    const payments = new PaymentRepository(database);
    const event = await requireEvent(database, eventId);
    const { currency } = event;
    const money = (amount: number): string => formatMoney({ amount, currency });
    let progress = await cancellations.readCancellation(eventId);
    let cancelled = (event.cancelledAt ?? null) !== null;
    const name = terminalText(performanceName(event));
    const plan = `Cancelling ${name} stops its sale, invalidates ${counted(progress.seats, 'ticket')}, and returns ${money(progress.amount)} to the buyers of ${counted(progress.orders, 'order')}.`;
    if (options.dryRun !== true) {
      if (!cancelled) {
        context.note(plan);
        if (options.yes !== true) await confirm(context, eventId);
        await cancellations.cancelEvent(eventId);
      }
      cancelled = true;
      if (options.wait) progress = await follow(context, () => cancellations.readCancellation(eventId));
    }
    const { orders, doneOrders, failedOrders, doneAmount, amount } = progress;
    const output: EventsCancelOutput = { eventId, currency, cancelled, ...progress };
    const lines = cancelled
      ? [
          `${name} is cancelled: ${doneOrders} of ${counted(orders, 'order')} refunded, ${money(doneAmount)} of ${money(amount)}`,
        ]
      : [plan, 'Dry run: nothing has changed.'];
    if (progress.boxOfficeAmount > 0)
      lines.push(`The box office must pay back ${money(progress.boxOfficeAmount)} itself.`);
    if (failedOrders > 0) {
      const stuckPayments = await payments.readStuckPayments(eventId, 'all');
      for (const { orderId, reference, reason } of stuckPayments.filter(({ problem }) => problem === 'refund-failed')) {
        lines.push(terminalText(`✗ order ${orderId}, payment ${reference}: ${reason}`));
      }
      lines.push(`${counted(failedOrders, 'refund')} failed. Retry in the console, at /sale?event=${eventId}`);
      context.exitCode = 1;
    }
    await context.write(`${options.json ? JSON.stringify(output) : lines.join('\n')}\n`);
  });
}

async function confirm(context: Context, eventId: string): Promise<void> {
  if (context.terminal.stdin.isTTY !== true)
    throw new UsageError('nothing was cancelled, because this cannot be undone', 'add --yes');
  const answer = await ask(context, `This cannot be undone. To confirm, type ${eventId}: `);
  if (answer !== eventId) throw new OperationError('nothing was cancelled', `type ${eventId} to confirm`);
}

/** Shows a bar on a terminal, and else a line for every tenth of the orders. */
async function follow(context: Context, read: () => Promise<CancellationProgress>): Promise<CancellationProgress> {
  const { stdout, stderr, signal } = context.terminal;
  let shown = { finished: -1, tenths: -1, at: 0 };
  for (;;) {
    const progress = await retry(read, {
      isTransient: isTransientDatabaseError,
      onRetry: (error) => context.note(`Waiting for the database: ${errorMessage(error)}`),
      signal,
      sleep: systemSleep,
      random: () => Math.random(),
    });
    const { orders, doneOrders, failedOrders } = progress;
    const finished = doneOrders + failedOrders;
    const share = orders === 0 ? 1 : finished / orders;
    const bar = '█'.repeat(Math.floor(share * BAR_CELLS)).padEnd(BAR_CELLS, '░');
    const line = `${bar} ${doneOrders} of ${orders}${failedOrders === 0 ? '' : `, ${failedOrders} failed`}`;
    const tenths = Math.floor(share * 10);
    if (stdout.isTTY === true) stderr.write(`\r\u001b[K${line}${share === 1 ? '\n' : ''}`);
    else if (tenths !== shown.tenths) context.note(line);
    if (share === 1) return progress;
    if (finished !== shown.finished) shown = { finished, tenths, at: performance.now() };
    if (performance.now() - shown.at > STALLED_AFTER_MS) {
      shown.at = Infinity;
      context.note(
        '\nNo progress. Refunds can be pending for days; otherwise check fulfilment, outbox-relay and the provider. Ctrl-C does not stop the refunds.',
      );
    }
    await systemSleep(POLL_MS, signal);
  }
}
