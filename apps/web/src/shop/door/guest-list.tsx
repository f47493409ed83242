import type { DoorOrder, Found, Ticket } from '@seatlog/contracts';
import { useEffect } from 'preact/hooks';
import { formatMinute } from '../../page/formats.ts';
import { isRefusal } from '../../page/http.ts';
import type { Polled } from '../../page/use-polled.ts';
import styles from './door.module.css';
import type { AdmittedTicket } from './undo-dialog.tsx';

interface SharedProps {
  readonly timeZone: string;
  readonly onAdmit: (code: string) => void;
  readonly onUndo: (ticket: AdmittedTicket) => void;
}

/** Repeats a search that has failed. Its field is already empty for the next scan, so the staff would have to type it again. */
export function SearchProgress({ search, found }: { readonly search: string; readonly found: Polled<unknown> }) {
  const { value, failure, refresh } = found;
  useEffect(() => {
    const timer = failure === null || isRefusal(failure) ? undefined : setTimeout(refresh, failure.retryAfterMs);
    return () => clearTimeout(timer);
  }, [failure, refresh]);
  if (failure === null) return value === null && <p role="status">Searching …</p>;
  return (
    <p class="message alarm" role="alert">
      The search for “<bdi>{search}</bdi>” has failed. {failure.problem?.detail ?? 'There is no connection'}.
      {!isRefusal(failure) && ' We keep trying.'}
    </p>
  );
}

/** The orders that a search has found. */
export function GuestList({ found, ...shared }: SharedProps & { readonly found: Found<DoorOrder> }) {
  if (found.orders.length === 0) return <p role="status">No order of this event matches.</p>;
  return (
    <div class={styles['guests']}>
      {found.orders.map(({ number, name, tickets, simulated }) => (
        <section key={number}>
          <h3>
            <bdi translate={false}>{name ?? 'No name'}</bdi>{' '}
            <small>
              order {number}
              {simulated && ', test ticket'}
            </small>
          </h3>
          {tickets.map((ticket) => (
            <p key={ticket.seatId}>
              {ticket.place}
              <Action ticket={ticket} {...shared} />
            </p>
          ))}
        </section>
      ))}
      {found.hasMore && <small>More orders match. Type more of the name.</small>}
    </div>
  );
}

function Action({ ticket, timeZone, onAdmit, onUndo }: SharedProps & { readonly ticket: Ticket }) {
  const { state, code, admittedAt, place } = ticket;
  if (code === null) return <small>{state === 'pending' ? 'Not confirmed yet' : 'Cancelled'}</small>;
  if (ticket.disputed === true) return <small>Payment disputed</small>;
  if (admittedAt !== null) {
    return (
      <small>
        Admitted at {formatMinute(admittedAt, timeZone)}{' '}
        <button
          type="button"
          class="button small"
          aria-label={`Undo the admission of ${place}`}
          onClick={() => onUndo({ code, admittedAt, place })}
        >
          Undo …
        </button>
      </small>
    );
  }
  // The second click of a double click would be refused as a second use.
  return (
    <button
      type="button"
      class="button"
      aria-label={`Admit ${place}`}
      onClick={({ detail }) => detail > 1 || onAdmit(code)}
    >
      Admit
    </button>
  );
}
