/** The visitor's tickets. */
import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { formatStart } from '../../page/formats.ts';
import type { SeatingPlan } from '@seatlog/contracts';
import { useLoaded } from '../../page/use-loaded.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import { GhostBar } from '../ghost-bar.tsx';
import { settings } from '../settings.ts';
import { TopBar } from '../top-bar.tsx';
import { useTitle } from '../../page/use-title.ts';
import { LostLink } from './lost-link.tsx';
import { type OpenPayment, readOpenPayments } from './open-payments.ts';
import { type Listing, refreshTickets } from './ticket-refresh.ts';
import { tickets } from './ticket-store.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

/** An order can complete while the page is open, for example after its tab was closed. */
const REFRESH_MS = 5000;

export function TicketsPage() {
  /** Null until the server has responded. */
  const listing = useSignal<Listing | null>(null);
  const payments = useSignal<readonly OpenPayment[]>([]);
  useEffect(() => {
    const refresh = async (readsOthers: boolean) => {
      [payments.value, listing.value] = await Promise.all([readOpenPayments(), refreshTickets(readsOthers)]);
    };
    void refresh(true);
    const timer = setInterval(() => document.hidden || void refresh(false), REFRESH_MS);
    return () => clearInterval(timer);
  }, [listing, payments]);
  const [latest] = tickets.value;
  useTitle(texts.title);
  return (
    <div class={styles['page']}>
      <TopBar isTickets />
      <main>
        <h1>{texts.title}</h1>
        {listing.value !== null && listing.value !== 'complete' && (
          <p class="message" role="status">
            {texts.incomplete[listing.value]}
          </p>
        )}
        {payments.value.map(({ performance, path }) => (
          <p key={path} class="message" role="status">
            {texts.openPayment(performance)} <a href={path}>{hallTexts.continueChallenge}</a>
          </p>
        ))}
        {latest === undefined ? (
          listing.value === 'complete' &&
          payments.value.length === 0 && (
            <>
              <p>{texts.none}</p>
              <a class="button" href="/">
                {texts.choose}
              </a>
            </>
          )
        ) : (
          <>
            <ul class={styles['tickets']}>
              {tickets.value.map(
                ({
                  token,
                  eventName,
                  startsAt,
                  timeZone,
                  venue,
                  hasNewDate,
                  hasNewVenue,
                  seats,
                  isCancelled,
                  isRejected,
                }) => (
                  <li key={token} data-cancelled={isCancelled}>
                    <a href={`/tickets/${token}`}>
                      <h2>{eventName}</h2>
                      <p>
                        {hasNewDate && !isCancelled && <b>{texts.newDate} </b>}
                        {formatStart(startsAt, timeZone)}
                      </p>
                      {hasNewVenue && venue && !isCancelled && (
                        <p>
                          <b>{texts.newVenue}</b> {venue}
                        </p>
                      )}
                      <p>{isRejected ? texts.rejected : isCancelled ? texts.cancelled : seats}</p>
                    </a>
                  </li>
                ),
              )}
            </ul>
            <small>{texts.stored}</small>
          </>
        )}
        <LostLink />
      </main>
      {latest !== undefined && <EventGhostBar eventId={latest.eventId} />}
    </div>
  );
}

function EventGhostBar({ eventId }: { readonly eventId: string }) {
  const { mapUrl, consoleUrl = null } = settings.value ?? {};
  const plan = useLoaded<SeatingPlan>(consoleUrl === null ? null : `${mapUrl}/halls/${eventId}`);
  return plan.type === 'loaded' ? <GhostBar plan={plan.value} /> : null;
}
