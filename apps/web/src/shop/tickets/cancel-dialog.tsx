import { useState } from 'preact/hooks';
import { formatMoney } from '../../page/formats.ts';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './refunds.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

export interface ReturnableSeat {
  readonly seatId: string;
  readonly place: string;
  readonly amount: number;
}

interface CancelDialogProps {
  readonly performance: string;
  readonly seats: readonly ReturnableSeat[];
  /** The buyer chooses among the seats. Otherwise all of them are given back. */
  readonly isChoice: boolean;
  readonly currency: string;
  readonly card: string;
  readonly onConfirm: (seatIds: readonly string[]) => void;
  readonly onClose: () => void;
}

export function CancelDialog({ performance, seats, isChoice, currency, card, onConfirm, onClose }: CancelDialogProps) {
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const chosen = seats.filter(({ seatId }) => !isChoice || ticked.includes(seatId));
  const total = chosen.reduce((sum, seat) => sum + seat.amount, 0);
  const amount = total === 0 ? null : formatMoney({ amount: total, currency });
  const toggle = (seatId: string): void =>
    setTicked(ticked.includes(seatId) ? ticked.filter((other) => other !== seatId) : [...ticked, seatId]);
  return (
    <Dialog title={isChoice ? texts.whichSeats : texts.confirm(seats.length)} onClose={onClose}>
      <p>
        <b>{performance}</b>
      </p>
      {isChoice && (
        <div class={styles['choices']}>
          {seats.map((seat) => (
            <label key={seat.seatId}>
              <input type="checkbox" checked={ticked.includes(seat.seatId)} onChange={() => toggle(seat.seatId)} />
              <span>{seat.place}</span>
              <span>{formatMoney({ amount: seat.amount, currency })}</span>
            </label>
          ))}
        </div>
      )}
      <p aria-live="polite">{chosen.length === 0 ? texts.othersStay : texts.consequence(amount, card)}</p>
      <div class="actions">
        <button
          type="button"
          class="button main"
          disabled={chosen.length === 0}
          onClick={() => onConfirm(chosen.map(({ seatId }) => seatId))}
        >
          {isChoice ? texts.returnChosen(amount) : texts.yes(amount)}
        </button>
        <button type="button" class="button" data-focus onClick={onClose}>
          {texts.no}
        </button>
      </div>
    </Dialog>
  );
}
