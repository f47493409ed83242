import type { HallLayout } from '@seatlog/seating-plans';
import type { EventSummary, ReservationStatus, SeatingPlan } from '@seatlog/contracts';
import { MiniMap } from '../../seat-map/mini-map.tsx';
import { formatMoney, formatStart } from '../../page/formats.ts';
import { Logo } from '../organiser.tsx';
import { lengthOf } from '../text-length.ts';
import { hasEnded, remainingSeats } from './order.ts';
import { TicketPlaces } from './ticket-places.tsx';
import type { StoredTicket } from './ticket-store.ts';
import styles from './ticket-card.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

interface TicketCardProps {
  readonly event: SeatingPlan | EventSummary;
  /** Without it, only the codes name the seats. */
  readonly layout: HallLayout | null;
  readonly status: ReservationStatus;
  /** Only set in the browser that bought the ticket. */
  readonly stored: StoredTicket | undefined;
  readonly isSimulated: boolean;
  /** Replaces the browser's format of the start. */
  readonly when: string | undefined;
}

/** Looks like a printed ticket, with a stub that shows where the seats are. */
export function TicketCard({ event, layout, status, stored, isSimulated, when }: TicketCardProps) {
  const { name, startsAt, timeZone, venue, organiser, currency } = event;
  const amount = formatMoney({ amount: status.seats.reduce((sum, { price }) => sum + price.amount, 0), currency });
  const isEnded = hasEnded(status);
  // Returned seats are left out while the order has others.
  const shown = isEnded ? status.seats : remainingSeats(status);
  const seats = shown.flatMap(({ seatId }) => layout?.seatOf(seatId) ?? []).sort((a, b) => a - b);
  const card = stored?.card ?? '';
  return (
    <section class={styles['ticket']} aria-label={texts.ticket} data-ended={isEnded}>
      <div>
        <header>
          {isSimulated && <p class={styles['simulated']}>{texts.simulated}</p>}
          {organiser !== undefined && <Logo organiser={organiser} />}
          <h2 data-length={lengthOf(name)}>{name}</h2>
          <p>{when ?? formatStart(startsAt, timeZone)}</p>
          {venue && <p>{[venue.name, venue.address ?? []].flat().join(', ')}</p>}
        </header>
        {layout !== null && <TicketPlaces layout={layout} seats={seats} />}
        <dl class={styles['facts']}>
          <dt>{isEnded ? texts.total : texts.paid}</dt>
          <dd>{isEnded ? amount : texts.paidWith(amount, card, status.issuedAs)}</dd>
          <dt>{texts.order}</dt>
          <dd>
            <code>{status.orderId.slice(0, 8)}</code>
          </dd>
          {organiser !== undefined && (
            <>
              <dt>{texts.organiser}</dt>
              <dd>{organiser.name}</dd>
            </>
          )}
        </dl>
      </div>
      {layout !== null && (
        <div class={styles['stub']}>
          <MiniMap layout={layout} seats={seats} label={texts.place(layout, seats)} />
        </div>
      )}
    </section>
  );
}
