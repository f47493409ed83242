/** All events that are on sale. If there is only one, its seat map opens directly. */
import type { EventSummary, HallSummary } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect } from 'preact/hooks';
import { DemoIntro } from './demo-intro.tsx';
import styles from './events-page.module.css';
import { formatMoney, formatStart } from '../page/formats.ts';
import { usePolled } from '../page/use-polled.ts';
import { SearchedEvents } from './searched-events.tsx';
import { settings } from './settings.ts';
import { shopTexts as texts } from './shop-texts.ts';
import { lengthOf } from './text-length.ts';
import { TopBar } from './top-bar.tsx';
import { useLoaded } from '../page/use-loaded.ts';
import { useTitle } from '../page/use-title.ts';

const REFRESH_MS = 2000;

export function EventsPage() {
  const { route } = useLocation();
  const events = useLoaded<readonly EventSummary[]>('/events');
  const [first, ...others] = events.type === 'loaded' ? events.value : [];
  const isOnlyOne = first !== undefined && others.length === 0;
  // A shop that sells anything real is no demo.
  const isDemo = first !== undefined && [first, ...others].every(({ test }) => test);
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
        {isDemo && consoleUrl !== null && <DemoIntro event={first} consoleUrl={consoleUrl} />}
        <h1>{texts.events}</h1>
        {events.type === 'loading' && events.hasFailed && <p role="status">{texts.eventsUnavailable}</p>}
        {events.type === 'loaded' && first === undefined && <p>{texts.noEvents}</p>}
        {events.type === 'loaded' && (
          <SearchedEvents events={events.value} textOf={(event) => `${event.name} ${detailsOf(event)}`}>
            {(shown) => <EventList events={shown} />}
          </SearchedEvents>
        )}
      </main>
    </>
  );
}

function EventList({ events }: { readonly events: readonly EventSummary[] }) {
  const availability = useAvailability();
  if (events.length === 0) return null;
  return (
    <ul>
      {events.map(({ eventId, name, priceFrom, currency, ...event }) => (
        <li key={eventId}>
          <a href={`/hall/${eventId}`} data-event>
            <h2 data-length={lengthOf(name)}>{name}</h2>
            <p>{detailsOf(event)}</p>
            <small>{availability.get(eventId)}</small>
            {priceFrom !== null && (
              <p class={styles['price']}>
                {texts.from} <b>{formatMoney({ amount: priceFrom, currency })}</b>
              </p>
            )}
            <span class={`button ${styles['choose']}`}>{texts.chooseSeats}</span>
          </a>
        </li>
      ))}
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
