import type { EventChoice } from '@seatlog/contracts';
import { useRef, useState } from 'preact/hooks';
import { EVENTS_PER_PAGE, MIN_SEARCHED_EVENTS, searchEvents, searchTexts as texts } from '../page/event-search.ts';
import { formatStart } from '../page/formats.ts';
import styles from './event-finder.module.css';

interface Props {
  readonly events: readonly EventChoice[];
  readonly onChoose: (eventId: string) => void;
}

/** A search field that lists the matching events below it. It stands beside a `select` that has too many to read. */
export function EventFinder({ events, onChoose }: Props) {
  const [search, setSearch] = useState('');
  const input = useRef<HTMLInputElement>(null);
  if (events.length < MIN_SEARCHED_EVENTS) return null;
  // Only the whole id matches, because its numbers could be taken for days.
  const withId = events.filter(({ eventId }) => eventId === search.trim());
  const found = search === '' ? [] : [...new Set([...withId, ...searchEvents(events, search, labelOf)])];
  const choose = (eventId: string): void => {
    setSearch('');
    input.current?.focus();
    onChoose(eventId);
  };
  return (
    <search class={styles['finder']}>
      <input
        ref={input}
        class="field small"
        type="search"
        aria-label={texts.label}
        placeholder={texts.label}
        value={search}
        onInput={({ currentTarget }) => setSearch(currentTarget.value)}
      />
      <div hidden={search === ''}>
        <small role="status">
          {texts.found(found.length)}
          {found.length > EVENTS_PER_PAGE && `. These are the first ${EVENTS_PER_PAGE}.`}
        </small>
        {found.slice(0, EVENTS_PER_PAGE).map((event) => (
          <button key={event.eventId} type="button" onClick={() => choose(event.eventId)}>
            {labelOf(event)}
          </button>
        ))}
      </div>
    </search>
  );
}

/** The options of a `select`. Performances that share a name also have their dates. */
export function EventOptions({ events }: Pick<Props, 'events'>) {
  const byName = Map.groupBy(events, ({ name }) => name);
  const toOption = (event: EventChoice) => (
    <option key={event.eventId} value={event.eventId}>
      {byName.get(event.name)?.length === 1 ? event.name : labelOf(event)}
    </option>
  );
  const { current = [], over } = Object.groupBy(events, ({ isOver }) => (isOver ? 'over' : 'current'));
  return (
    <>
      {current.map(toOption)}
      {over !== undefined && <optgroup label="Over">{over.map(toOption)}</optgroup>}
    </>
  );
}

/** The date comes first, because a narrow `select` cuts off the end, and only the date tells performances apart. */
function labelOf({ name, startsAt, timeZone }: EventChoice): string {
  return startsAt === undefined ? name : `${formatStart(startsAt, timeZone)}, ${name}`;
}
