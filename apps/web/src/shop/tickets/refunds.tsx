import type { ReservationStatus } from '@seatlog/contracts';
import { formatMoney } from '../../page/formats.ts';
import { hasEnded } from './order.ts';
import styles from './refunds.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

interface RefundsProps {
  readonly status: ReservationStatus;
  readonly placeOf: (seatId: string) => string;
  readonly card: string;
}

/** The money of the seats that have ended. It says "refunded" only after the provider has confirmed that (P6). */
export function Refunds({ status, placeOf, card }: RefundsProps) {
  const paid = status.seats.filter((seat) => hasEnded(seat) && seat.price.amount > 0);
  const stateOf = ({ refund }: (typeof paid)[number]) =>
    status.issuedAs === undefined ? (refund ?? 'on-its-way') : 'box-office';
  const free = hasEnded(status) ? [] : status.seats.filter((seat) => hasEnded(seat) && seat.price.amount === 0);
  const states = [...new Set(paid.map(stateOf))];
  return (
    <div class={styles['refunds']} role="status" tabIndex={-1} data-result>
      {free.length > 0 && (
        <div>
          <b>{texts.returned}</b>
          <p>{free.map(({ seatId }) => placeOf(seatId)).join('; ')}</p>
        </div>
      )}
      {states.map((state) => {
        const seats = paid.filter((seat) => stateOf(seat) === state);
        const amount = seats.reduce((sum, { price }) => sum + price.amount, 0);
        const { title, note } = texts.refund[state];
        return (
          <div key={state} data-state={state}>
            <b>
              {title}: {formatMoney({ amount, currency: seats[0]?.price.currency ?? '' })}
            </b>
            {seats.length < status.seats.length && <p>{seats.map(({ seatId }) => placeOf(seatId)).join('; ')}</p>}
            <p class="quiet">{note(card)}</p>
          </div>
        );
      })}
    </div>
  );
}
