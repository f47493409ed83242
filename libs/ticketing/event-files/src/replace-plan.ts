/**
 * Adapts an exported event file to another plan. The exported seat list has the prices, flags and blocked seats, which the
 * organiser's own plan may lack. They move into the event file, where the organiser can see and change them.
 */
import { formatPrice } from '@seatlog/booking';
import { InputError } from '@seatlog/runtime';
import { seatFlags } from '@seatlog/seating-plans';
import { parseDocument } from 'yaml';
import { FLAG_SETTINGS } from './build-hall.ts';
import type { DraftSeat } from './draft.ts';
import type { EventSettings } from './event-schema.ts';
import { readEventSettings } from './event-settings.ts';
import { MAX_EVENT_FILE_BYTES, MAX_PLAN_BYTES } from './limits.ts';
import { inFile, type InputFile, type OpenFile } from './parse-event.ts';
import { isPretixPlan, readPretixPlan } from './pretix-plan.ts';
import { Problems } from './problems.ts';
import { WRITTEN_COLUMNS } from './seat-columns.ts';
import { SeatIndex } from './seat-index.ts';
import { readSeatList } from './seat-list.ts';

const SEATS_PER_SELECTION = 20;
const KEPT = ' Kept from the former seat list. Delete what the new list should decide.';

interface Plan {
  readonly index: SeatIndex;
  readonly isPretix: boolean;
  /** It has the columns of an export, so it says everything about its seats. */
  readonly isExported: boolean;
}

/** Returns the new text of the event file, or null if one of the files cannot be read. */
export function replacePlan(eventFile: InputFile, formerFile: InputFile, open: OpenFile): string | null {
  try {
    return inFile(eventFile, MAX_EVENT_FILE_BYTES, (text) => {
      const { settings } = readEventSettings(text, eventFile.name, new Problems());
      const former = readPlan(formerFile, { ...settings, columns: {} });
      return adapt(text, settings, former, readPlan(open(settings.plan ?? ''), settings));
    });
  } catch (error) {
    if (error instanceof InputError) return null;
    throw error;
  }
}

function readPlan(file: InputFile, { currency, columns = {}, categories = {} }: EventSettings): Plan {
  return inFile(file, MAX_PLAN_BYTES, (text) => {
    const problems = new Problems();
    const isPretix = isPretixPlan(text, file.name);
    const { seats } = isPretix
      ? readPretixPlan(text, file.name, problems)
      : readSeatList(text, file.name, { currency, columns }, problems);
    const renamed = new Map(Object.entries(categories));
    for (const seat of seats) {
      const category = seat.category || seat.sectionLabel;
      seat.category = renamed.get(category) ?? category;
    }
    const index = new SeatIndex(seats, problems);
    problems.throwIfAny();
    return { index, isPretix, isExported: /.*/.exec(text)?.[0].match(/\w+/g)?.join() === WRITTEN_COLUMNS.join() };
  });
}

function adapt(text: string, settings: EventSettings, former: Plan, plan: Plan): string {
  const document = parseDocument(text, { schema: 'failsafe' });
  const { index } = plan;
  if (plan.isPretix) document.delete('drawing');
  if (index.seats.every(({ position }) => position === null)) document.delete('stage');
  for (const [position, { name }] of [...(settings.sections ?? []).entries()].toReversed()) {
    if (!index.sections.has(name)) document.deleteIn(['sections', position]);
  }
  if (former.isExported && !plan.isExported) {
    for (const [name, value] of Object.entries(keptSettings(settings, former.index, index))) {
      if (Object.keys(value).length === 0) continue;
      document.delete(name);
      document.set(Object.assign(document.createNode(name), { commentBefore: KEPT }), value);
    }
  }
  return document.toString({ lineWidth: 0 });
}

/**
 * Keeps the marks and the prices of the former seats, and adds the marks of the plan. The plan may be the list from which the
 * event was created, so its own marks and prices do not show that the organiser wants to undo later changes.
 */
function keptSettings(settings: EventSettings, former: SeatIndex, index: SeatIndex): Record<string, object> {
  const { seats } = index;
  const formerOf = ({ sectionLabel, rowLabel, seatLabel }: DraftSeat): DraftSeat | undefined =>
    former.sections.get(sectionLabel)?.get(rowLabel)?.get(seatLabel);
  const keep = (isMarked: (seat?: DraftSeat) => boolean, written: readonly string[] = []): string[] => {
    const marked = seats.filter((seat) => isMarked(formerOf(seat)) && !isMarked(seat));
    return [...written, ...selectionsOf(marked, index)];
  };
  const flags = seatFlags.flatMap((flag) => {
    const name = FLAG_SETTINGS[flag];
    const selections = keep((seat) => seat?.flags.includes(flag) === true, settings.flags?.[name]);
    return selections.length > 0 ? [[name, selections]] : [];
  });
  const prices = [...index.categories].flatMap(([category, ofCategory]) => {
    if (Object.hasOwn(settings.prices ?? {}, category)) return [];
    const known = ofCategory.flatMap((seat) => formerOf(seat) ?? []);
    const listed = new Set(ofCategory.map(({ price }) => price));
    // A new seat gets the usual price of its category, unless the plan has several prices for that category.
    const isUnpriced = listed.size === 1 && listed.has(null);
    const usual =
      listed.size > 1
        ? undefined
        : usualPriceOf(known.length === 0 && isUnpriced ? (former.categories.get(category) ?? []) : known);
    const changed = Map.groupBy(ofCategory, (seat) => {
      const price = formerOf(seat)?.price;
      return price === (usual ?? seat.price) ? null : (price ?? null);
    });
    const ofSeats = [...changed].flatMap(([price, priced]) =>
      price === null ? [] : selectionsOf(priced, index).map((selection) => [selection, price] as const),
    );
    const all = usual === undefined || listed.has(usual) ? ofSeats : [[category, usual] as const, ...ofSeats];
    return all.map(([name, price]) => [name, formatPrice(price, settings.currency)]);
  });
  return {
    prices: { ...Object.fromEntries(prices), ...settings.prices },
    blocked: keep((seat) => seat?.blocked === true, settings.blocked),
    flags: Object.fromEntries(flags),
  };
}

function usualPriceOf(seats: readonly DraftSeat[]): number | undefined {
  const byPrice = Map.groupBy(
    seats.flatMap(({ price }) => price ?? []),
    (price) => price,
  );
  return [...byPrice.values()].sort((a, b) => b.length - a.length)[0]?.[0];
}

/** Names exactly these seats. A label that could be taken for a list gets a selection of its own. */
function selectionsOf(seats: readonly DraftSeat[], index: SeatIndex): string[] {
  const rowOf = ({ sectionLabel, rowLabel }: DraftSeat): string =>
    rowLabel === '' && index.sections.get(sectionLabel)?.size === 1 ? sectionLabel : `${sectionLabel}/${rowLabel}`;
  return [...Map.groupBy(seats, rowOf)].flatMap(([row, ofRow]) => {
    const labels = ofRow.map(({ seatLabel }) => seatLabel);
    const size = labels.some((label) => /[,;/]/.test(label)) ? 1 : SEATS_PER_SELECTION;
    return Array.from(
      { length: Math.ceil(labels.length / size) },
      (_, part) => `${row}/${labels.slice(part * size, (part + 1) * size).join(', ')}`,
    );
  });
}
