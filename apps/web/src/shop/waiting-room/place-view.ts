/** Shows the visitor's place in the queue. */
import type { Place, WaitingEvent } from '@seatlog/contracts';
import { performanceName } from '@seatlog/seating-plans';
import { formatNumber, formatStart } from '../../page/formats.ts';
import { secondsUntil } from '../basket/countdown.ts';
import { element, setTexts, setVisible } from './elements.ts';
import type { PlaceWatcher } from './place-watcher.ts';
import { peopleAhead } from '@seatlog/contracts/queue-progress';
import type { Prospect } from './prospect.ts';
import { waitingTexts as texts } from './waiting-texts.ts';

type View = keyof typeof texts.views;

export function showPlace(watcher: PlaceWatcher, event: WaitingEvent | undefined): void {
  const { place, prospect } = watcher;
  const view = viewOf(watcher);
  const doubt = view === 'waiting' ? texts.doubts[prospect.type] : undefined;
  const { title, lead, action = '' }: { title: string; lead: string; action?: string } = doubt ?? texts.views[view];
  const isDraw = view === 'in-draw' || view === 'after-draw';
  const isWaiting = isDraw || view === 'waiting';
  const notice = noticeOf(view, watcher);
  const start = event === undefined ? '' : formatStart(event.startsAt, event.timeZone);
  setTexts({ name: event?.name ?? '', start, heading: title, lead, notice, join: action });
  setVisible({
    events: false,
    room: true,
    card: isWaiting,
    progress: !isDraw,
    position: !isDraw,
    wait: doubt === undefined,
    'wait-label': doubt === undefined,
    'turn-advice': doubt === undefined,
    draw: isDraw,
    notice: notice !== '',
    advice: isWaiting,
    hall: isWaiting,
    actions: !isWaiting && view !== 'joining' && view !== 'admitted',
    join: action !== '',
    'to-tickets': view === 'used',
    'to-events': view !== 'used',
  });
  // Crawlers keep the title that the server has given the page.
  if (view !== 'invited') {
    const state = place !== null && view === 'waiting' ? texts.tabTitle(peopleAhead(place)) : title;
    document.title = `${state} · ${event === undefined ? 'Seatlog' : performanceName(event)}`;
  }
  if (place !== null) setTexts({ updated: texts.updated(place.queue.now) });
  if (place !== null && view === 'waiting') showPosition(place, prospect);
  showCountdown(watcher);
}

/** Does nothing after the draw. */
export function showCountdown({ place, clock }: PlaceWatcher): void {
  if (place === null || place.number !== null) return;
  const seconds = secondsUntil(place.queue.saleStartsAt ?? 0, clock.now());
  setTexts({
    caption: seconds === 0 ? texts.drawing : texts.startsIn,
    figure: texts.countdown(seconds),
    people: formatNumber(place.queue.places),
  });
}

function showPosition(place: Place, prospect: Prospect): void {
  const { admitted, seatsLeft, now } = place.queue;
  const number = place.number ?? 0;
  Object.assign(element('progress'), { max: number, value: admitted });
  setTexts({
    caption: texts.ahead,
    figure: formatNumber(peopleAhead(place)),
    wait: prospect.type === 'turn' ? texts.wait(prospect.from - now, prospect.to - now) : '',
    number: formatNumber(number),
    seats: seatsLeft === null ? texts.unknown : formatNumber(seatsLeft),
  });
}

function viewOf({ place, failure, isWatching }: PlaceWatcher): View {
  if (failure?.status === 401) return 'no-cookies';
  if (!isWatching) return failure === null ? 'invited' : 'not-found';
  if (place === null || place.state === 'not-needed') return 'joining';
  if (place.state === 'admitted' || place.state === 'used') return place.state;
  return place.queue.phase === 'sold-out' ? 'sold-out' : place.state;
}

function noticeOf(view: View, { place, failure, isWatching, hasStartMoved }: PlaceWatcher): string {
  if (!isWatching) return '';
  if (failure !== null) return texts.interrupted(failure.problem?.code === 'OVERLOADED', place !== null);
  if (hasStartMoved && place?.queue.phase === 'before-draw') return texts.moved;
  return view === 'waiting' && place?.queue.phase === 'paused' ? texts.paused : '';
}
