/** Texts of the page with the seat map, the basket and the payment. */
import { formatCountdown } from '../shop/basket/countdown.ts';
import type { Problem, SeatCounts } from '@seatlog/contracts';
import type {
  HallLayout,
  LayoutRow,
  LayoutSection,
  PriceClass,
  SaleState,
  SeatFlag,
  SeatWish,
} from '@seatlog/seating-plans';
import { availabilityOf } from './availability.ts';
import type { SeatLook } from './seat-shapes.ts';
import type { SeatsLeft } from './seats-left.ts';
import { formatMinute, formatMoney, formatNumber, formatTime, spellMoney } from '../page/formats.ts';

const looks: Readonly<Record<SeatLook, string>> = {
  free: 'available',
  held: 'in a basket',
  sold: 'sold',
  closed: 'not for sale',
  yours: 'yours',
};

const plural = (count: number, one: string, many = `${one}s`): string =>
  `${formatNumber(count)} ${count === 1 ? one : many}`;

/** `A`, `A and B`, `A, B and C` */
const list = (items: readonly (string | number)[]): string =>
  new Intl.ListFormat('en-GB', { type: 'conjunction' }).format(items.map(String));

const flags: Readonly<Record<SeatFlag, string>> = {
  wheelchair: 'Wheelchair place',
  companion: 'Companion seat',
  'restricted-view': 'Restricted view',
};

const flagsOf = (layout: HallLayout, seat: number): readonly string[] =>
  layout.flagsOf(seat).map((flag) => lower(flags[flag]));

const seatName = (layout: HallLayout, seat: number): string => {
  const { label, section } = layout.rowOf(seat);
  if (section.isStanding) return `Standing place in ${section.label}`;
  return label === '' ? `Seat ${layout.labelOf(seat)}` : `Row ${label}, seat ${layout.labelOf(seat)}`;
};

const seatNumbers = (layout: HallLayout, seats: readonly number[]): string => {
  const isStanding = seats.every((seat) => layout.rowOf(seat).section.isStanding);
  if (isStanding) return seats.length === 1 ? 'A standing place' : plural(seats.length, 'standing place');
  return `${seats.length === 1 ? 'Seat' : 'Seats'} ${list(seats.map((seat) => layout.labelOf(seat)))}`;
};

/** `Stalls · row 4 · seats 18, 19` or `Floor · 2 standing places` */
function placeInRow(layout: HallLayout, { label, section }: LayoutRow, seats: readonly number[]): string {
  if (section.isStanding)
    return `${section.label} · ${seats.length === 1 ? 'standing' : `${seats.length} standing places`}`;
  const labels = `${seats.length === 1 ? 'seat' : 'seats'} ${seats.map((seat) => layout.labelOf(seat)).join(', ')}`;
  return [section.label, ...(label === '' ? [] : [`row ${label}`]), labels].join(' · ');
}

const money = ({ plan }: HallLayout, amount: number): string => formatMoney({ amount, currency: plan.currency });

/** Plans from editors often have ids as the names of categories. */
const isReadable = (name: string): boolean => !/^[\da-f]{8}-[\da-f]{4}-/i.test(name);

const lower = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

function limit({ code, holder, maxSeats = 0 }: Problem): string {
  const max = `${plural(maxSeats, 'seat')} per ${holder === 'card' ? 'card' : holder === 'address' ? 'network' : 'buyer'}`;
  return code === 'PURCHASE_LIMIT_REACHED'
    ? `This event is limited to ${max}, so that more people get tickets. Seats that you have already bought count too.`
    : `We hold up to ${max} before payment. Please finish your other orders, or try again in a few minutes.`;
}

/** `2 days, 3:04:11` */
function longDuration(seconds: number): string {
  const days = Math.floor(seconds / 86_400);
  const hours = Math.floor((seconds % 86_400) / 3600);
  const minutes = formatCountdown(seconds % 3600).padStart(5, '0');
  return `${days === 0 ? '' : `${plural(days, 'day')}, `}${hours}:${minutes}`;
}

const duration = (seconds: number): string =>
  seconds % 60 === 0 ? plural(seconds / 60, 'minute') : plural(seconds, 'second');

export const hallTexts = {
  // After the queue
  turnTitle: (name: string) => `Your turn: ${name}`,
  toBasket: 'Go to the basket',
  yourTurn: "It's your turn.",
  turnEnds: (at: number) => `Please choose your seats by ${formatMinute(at)}.`,

  // After the sale
  cancelled: 'Cancelled',
  afterCancellation: 'If you have ordered, your ticket shows the state of your refund.',
  notSold: 'No longer on sale',
  afterSale: 'Tickets that you have bought stay valid.',

  // Toolbar
  view: 'View',
  map: 'Map',
  list: 'List',
  counts: { free: 'available', held: 'in baskets', sold: 'sold', yours: 'yours' },
  pause: 'Pause',
  resume: 'Resume',
  pauseLabel: 'Pause live updates',
  resumeLabel: 'Resume live updates',
  lost: (at: number) => `Last updated at ${formatTime(at)}.`,
  reconnecting: 'Reconnecting … You can still buy.',
  mapFailed: 'Your browser could not draw the map. Please choose your seats from this list.',
  unreachable: (mapUrl: string) => `The seat map at ${mapUrl} cannot be reached at the moment. Trying again …`,
  holdsUnavailable: 'Seats in other baskets are not shown at the moment.',
  loading: 'Waiting for the seat map …',
  building: 'The seat map is loading. You can choose seats as soon as it is complete.',
  stepper: { all: 'Number of seats', fewer: 'One seat fewer', more: 'One seat more' },
  together: (count: number) => (count === 1 ? 'seat' : 'together'),
  price: 'Price',
  anyPrice: 'Any price',
  find: 'Find seats',

  // Map and list
  zoom: 'Zoom',
  zoomIn: 'Zoom in',
  zoomOut: 'Zoom out',
  wholeHall: 'Whole hall',
  allEvents: 'All events',
  grid: (section: LayoutSection) => `Seats in ${section.label.length > 1 ? '' : 'section '}${section.label}`,
  preview: (name: string) => `The hall of ${name}`,
  legend: 'Legend',
  flags,
  flagsOf,
  money,
  sectionPrice: (layout: HallLayout, { prices }: LayoutSection) => {
    const lowest = prices.at(-1);
    return lowest === undefined ? '' : `${prices.length > 1 ? 'from ' : ''}${money(layout, lowest.price)}`;
  },
  category: ({ names, rank }: PriceClass) => {
    const readable = names.filter(isReadable);
    return readable.length === 0 || readable.length > 3 ? `Category ${rank}` : readable.join(', ');
  },
  standingRoom: 'Standing room',
  standingLeft: ({ label }: LayoutSection, counts: SeatCounts | undefined) => {
    const none = { 'in-baskets': 'last places in baskets', 'sold-out': 'sold out', closed: looks.closed };
    const left = counts ? [{ ...none, available: `${formatNumber(counts.free)} left` }[availabilityOf(counts)]] : [];
    return [...(/standing/i.test(label) ? [] : ['standing']), ...left].join(', ');
  },
  standingStepper: ({ label }: LayoutSection) => ({
    all: `Standing places in ${label}`,
    fewer: `One place fewer in ${label}`,
    more: `One place more in ${label}`,
  }),
  available: (count: number) => `${formatNumber(count)} available`,
  left: (count: number) => `${formatNumber(count)} left`,
  prices: 'Prices',
  row: (label: string) => (label === '' ? 'Seats' : `Row ${label}`),
  rowSummary: (counts: SeatCounts, together: number) =>
    ({
      available: `${counts.free} available${together > 1 ? `, ${together} together` : ''}`,
      'in-baskets': 'Last seats in baskets',
      'sold-out': 'Sold out',
      closed: 'Not for sale',
    })[availabilityOf(counts)],
  /** Accessible name of a seat. */
  seat: (layout: HallLayout, seat: number, look: SeatLook) => {
    const amount = layout.priceOf(seat);
    const price = layout.isBlocked(seat) ? [] : [spellMoney({ amount, currency: layout.plan.currency })];
    return [seatName(layout, seat), ...flagsOf(layout, seat), ...price, looks[look]].join(', ');
  },
  /** Label of a seat on the map. */
  tip: (layout: HallLayout, seat: number, look: SeatLook) =>
    [
      seatName(layout, seat),
      ...flagsOf(layout, seat),
      look === 'free' ? money(layout, layout.priceOf(seat)) : looks[look],
    ].join(' · '),

  // Basket
  basket: 'Your basket',
  hint: ({ sections }: HallLayout, isHeld: boolean, max: number) =>
    `Choose up to ${plural(max, sections.every(({ isStanding }) => isStanding) ? 'place' : 'seat')}.${isHeld ? ' A timer then shows how long they are held.' : ''}`,
  /** Null while seats are available. */
  shortage: (counts: SeatCounts | null) =>
    counts &&
    {
      available: null,
      'in-baskets': 'The last seats are in baskets. Some may come back.',
      'sold-out': 'This event is sold out.',
      closed: 'No seats are for sale.',
    }[availabilityOf(counts)],
  notOnSale: (state: SaleState, secondsToStart: number) =>
    state === 'not-started'
      ? `The sale starts in ${longDuration(secondsToStart)}.`
      : { open: '', ended: 'The sale has ended.', cancelled: 'This event has been cancelled.' }[state],
  heldFor: 'Held for',
  heldForTime: (seconds: number) => `Held for ${formatCountdown(seconds)}`,
  place: (layout: HallLayout, seat: number) => placeInRow(layout, layout.rowOf(seat), [seat]),
  places: (layout: HallLayout, seatIds: readonly string[]) => {
    const seats = seatIds.flatMap((seatId) => layout.seatOf(seatId) ?? []);
    const rows = Map.groupBy(seats, (seat) => layout.rowOf(seat));
    return [...rows].map(([row, ofRow]) => placeInRow(layout, row, ofRow)).join('; ');
  },
  remove: (layout: HallLayout, seat: number) => `Remove ${lower(seatName(layout, seat))}`,
  summary: (layout: HallLayout, seats: readonly number[], amount: string) => {
    const hasStanding = seats.some((seat) => layout.rowOf(seat).section.isStanding);
    return `${plural(seats.length, hasStanding ? 'place' : 'seat')} · ${amount}`;
  },
  taken: (layout: HallLayout, seats: readonly number[]) =>
    `${seatNumbers(layout, seats)} ${seats.length === 1 ? 'has' : 'have'} just been taken.`,
  /** Names whatever differs from the seat that was taken. */
  take: (layout: HallLayout, seat: number, taken: number) => {
    const [row, takenRow] = [layout.rowOf(seat), layout.rowOf(taken)];
    const section = row.section === takenRow.section ? '' : `${row.section.label}, `;
    const name = row === takenRow ? `seat ${layout.labelOf(seat)}` : lower(seatName(layout, seat));
    const price = layout.priceOf(seat) === layout.priceOf(taken) ? [] : [money(layout, layout.priceOf(seat))];
    const notes = [...flagsOf(layout, seat), ...price].join(', ');
    return `Take ${section}${name}${notes === '' ? '' : ` (${notes})`}`;
  },
  full: (max: number) => `An order can have up to ${max} seats.`,
  limit,
  unheld: (layout: HallLayout, seats: readonly number[]) =>
    `We can't hold ${lower(seatNumbers(layout, seats))} for you, because many seats are already held from your network. ` +
    `You can still buy ${seats.length === 1 ? 'it' : 'them'}, unless someone else is faster.`,
  noneFound: ({ count, price, section }: SeatWish, { hasHeld, hasAccessible }: SeatsLeft) => {
    const mayReturn = hasHeld ? ` ${section === undefined ? 'Seats' : 'Places'} in other baskets may come back.` : '';
    if (section !== undefined) return `No more standing places are available.${mayReturn}`;
    const seats = count === 1 ? 'No seat is' : `Fewer than ${count} seats are`;
    const except = hasAccessible
      ? ', apart from wheelchair places and companion seats. If you need those, choose them on the map or in the list'
      : '';
    return `${seats} available${price === undefined ? '' : ' at this price'}${except}.${mayReturn}`;
  },
  apart: 'These seats are not all next to each other. They are the closest that are available.',
  expired: 'Your seats are no longer held.',
  extend: 'Keep my seats longer',

  // Announcements
  chosen: (layout: HallLayout, seats: readonly number[], amount: number) => {
    const total = spellMoney({ amount, currency: layout.plan.currency });
    return `Selected: ${seats.map((seat) => seatName(layout, seat)).join('; ')}. Total ${total}.`;
  },
  released: (layout: HallLayout, seat: number) => `${seatName(layout, seat)} removed.`,
  timeLeft: (seconds: number) => `Your seats are held for ${duration(seconds)}.`,

  // End of a hold
  continue: 'Continue',

  // Payment
  payShort: 'Pay',
  openChallenge: 'A payment of yours is not finished yet.',
  continueChallenge: 'Continue the payment',
  nextTry: (seconds: number) => `Next try in ${plural(seconds, 'second')}.`,
};
