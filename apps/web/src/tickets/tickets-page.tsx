/** Tickets that were bought in this browser. */
import { formatStart } from '../page/formats.ts';
import { GhostBar } from '../shop/ghost-bar.tsx';
import { TopBar } from '../shop/top-bar.tsx';
import { useTitle } from '../page/use-title.ts';
import { tickets } from './ticket-store.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

export function TicketsPage() {
  const [latest] = tickets.value;
  useTitle(texts.title);
  return (
    <div class={styles['page']}>
      <TopBar isTickets />
      <main>
        <h1>{texts.title}</h1>
        {latest === undefined ? (
          <>
            <p>{texts.none}</p>
            <a class="button" href="/">
              {texts.choose}
            </a>
          </>
        ) : (
          <>
            <ul class={styles['tickets']}>
              {tickets.value.map(({ token, eventName, startsAt, seats, isCancelled, isRejected }) => (
                <li key={token} data-cancelled={isCancelled}>
                  <a href={`/tickets/${token}`}>
                    <h2>{eventName}</h2>
                    <p>{formatStart(startsAt)}</p>
                    <p>{isRejected ? texts.rejected : isCancelled ? texts.cancelled : seats}</p>
                  </a>
                </li>
              ))}
            </ul>
            <small>{texts.stored}</small>
          </>
        )}
      </main>
      {latest !== undefined && <GhostBar eventId={latest.eventId} />}
    </div>
  );
}
