/** All events that are not over. If there is only one, its seat map opens directly. */
import type { EventSummary, HallSummary } from '@seatlog/contracts';
import { ErrorBoundary } from 'preact-iso/lazy';
import { useLocation } from 'preact-iso/router';
import { useEffect } from 'preact/hooks';
import styles from './events-page.module.css';
import { formatMoney, formatStart } from '../page/formats.ts';
import { onDemand } from '../page/on-demand.tsx';
import { usePolled } from '../page/use-polled.ts';
import { closedSaleOf } from './listed-sale.ts';
import { SearchedEvents } from './searched-events.tsx';
import { settings } from './settings.ts';
import { shopTexts as texts } from './shop-texts.ts';
import { lengthOf } from './text-length.ts';
import { TopBar } from './top-bar.tsx';
import { useTitle } from '../page/use-title.ts';

/** The buyers of a real shop do not load it. */
const DemoIntro = onDemand(() => import('./demo-intro.tsx'));

const REFRESH_MS = 2000;
/** A sale can start or end, and an event can be cancelled, while the page is open. */
const EVENTS_REFRESH_MS = 10_000;

export function EventsPage() {
  const { route } = useLocation();
  const { value: events, loadedAt, failure } = usePolled<readonly EventSummary[]>('/events', EVENTS_REFRESH_MS);
  const [first, ...others] = events ?? [];
  const isOnlyOne = first !== undefined && others.length === 0;
  // A shop that sells anything real is no demo.
  const isDemo = first !== undefined && [first, ...others].every(({ test }) => test);
  const onSale = events?.find((event) => closedSaleOf(event, loadedAt) === null);
  const { consoleUrl = null } = settings.value ?? {};
  useTitle('');
  useEffect(() => {
    if (isOnlyOne) route(`/hall/${first.eventId}`, true);
  }, [isOnlyOne, first, route]);
  if (isOnlyOne) return null;
  return (
    <>
      <TopBar />
      <main class={styles['events']}>
        {isDemo && consoleUrl !== null && (
          <ErrorBoundary>
            <DemoIntro event={onSale ?? first} consoleUrl={consoleUrl} />
          </ErrorBoundary>
        )}
        <h1>{texts.events}</h1>
        {events === null && failure !== null && <p role="status">{texts.eventsUnavailable}</p>}
        {events !== null && first === undefined && <p>{texts.noEvents}</p>}
        {events !== null && (
          <SearchedEvents events={events} textOf={(event) => `${event.name} ${detailsOf(event)}`}>
            {(shown) => <EventList events={shown} now={loadedAt} />}
          </SearchedEvents>
        )}
      </main>
    </>
  );
}

function EventList({ events, now }: { readonly events: readonly EventSummary[]; readonly now: number }) {
  const availability = useAvailability();
  if (events.length === 0) return null;
  return (
    <ul>
      {events.map((event) => {
        const { eventId, name, priceFrom, currency } = event;
        const closed = closedSaleOf(event, now);
        return (
          <li key={eventId}>
            <a href={`/hall/${eventId}`} data-event>
              <h2 data-length={lengthOf(name)}>{name}</h2>
              <p>{detailsOf(event)}</p>
              <small>{closed === null ? availability.get(eventId) : <b>{closed.note}</b>}</small>
              {priceFrom !== null && closed?.hasPrice !== false && (
                <p class={styles['price']}>
                  {texts.from} <b>{formatMoney({ amount: priceFrom, currency })}</b>
                </p>
              )}
              <span class={`button ${styles['choose']}`}>{closed === null ? texts.chooseSeats : texts.details}</span>
            </a>
          </li>
        );
      })}
    </ul>
  );
}

function detailsOf({
  startsAt,
  timeZone,
  venue,
  organiser,
}: Pick<EventSummary, 'startsAt' | 'timeZone' | 'venue' | 'organiser'>): string {
  return [formatStart(startsAt, timeZone), venue?.name, organiser?.name].filter(Boolean).join(' · ');
}

/** Returns a text about the free seats of each event, or nothing while the numbers cannot be kept up to date. */
function useAvailability(): ReadonlyMap<string, string> {
  const shop = settings.value;
  const { value, failure } = usePolled<readonly HallSummary[]>(shop && `${shop.mapUrl}/halls`, REFRESH_MS);
  return new Map(failure === null ? value?.map(({ eventId, counts }) => [eventId, texts.available(counts)]) : []);
}
