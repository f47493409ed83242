/** Cancelling an event: the dry run, the confirmation and the progress (P15). */
import type { EventCancellation, Sale } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useState } from 'preact/hooks';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf, formatMoney, formatNumber } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './money.module.css';

const DRY_RUN_INTERVAL_MS = 2000;

interface CancelEventDialogProps {
  readonly event: Sale['event'];
  readonly onClose: () => void;
}

export function CancelEventDialog({ event, onClose }: CancelEventDialogProps) {
  const { eventId, currency } = event;
  const url = `/api/sale/${eventId}/cancellation`;
  const dryRun = usePolled<EventCancellation>(url, DRY_RUN_INTERVAL_MS);
  const { post, failure } = useAction();
  const [typed, setTyped] = useState('');
  const isConfirmed = typed.trim().toLowerCase() === eventId.toLowerCase();
  const cancel = async (submit: Event): Promise<void> => {
    submit.preventDefault();
    if (isConfirmed && (await post(url)) !== null) onClose();
  };
  const keep = (
    <button type="button" class="button" data-focus onClick={onClose}>
      Keep the event
    </button>
  );
  return (
    <Dialog title={`Cancel ${performanceWithZone(event)}?`} onClose={onClose}>
      <FailureMessage failure={failure ?? dryRun.failure} />
      <form class={styles['confirm']} onSubmit={(submit) => void cancel(submit)}>
        {dryRun.value !== null && (
          <>
            <p>
              This stops the sale, invalidates {countOf(dryRun.value.seats, 'ticket')}, and returns{' '}
              <b>{formatMoney({ amount: dryRun.value.amount, currency })}</b> to the buyers of{' '}
              {countOf(dryRun.value.orders, 'order')}. It cannot be undone.
            </p>
            <BoxOfficeDebt cancellation={dryRun.value} currency={currency} />
            <label>
              <span>
                To confirm, type <code>{eventId}</code>
              </span>
              <input
                class="field"
                autoComplete="off"
                autoCapitalize="off"
                spellcheck={false}
                value={typed}
                onInput={({ currentTarget }) => setTyped(currentTarget.value)}
              />
            </label>
          </>
        )}
        <div class="actions">
          <button type="submit" class="button main" disabled={!isConfirmed}>
            Cancel and refund
          </button>
          {keep}
        </div>
      </form>
    </Dialog>
  );
}

interface CancellationProgressProps {
  readonly cancellation: EventCancellation;
  readonly currency: string;
}

export function CancellationProgress({ cancellation, currency }: CancellationProgressProps) {
  const { orders, doneOrders, failedOrders, amount, doneAmount } = cancellation;
  const format = (value: number): string => formatMoney({ amount: value, currency });
  return (
    <section class={`ruled ${styles['progress']}`} aria-label="Refunds of the cancelled event">
      <header>
        <h2>
          {formatNumber(doneOrders)} of {countOf(orders, 'order')} refunded
          {failedOrders > 0 && <span class="bad">, {formatNumber(failedOrders)} failed</span>}
        </h2>
        <span class="quiet">
          {format(doneAmount)} of {format(amount)}
        </span>
      </header>
      <progress aria-label="Refunded orders" value={orders === 0 ? 1 : doneOrders} max={Math.max(1, orders)} />
      <BoxOfficeDebt cancellation={cancellation} currency={currency} />
    </section>
  );
}

function BoxOfficeDebt({ cancellation: { boxOfficeAmount: amount }, currency }: CancellationProgressProps) {
  return amount > 0 ? <p>The box office must pay back {formatMoney({ amount, currency })} itself.</p> : null;
}
