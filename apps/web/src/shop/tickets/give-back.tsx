import type { ReservationStatus } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { CancelDialog } from './cancel-dialog.tsx';
import { type Order, remainingSeats } from './order.ts';
import styles from './refunds.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';
import { useIsSlow } from './use-is-slow.ts';

const SLOW_MS = 3000;

interface GiveBackProps {
  readonly order: Order;
  readonly status: ReservationStatus;
  readonly performance: string;
  readonly placeOf: (seatId: string) => string;
  readonly card: string;
  readonly onAccepted: (timing: string) => void;
}

/** The buttons that cancel an order and that return single seats (P14). A used ticket cannot be given back. */
export function GiveBack({ order, status, performance, placeOf, card, onAccepted }: GiveBackProps) {
  const [asking, setAsking] = useState<'all' | 'some' | null>(null);
  const remaining = remainingSeats(status);
  const seats = remaining
    .filter(({ admitted }) => !admitted)
    .map(({ seatId, price }) => ({ seatId, place: placeOf(seatId), amount: price.amount }));
  const isFree = seats.every(({ amount }) => amount === 0);
  const cancellation = order.cancellation.value;
  const isBusy = cancellation !== null;
  const isSlow = useIsSlow(isBusy, SLOW_MS);
  const button = (kind: 'all' | 'some', text: string) => (
    <button type="button" class="button" aria-disabled={isBusy} onClick={() => setAsking(isBusy ? null : kind)}>
      {text}
    </button>
  );
  return (
    <div class={styles['buttons']}>
      {status.status === 'CONFIRMED' && remaining.length > 1 && seats.length > 0 && button('some', texts.returnSome)}
      {seats.length === remaining.length && button('all', isBusy ? texts.cancelling : texts.cancel(isFree))}
      {isBusy && isSlow && (
        <p class="message" role="status">
          {texts.slowCancellation[cancellation]}
        </p>
      )}
      {asking !== null && (
        <CancelDialog
          performance={performance}
          seats={seats}
          isChoice={asking === 'some'}
          currency={status.seats[0]?.price.currency ?? ''}
          card={card}
          onConfirm={(seatIds) => {
            setAsking(null);
            void order.giveBack(seatIds, onAccepted);
          }}
          onClose={() => setAsking(null)}
        />
      )}
    </div>
  );
}
