import type { OrderTickets, Ticket } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import { QrCode } from '../../page/qr-code.tsx';
import { Logo } from '../organiser.tsx';
import { lengthOf } from '../text-length.ts';
import styles from './ticket-codes.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';
import type { TicketEvent } from './use-ticket-event.ts';

interface TicketCodesProps {
  readonly order: OrderTickets | null;
  readonly isUnavailable: boolean;
  /** Without it, the page has no card that names the event, so each code does. */
  readonly event: TicketEvent['event'];
  readonly layout: HallLayout | null;
  readonly orderId: string;
}

/** The QR code of each seat. In print, each is a complete ticket, and the rest of the page is hidden. */
export function TicketCodes({ order, isUnavailable, event, layout, orderId }: TicketCodesProps) {
  const organiser = event?.organiser;
  if (order === null)
    return (
      isUnavailable && (
        <p class="message" role="status">
          The codes can't be loaded yet. We keep trying.
        </p>
      )
    );
  return (
    <section class={styles['codes']} aria-label="Codes for the door">
      <ul>
        {order.tickets.map((ticket) => (
          <li key={ticket.seatId} data-state={ticket.state}>
            <Code ticket={ticket} />
            <div>
              <div class={event === null ? undefined : styles['printed']}>
                {organiser !== undefined && <Logo organiser={organiser} />}
                <h2 data-length={lengthOf(order.eventName)}>{order.eventName}</h2>
                <p>{order.when}</p>
                <p>{order.where}</p>
              </div>
              <b>{ticket.place}</b>
              {layout !== null &&
                texts.flags(layout, ticket.seatId).map((flag) => (
                  <p key={flag} class={styles['mark']}>
                    {flag}
                  </p>
                ))}
              <p>
                <bdi translate={false}>{order.name}</bdi>
              </p>
              {order.details?.map((line) => (
                <p key={line}>{line}</p>
              ))}
              {order.simulated && <p class={styles['mark']}>{texts.simulated}</p>}
              {ticket.state === 'admitted' && <p class={styles['admitted']}>Admitted</p>}
              {ticket.disputed === true && <p>Not valid while the payment is disputed with your bank.</p>}
              <p class={styles['printed']}>
                Order {orderId.slice(0, 8)}.{opensDoor(ticket) && ' This code admits one person, once.'}
              </p>
              {organiser !== undefined && (
                <p class={styles['printed']}>
                  {texts.organiser}: {organiser.name}
                </p>
              )}
            </div>
          </li>
        ))}
      </ul>
      {order.tickets.some(({ code }) => code !== null) && (
        <footer>
          <button type="button" class="button" onClick={() => print()}>
            Print
          </button>
          {order.tickets.some(opensDoor) && (
            <small>Show the code at the door. Each code admits one person, once.</small>
          )}
        </footer>
      )}
    </section>
  );
}

const opensDoor = ({ state, disputed }: Ticket): boolean => state === 'valid' && disputed !== true;

function Code({ ticket: { code, place } }: { readonly ticket: Ticket }) {
  return code === null ? (
    <p class={styles['void']}>No longer valid</p>
  ) : (
    <QrCode text={code} label={`QR code for ${place}`} />
  );
}
