/** The start page while a queue is open. It has the style of the shop's start page. */
import type { WaitingEvent } from '@seatlog/contracts';
import { formatMoney, formatStart } from '../../page/formats.ts';
import { lengthOf } from '../text-length.ts';
import { element, setVisible } from './elements.ts';
import { waitingTexts as texts } from './waiting-texts.ts';

export function showEvents(events: readonly WaitingEvent[]): void {
  document.title = 'Seatlog';
  element('list').replaceChildren(...events.map((event) => create('li', {}, linkTo(event))));
  setVisible({ events: true, room: false });
}

function linkTo({ eventId, name, venue, startsAt, timeZone, priceFrom, currency, hasQueue }: WaitingEvent): Node {
  const price = priceFrom === null ? [] : [texts.from, create('b', {}, formatMoney({ amount: priceFrom, currency }))];
  return create(
    'a',
    { href: `/hall/${eventId}` },
    create('h2', { 'data-length': lengthOf(name) }, name),
    create('p', {}, formatStart(startsAt, timeZone), venue === null ? '' : ` · ${venue.name}`),
    create('small', {}, hasQueue ? texts.hasQueue : ''),
    create('p', { class: 'price' }, ...price),
    create('span', { class: 'button choose' }, hasQueue ? texts.join : texts.chooseSeats),
  );
}

function create(tag: string, attributes: Readonly<Record<string, string>>, ...children: (Node | string)[]): Node {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}
