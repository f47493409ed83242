import type { Performance } from '@seatlog/seating-plans';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { EVENTS_PER_PAGE, MIN_SEARCHED_EVENTS, searchEvents, searchTexts as texts } from '../page/event-search.ts';

interface Props<Event> {
  readonly events: readonly Event[];
  readonly textOf: (event: Event) => string;
  /** Renders the events that match. The link or button of each has the attribute `data-event`. */
  readonly children: (shown: readonly Event[]) => ComponentChildren;
}

/** Gives a long list of events a search field, and shows it page by page. */
export function SearchedEvents<Event extends Performance>({ events, textOf, children }: Props<Event>) {
  // The history keeps the search for a visitor who comes back from an event.
  const [search, setSearch] = useState<string>(history.state?.search ?? '');
  const [count, setCount] = useState<number>(history.state?.count ?? EVENTS_PER_PAGE);
  const show = (text: string, shown: number): void => {
    setSearch(text);
    setCount(shown);
    history.replaceState({ search: text, count: shown }, '');
  };
  // The button moves below the added events or disappears, so the first of them takes its focus.
  const firstAdded = useRef(-1);
  useLayoutEffect(() => {
    document.querySelectorAll<HTMLElement>('[data-event]')[firstAdded.current]?.focus();
    firstAdded.current = -1;
  }, [count]);
  const showMore = (): void => {
    firstAdded.current = count;
    show(search, count + EVENTS_PER_PAGE);
  };
  if (events.length < MIN_SEARCHED_EVENTS) return <>{children(events)}</>;
  const found = searchEvents(events, search, textOf);
  return (
    <>
      <search>
        <label>
          {texts.label}
          <input
            class="field"
            type="search"
            value={search}
            onInput={({ currentTarget }) => show(currentTarget.value, EVENTS_PER_PAGE)}
          />
        </label>
        <small role="status">{texts.found(found.length)}</small>
      </search>
      {children(found.slice(0, count))}
      {found.length > count && (
        <button type="button" class="button" onClick={showMore}>
          {texts.more}
        </button>
      )}
    </>
  );
}
