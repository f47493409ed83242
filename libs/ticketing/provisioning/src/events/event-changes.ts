/** Compares an event file with the stored event. The texts are for the person who applies the file. */
import { formatPrice } from '@seatlog/booking';
import {
  describeSeat,
  type EventDetails,
  formatVenueTime,
  type Hall,
  type HallSeat,
  listPriceOf,
  seatFlags,
} from '@seatlog/seating-plans';
import { type EventDefinition, labelOf } from '@seatlog/seating-plans/definitions';

export interface Sales {
  /** Ids of the seats that belong to a buyer. */
  readonly sold: ReadonlySet<string>;
  /** Includes cancelled ones. */
  readonly hasOrders: boolean;
}

export interface EventChanges {
  readonly changes: readonly string[];
  /** Changes that would harm buyers. */
  readonly refusals: readonly string[];
  /** Whether the rows of the seats must be written. */
  readonly affectsSeats: boolean;
}

const MAX_NAMED_SEATS = 5;
const MAX_REFUSED_SEATS = 50;
const MAX_PRICE_CHANGES = 20;

/** `after` has the seat ids of `before`, as `mergeHall` returns them. */
export function compareEvents(before: EventDefinition, after: EventDefinition, sales: Sales): EventChanges {
  const from = before.details;
  const to = after.details;
  const old = new Map(before.hall.seats.map((seat) => [seat.seatId, seat]));
  const kept = new Set(after.hall.seats.map(({ seatId }) => seatId));
  const changed = (differs: (earlier: HallSeat, seat: HallSeat) => boolean): HallSeat[] =>
    after.hall.seats.filter((seat) => {
      const earlier = old.get(seat.seatId);
      return earlier !== undefined && differs(earlier, seat);
    });
  const added = after.hall.seats.filter(({ seatId }) => !old.has(seatId));
  const removed = before.hall.seats.filter(({ seatId }) => !kept.has(seatId));
  const blocked = changed((a, b) => !a.blocked && b.blocked);
  const unblocked = changed((a, b) => a.blocked && !b.blocked);
  const withNewCategory = changed((a, b) => a.category !== b.category);
  const flagChanges = seatFlags.flatMap((flag) => {
    const has = ({ flags }: HallSeat): boolean => flags.includes(flag);
    const name = flag.replace('-', ' ');
    return [
      ...listSeats(
        `add the flag "${name}" to`,
        changed((a, b) => !has(a) && has(b)),
      ),
      ...listSeats(
        `remove the flag "${name}" from`,
        changed((a, b) => has(a) && !has(b)),
      ),
    ];
  });
  const moved = changed((a, b) => a.position?.x !== b.position?.x || a.position?.y !== b.position?.y);
  const repriced = Map.groupBy(
    changed((a, b) => listPriceOf(a) !== listPriceOf(b)),
    (seat) => `change the price from ${priceOf(old.get(seat.seatId) ?? seat, from)} to ${priceOf(seat, to)} for`,
  );
  const seatChanges = [
    ...listSeats('add', added),
    ...listSeats('remove', removed),
    ...listSeats('block', blocked),
    ...listSeats('unblock', unblocked),
    ...(repriced.size > MAX_PRICE_CHANGES
      ? listSeats('change the price of', [...repriced.values()].flat())
      : [...repriced].flatMap(([action, seats]) => listSeats(action, seats))),
    ...listSeats('change the category of', withNewCategory),
    ...flagChanges,
    ...listSeats('move', moved),
    ...compareSections(before.hall, after.hall),
  ];
  const isSold = ({ seatId }: HallSeat): boolean => sales.sold.has(seatId);
  const refusals = [
    ...listSeats('cannot remove', removed.filter(isSold), 'sold ', MAX_REFUSED_SEATS),
    ...listSeats('cannot block', blocked.filter(isSold), 'sold ', MAX_REFUSED_SEATS),
  ];
  if (from.currency !== to.currency && sales.hasOrders) {
    refusals.push(`cannot change the currency from ${from.currency} to ${to.currency} after a sale`);
  }
  if (from.test !== to.test && sales.sold.size > 0) {
    refusals.push(
      `cannot change test while seats are sold, because real and simulated orders would mix; use another id`,
    );
  }
  return {
    changes: [
      ...compareDetails(from, to),
      ...compareOrganisers(from, to),
      ...seatChanges,
      ...(drawingOf(before.hall) === drawingOf(after.hall) ? [] : ['change the drawing of the hall']),
    ],
    refusals,
    affectsSeats: seatChanges.length > 0 || from.currency !== to.currency || from.test !== to.test,
  };
}

function priceOf(seat: HallSeat, { currency }: EventDetails): string {
  const price = listPriceOf(seat);
  return price === null ? 'none' : formatPrice(price, currency);
}

/** Describes a new event. */
export function summarizeEvent({ details, hall }: EventDefinition): string[] {
  const forSale = hall.seats.filter(({ blocked }) => !blocked);
  const categories = [...Map.groupBy(forSale, ({ category }) => category)].map(([category, seats]) => {
    const prices = [...new Set(seats.map(({ price }) => price))].sort((a, b) => a - b);
    const range = [...new Set([prices[0] ?? 0, prices.at(-1) ?? 0])].map((price) =>
      formatPrice(price, details.currency),
    );
    return `${category}: ${countSeats(seats)} at ${range.join(' to ')} ${details.currency}`;
  });
  const settings = Object.entries({ ...settingsOf(details), ...organiserSettingsOf(details) }).flatMap(
    ([name, value]) => (value === null ? [] : `${name}: ${value}`),
  );
  return [
    ...settings,
    ...categories,
    ...listSeats(
      'blocked:',
      hall.seats.filter(({ blocked }) => blocked),
    ),
  ];
}

function settingsOf(details: EventDetails): Record<string, string | null> {
  const { name, venue, timeZone, currency, maxSeatsPerOrder, test } = details;
  const time = (date: Date | null): string | null => date && formatVenueTime(date, timeZone);
  return {
    name,
    venue: venue && [venue.name, venue.address ?? []].flat().join(', '),
    timeZone,
    startsAt: time(details.startsAt),
    endsAt: time(details.endsAt),
    saleStartsAt: time(details.saleStartsAt),
    saleEndsAt: time(details.saleEndsAt),
    refundableUntil: time(details.refundableUntil),
    currency,
    maxSeatsPerOrder: String(maxSeatsPerOrder),
    test: String(test),
  };
}

function compareDetails(from: EventDetails, to: EventDetails): string[] {
  const before = settingsOf(from);
  return Object.entries(settingsOf(to)).flatMap(([name, text]) => {
    const key = name as keyof EventDetails;
    return canonical(from[key]) === canonical(to[key])
      ? []
      : `change ${name} from ${before[name] ?? 'none'} to ${text ?? 'none'}`;
  });
}

/** A description is shortened to one line. */
function organiserSettingsOf({ description, organiser, requireContact }: EventDetails): Record<string, string | null> {
  const { logo } = organiser ?? {};
  const texts = ['name', 'email', 'phone', 'website', 'terms', 'privacy'] as const;
  return {
    description: description ? description.replaceAll(/\n+/g, ' ').replace(/^(.{80}).+/u, '$1…') : null,
    ...Object.fromEntries(texts.map((name) => [`organiser.${name}`, organiser?.[name] ?? null])),
    'organiser.logo': logo ? `${logo.format}, ${logo.width} × ${logo.height} pixels, ${logo.digest.slice(0, 8)}` : null,
    requireContact: requireContact === true ? 'true' : null,
  };
}

function compareOrganisers(from: EventDetails, to: EventDetails): string[] {
  const before = organiserSettingsOf(from);
  return Object.entries(organiserSettingsOf(to)).flatMap(([name, text]) => {
    if (name === 'description')
      return (from.description ?? '') === (to.description ?? '') ? [] : 'change the description';
    const absent = name === 'requireContact' ? 'false' : 'none';
    return before[name] === text ? [] : `change ${name} from ${before[name] ?? absent} to ${text ?? absent}`;
  });
}

function compareSections(before: Hall, after: Hall): string[] {
  const labels = new Map(before.sections.map((section) => [section.name, labelOf(section)]));
  const renamed = after.sections.flatMap((section) => {
    const label = labels.get(section.name) ?? labelOf(section);
    return label === labelOf(section) ? [] : `rename the section ${label} to ${labelOf(section)}`;
  });
  const [earlier, later] = [before, after].map(({ seats }) => new Set(seats.map(({ seatId }) => seatId)));
  const common = (ids?: ReadonlySet<string>, others?: ReadonlySet<string>): string =>
    [...(ids ?? [])].filter((id) => others?.has(id)).join();
  return [
    ...renamed,
    ...(common(earlier, later) === common(later, earlier) ? [] : ['change the order of sections, rows or seats']),
  ];
}

function drawingOf({ categories, areas, stage, sections }: Hall): string {
  const byName = <Item extends { readonly name: string }>(items: readonly Item[], detail: (item: Item) => unknown) =>
    Object.fromEntries(items.map((item) => [item.name, detail(item)]));
  return canonical([
    byName(categories, ({ color }) => color),
    areas,
    stage,
    byName(sections, ({ aisles, box }) => (aisles ?? box) && [aisles, box]),
  ]);
}

/** JSON with sorted keys, because the database does not keep their order. */
export function canonical(value: unknown): string {
  return JSON.stringify(value, (_, member: unknown) =>
    typeof member === 'object' && member !== null && !Array.isArray(member)
      ? Object.fromEntries(Object.entries(member).sort(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );
}

function countSeats(seats: readonly HallSeat[], adjective = ''): string {
  const noun = seats.every(({ standing }) => standing) ? 'place' : 'seat';
  return `${seats.length.toLocaleString('en')} ${adjective}${noun}${seats.length === 1 ? '' : 's'}`;
}

function listSeats(action: string, seats: readonly HallSeat[], adjective = '', maxNamed = MAX_NAMED_SEATS): string[] {
  if (seats.length === 0) return [];
  const names = new Set(seats.slice(0, maxNamed).map(describeSeat));
  const hasMore = seats.slice(maxNamed).some((seat) => !names.has(describeSeat(seat)));
  return [`${action} ${countSeats(seats, adjective)} (${[...names, ...(hasMore ? ['…'] : [])].join('; ')})`];
}
