// The waiting page, which the API sends instead of the shop while there is a queue. A whole crowd loads it, so it is one
// small document without Preact. It shows the events or the visitor's place, and opens the shop when it is their turn.
import '../../theme/layers.css';
import './waiting-page.css';
import type { WaitingDocument } from '@seatlog/contracts';
import { readDocumentData } from '../../page/document-data.ts';
import { browserStorage } from '../../page/storage.ts';
import { element } from './elements.ts';
import { showEvents } from './event-list.ts';
import { offerHallPicture } from './hall-picture.ts';
import { openShop } from './hand-over.ts';
import { showCountdown, showPlace } from './place-view.ts';
import { PlaceWatcher } from './place-watcher.ts';
import { mayShop } from '@seatlog/contracts/queue-progress';

const HALL = /^\/hall\/([^/]+)(\/queue)?\/?$/;
const COUNTDOWN_MS = 250;

const { events = [], takesPlace = true } = (readDocumentData() as WaitingDocument | null) ?? {};
const hasAllEvents = location.pathname === '/';
/** Aborts when the visitor moves between the events and a queue. */
let left = new AbortController();

function route(): void {
  left.abort();
  left = new AbortController();
  const [, eventId] = HALL.exec(location.pathname) ?? [];
  if (eventId !== undefined) enterRoom(eventId, left.signal);
  else if (hasAllEvents && location.pathname === '/') showEvents(events);
  // The back button has led to a page of the shop.
  else location.reload();
}

function enterRoom(eventId: string, signal: AbortSignal): void {
  const event = events.find((each) => each.eventId === eventId);
  const watcher = new PlaceWatcher(eventId, signal, async () => {
    const { place, failure } = watcher;
    showPlace(watcher, event);
    if (failure === null && place !== null && mayShop(place)) await openShop(eventId, place, signal);
  });
  const countdown = setInterval(() => showCountdown(watcher), COUNTDOWN_MS);
  signal.addEventListener('abort', () => clearInterval(countdown));
  const join = (): void => {
    watcher.join();
    showPlace(watcher, event);
  };
  const onClick = ({ target }: Event): void => {
    if ((target as Element).closest('#join') === null) return;
    join();
    element('heading').focus();
  };
  addEventListener('click', onClick, { signal });
  offerHallPicture(eventId, signal);
  if (takesPlace) join();
  else showPlace(watcher, event);
}

/** An event with a queue needs no other document. */
function followLink(click: MouseEvent): void {
  const path = (click.target as Element).closest('a')?.pathname;
  const opensElsewhere = click.ctrlKey || click.metaKey || click.shiftKey || click.altKey;
  if (opensElsewhere || !events.some(({ eventId, hasQueue }) => hasQueue && path === `/hall/${eventId}`)) return;
  click.preventDefault();
  history.pushState(null, '', path);
  route();
  scrollTo(0, 0);
  element('heading').focus();
}

function start(): void {
  const [only] = hasAllEvents && events.length === 1 ? events : [];
  if (only?.hasQueue === true) history.replaceState(null, '', `/hall/${only.eventId}`);
  route();
  element('fallback').remove();
}

document.documentElement.dataset['theme'] = browserStorage.getItem('seatlog.theme') ?? 'system';
element('list').addEventListener('click', followLink);
addEventListener('popstate', route);
// A browser prerenders pages that its user may never open.
if (Reflect.get(document, 'prerendering') === true) document.addEventListener('prerenderingchange', start);
else start();
