/** The start page while a queue is open. It has the style of the shop's start page. */
import type { WaitingEvent } from '@seatlog/contracts';
import { EVENTS_PER_PAGE, MIN_SEARCHED_EVENTS, searchEvents, searchTexts } from '../../page/event-search.ts';
import { formatMoney, formatStart } from '../../page/formats.ts';
import { closedSaleOf } from '../listed-sale.ts';
import { lengthOf } from '../text-length.ts';
import { element, setTexts, setVisible } from './elements.ts';
import { waitingTexts as texts } from './waiting-texts.ts';

export function showEvents(events: readonly WaitingEvent[]): void {
  document.title = 'Seatlog';
  const isLong = events.length >= MIN_SEARCHED_EVENTS;
  // Most visitors have come for an event with a queue, which must not be on a later page.
  const sorted = isLong ? events.toSorted((a, b) => Number(b.hasQueue) - Number(a.hasQueue)) : events;
  const search = element('search') as HTMLInputElement;
  const show = (count: number): void => {
    const found = searchEvents(sorted, search.value, (event) => `${event.name} ${detailsOf(event)}`);
    element('list').replaceChildren(...found.slice(0, count).map((event) => create('li', {}, linkTo(event))));
    setTexts({ 'search-label': searchTexts.label, found: searchTexts.found(found.length), more: searchTexts.more });
    setVisible({ more: found.length > count });
  };
  search.oninput = () => show(EVENTS_PER_PAGE);
  element('more').onclick = () => {
    const count = element('list').childElementCount;
    show(count + EVENTS_PER_PAGE);
    element('list').querySelectorAll('a')[count]?.focus();
  };
  show(EVENTS_PER_PAGE);
  setVisible({ events: true, finder: isLong, room: false });
}

function detailsOf({ startsAt, timeZone, venue }: WaitingEvent): string {
  return formatStart(startsAt, timeZone) + (venue === null ? '' : ` · ${venue.name}`);
}

function linkTo(event: WaitingEvent): Node {
  const { eventId, name, priceFrom, currency, hasQueue } = event;
  const closed = closedSaleOf(event, Date.now());
  const action = closed === null ? texts.chooseSeats : texts.details;
  const price =
    priceFrom === null || closed?.hasPrice === false
      ? []
      : [texts.from, create('b', {}, formatMoney({ amount: priceFrom, currency }))];
  return create(
    'a',
    { href: `/hall/${eventId}` },
    create('h2', { 'data-length': lengthOf(name) }, name),
    create('p', {}, detailsOf(event)),
    create('small', {}, closed?.note ?? (hasQueue ? texts.hasQueue : '')),
    create('p', { class: 'price' }, ...price),
    create('span', { class: 'button choose' }, hasQueue ? texts.join : action),
  );
}

function create(tag: string, attributes: Readonly<Record<string, string>>, ...children: (Node | string)[]): Node {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}
