/** Combines a plan with the prices, flags, blocked seats and standing areas of the event file. */
import { formatMoney, minChargeOf } from '@seatlog/booking';
import { quoted } from '@seatlog/runtime';
import { type Hall, type HallArea, type HallSection, type Position, seatFlags } from '@seatlog/seating-plans';
import { assignSeatIds, type LabelledSeat, sectionIdsOf } from '@seatlog/seating-plans/definitions';
import type { DraftPlan, DraftSeat } from './draft.ts';
import type { EventSettings } from './event-schema.ts';
import { foldName } from './labels.ts';
import { MAX_COORDINATE, MAX_PARTS, MAX_SEATS_PER_EVENT, MAX_SELECTED_SEATS } from './limits.ts';
import { parsePrice } from './numbers.ts';
import { lineOf, listNames, type Path, type Problems, type Source } from './problems.ts';
import { SeatIndex } from './seat-index.ts';

interface Context {
  readonly settings: EventSettings;
  readonly source: Source;
  readonly problems: Problems;
}

const STAGE = /^(the)?(main)?(stage|screen|buhne|leinwand|scene|escenario|palco(scenico)?|podium|scena)$/;
const NO_PRICE_HINT =
  'if it is not for sale, write "blocked" in the column "flags", or name it under blocked in the event file; ' +
  'otherwise give it a price, which is 0 for a free seat';
export const FLAG_SETTINGS = {
  wheelchair: 'wheelchair',
  companion: 'companion',
  'restricted-view': 'restrictedView',
} as const;

export function buildHall(plan: DraftPlan, context: Context): Hall {
  const { settings, source, problems } = context;
  const count = (settings.standing ?? []).reduce((sum, { capacity }) => sum + capacity, plan.seats.length);
  if (count === 0)
    throw problems.fatal(
      { source, at: settings.plan === undefined ? [] : ['plan'] },
      'the event has no seats; set plan, sections or standing',
    );
  if (count > MAX_SEATS_PER_EVENT) {
    throw problems.fatal({ source, at: [] }, `the event has ${count} seats, but the limit is ${MAX_SEATS_PER_EVENT}`);
  }
  const renamed = renameCategories(plan.seats, context);
  const index = new SeatIndex(plan.seats, problems);
  for (const [kind, size] of Object.entries({
    sections: index.sections.size,
    categories: index.categories.size,
  })) {
    if (size > MAX_PARTS)
      throw problems.fatal({ source, at: ['plan'] }, `the plan has ${size} ${kind}, but the limit is ${MAX_PARTS}`);
  }
  problems.throwIfAny();
  const select = selectorOf(index, context);
  markSeats(select, context);
  setPrices(index, select, context);
  reportMissingPrices(index, plan, context);
  const sections = listSections(index, plan.areas, context);
  const seats = [...index.seats.map(toLabelledSeat), ...standingSeats(context)];
  if (settings.stage !== undefined && !plan.seats.some(({ position }) => position !== null)) {
    problems.add({ source, at: ['stage'] }, 'stage needs a plan whose seats have positions');
  }
  const stage = settings.stage ?? findStage(plan.areas);
  // Positions are sums, so they can leave the limits that their parts keep.
  const positions = [
    stage,
    ...plan.areas.map(({ position }) => position),
    ...plan.seats.map(({ position }) => position),
  ];
  if (positions.some((at) => at !== null && Math.max(Math.abs(at.x), Math.abs(at.y)) > MAX_COORDINATE))
    problems.add({ source, at: ['plan'] }, `a part of the plan is too far away; stay within ${MAX_COORDINATE} of 0`);
  problems.throwIfAny();
  warnOfLowPrices(seats, context);
  const colors = new Map(plan.categories.map(({ name, color }) => [renamed.get(name) ?? name, color]));
  return {
    categories: [...new Set(seats.map(({ category }) => category))].map((name) => ({ name, color: colors.get(name) })),
    areas: plan.areas,
    stage,
    sections,
    seats: assignSeatIds(settings.id, sections, seats),
  };
}

function renameCategories(
  seats: readonly DraftSeat[],
  { settings, source, problems }: Context,
): ReadonlyMap<string, string> {
  const renamed = new Map(Object.entries(settings.categories ?? {}));
  const known = new Set(seats.map((seat) => seat.category || seat.sectionLabel));
  for (const name of renamed.keys()) {
    if (!known.has(name))
      problems.add(
        { source, at: ['categories', name] },
        `no seat has the category ${quoted(name)}; the plan has ${listNames(known)}`,
      );
  }
  for (const seat of seats) {
    const category = seat.category || seat.sectionLabel;
    seat.category = renamed.get(category) ?? category;
  }
  return renamed;
}

type Select = (selector: string, at: Path) => readonly DraftSeat[];

/** All selections share one limit, because a short line can name every seat of the hall. */
function selectorOf(index: SeatIndex, { source, problems }: Context): Select {
  let selected = 0;
  return (selector, at) => {
    const place = { source, at };
    const count = (seats: number): void => {
      selected += seats;
      if (selected <= MAX_SELECTED_SEATS) return;
      const problem = `prices, blocked and flags name more rows and seats than the limit of ${MAX_SELECTED_SEATS}`;
      throw problems.fatal(place, `${problem}; use selections that overlap less`);
    };
    return problems.attempt(place, String(at[0]), () => index.select(selector, count)) ?? [];
  };
}

function markSeats(select: Select, context: Context): void {
  const { blocked = [], flags = {} } = context.settings;
  const selected = (selectors: readonly string[], at: Path): ReadonlySet<DraftSeat> => {
    const seats = new Set<DraftSeat>();
    const positions = new Map(selectors.map((selector, position) => [selector, position]));
    for (const [selector, position] of positions) {
      for (const seat of select(selector, [...at, position])) seats.add(seat);
    }
    return seats;
  };
  for (const seat of selected(blocked, ['blocked'])) seat.blocked = true;
  for (const flag of seatFlags) {
    const name = FLAG_SETTINGS[flag];
    for (const seat of selected(flags[name] ?? [], ['flags', name])) {
      seat.flags = seatFlags.filter((each) => each === flag || seat.flags.includes(each));
    }
  }
}

/** The price of the smallest selection wins, so that the order of the lines does not matter. */
function setPrices(index: SeatIndex, select: Select, { settings, source, problems }: Context): void {
  const standing = new Set(settings.standing?.map(({ name }) => name));
  const entries = Object.entries(settings.prices ?? {}).flatMap(([selector, text]) => {
    if (standing.has(selector) && !index.categories.has(selector)) return [];
    const at = ['prices', selector];
    const price = problems.attempt({ source, at }, 'price', () => parsePrice(text, settings.currency)) ?? 0;
    const seats = select(selector, at);
    // A price that was typed for an earlier version of the list would otherwise hide the corrected one.
    const listed = seats.find((seat) => seat.source !== source && seat.price !== null && seat.price !== price);
    if (listed !== undefined) {
      const [own, other] = [price, listed.price ?? 0].map((amount) =>
        formatMoney({ amount, currency: settings.currency }),
      );
      const replaced = `${other} (${listed.source.file}, line ${lineOf(listed)})`;
      problems.warn(
        { source, at },
        `${own} for ${quoted(selector)} replaces ${replaced}; remove it here to use the list's price`,
      );
    }
    return [{ price, seats }];
  });
  for (const { price, seats } of entries.sort((a, b) => b.seats.length - a.seats.length)) {
    for (const seat of seats) seat.price = price;
  }
}

function reportMissingPrices(
  index: SeatIndex,
  { priceHint }: DraftPlan,
  { settings, source, problems }: Context,
): void {
  for (const [category, seats] of index.categories) {
    const first = seats.find(({ price, blocked }) => price === null && !blocked);
    if (first === undefined || reportPriceGaps(seats, problems)) continue;
    const isInline = first.source === source;
    const where = isInline ? '' : ` (${first.source.file}, line ${lineOf(first)})`;
    const withoutPrices = isInline ? first : { source, at: ['plan'] };
    problems.add(
      settings.prices === undefined ? withoutPrices : { source, at: ['prices', category] },
      `the category ${quoted(category)}${where} has no price; add it to prices or to blocked${priceHint ? `; ${priceHint}` : ''}`,
    );
  }
}

/** Reports the lines of a seat list that lack a price, although others of their category have one. Returns true if so. */
export function reportPriceGaps(category: readonly DraftSeat[], problems: Problems): boolean {
  if (category.every(({ price }) => price === null)) return false;
  const gaps = category.filter(({ price, blocked, at }) => price === null && !blocked && typeof at === 'number');
  for (const seat of gaps) problems.add(seat, `the seat has no price; ${NO_PRICE_HINT}`);
  return gaps.length > 0;
}

function listSections(
  index: SeatIndex,
  areas: readonly HallArea[],
  { settings, source, problems }: Context,
): HallSection[] {
  const { sections = [], standing = [] } = settings;
  const names = new Set<string>();
  const ids = new Set<string>();
  for (const [setting, list] of [
    ['sections', sections],
    ['standing', standing],
  ] as const) {
    for (const [position, { name, id }] of list.entries()) {
      const place = { source, at: [setting, position] };
      if (setting === 'sections' && !index.sections.has(name)) {
        problems.add(place, `the plan has no section ${quoted(name)}, only ${listNames(index.sections.keys())}`);
      }
      // Several entries of `sections` can describe the rows of one section.
      if (setting === 'standing' && (index.sections.has(name) || names.has(name)))
        problems.add(place, `another section has the name ${quoted(name)}`);
      else if (id !== undefined && (ids.has(id) || names.has(name)))
        problems.add(place, `the id ${quoted(id)} is used twice, or is not in the first entry of its section`);
      names.add(name);
      if (id !== undefined) ids.add(id);
    }
  }
  const boxes = boxesByText(areas);
  const described = Map.groupBy(sections, ({ name }) => name);
  const listed = [
    ...[...index.sections.keys()].map((title) => {
      const entries = described.get(title) ?? [];
      return { title, id: entries[0]?.id, aisles: entries.find(({ aisles }) => aisles !== undefined)?.aisles };
    }),
    ...standing.map(({ name, id, area }) => ({
      title: name,
      id,
      standing: true,
      box: area ?? boxes.get(foldName(name)),
    })),
  ];
  const sectionIds = sectionIdsOf(listed);
  return listed.map(({ id: _id, ...section }, position) => ({ name: sectionIds[position] ?? '', ...section }));
}

function toLabelledSeat({ source: _source, at: _at, price, ...seat }: DraftSeat): LabelledSeat {
  return { ...seat, price: price ?? 0, standing: false, ...(seat.blocked && price === 0 && { hasZeroPrice: true }) };
}

function standingSeats({ settings, source, problems }: Context): LabelledSeat[] {
  const prices = new Map(Object.entries(settings.prices ?? {}));
  return (settings.standing ?? []).flatMap(({ name, capacity, price: own }, position) => {
    const place = { source, at: ['standing', position] };
    const text = prices.get(name) ?? own;
    if (text === undefined) problems.add(place, `the standing area ${quoted(name)} has no price`);
    const price = problems.attempt(place, 'price', () => parsePrice(text ?? '0', settings.currency)) ?? 0;
    const seat = {
      sectionLabel: name,
      rowLabel: '',
      seatLabel: '',
      category: name,
      price,
      position: null,
      flags: [],
      blocked: false,
      standing: true,
    };
    return Array.from({ length: capacity }, () => seat);
  });
}

/** A low price is valid, because an order of several seats can reach the minimum. */
function warnOfLowPrices(seats: readonly LabelledSeat[], { settings: { currency }, source, problems }: Context): void {
  const amount = minChargeOf(currency);
  const low = seats.filter(({ price, blocked }) => price > 0 && price < amount && !blocked);
  if (low.length === 0) return;
  const categories = listNames(new Set(low.map(({ category }) => category)));
  const minimum = formatMoney({ amount, currency });
  problems.warn(
    { source, at: [] },
    `seats in ${categories} cost less than ${minimum}, and the payment provider declines an order below that total; raise the price, or write 0 for a free seat`,
  );
}

/** Returns the first upright rectangle for each folded text. */
function boxesByText(areas: readonly HallArea[]): ReadonlyMap<string, HallSection['box']> {
  const boxes = new Map<string, HallSection['box']>();
  for (const area of areas.toReversed()) {
    if (area.shape !== 'rectangle' || area.rotation !== 0) continue;
    boxes.set(foldName(area.text?.text ?? ''), { ...area.position, width: area.width, height: area.height });
  }
  return boxes;
}

/** Returns the place of the stage's label. */
function findStage(areas: readonly HallArea[]): Position | null {
  const area = areas.find(({ text }) => STAGE.test(foldName(text?.text ?? '')));
  if (area?.text === undefined) return null;
  const { x, y } = area.text.position;
  const angle = (area.rotation * Math.PI) / 180;
  return {
    x: area.position.x + x * Math.cos(angle) - y * Math.sin(angle),
    y: area.position.y + x * Math.sin(angle) + y * Math.cos(angle),
  };
}
