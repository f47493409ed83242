/**
 * Combines an event file with the changes that were made after it. A value of the file is an edit only if no earlier
 * state of the event had it. Everything else stays as it is stored. All halls must have the ids of the stored seats.
 */
import type { EventDetails, Hall, HallSeat, Organiser } from '@seatlog/seating-plans';
import { endOf, type EventDefinition, labelOf } from '@seatlog/seating-plans/definitions';
import { canonical } from './event-changes.ts';

export interface Versions<Value> {
  readonly file: Value;
  readonly stored: Value;
  readonly earlier: readonly Value[];
}

const TIMES = ['startsAt', 'endsAt', 'saleStartsAt', 'saleEndsAt', 'refundableUntil'] as const;

export function mergeEdits(events: Versions<EventDefinition>): EventDefinition {
  return { details: mergeDetails(partOf(events, 'details')), hall: mergeHalls(partOf(events, 'hall')) };
}

/** The times of a file and the stored ones can each be in order, and still contradict each other. */
export function hasTimesInOrder(details: EventDetails): boolean {
  const { startsAt, saleStartsAt, saleEndsAt, refundableUntil } = details;
  const end = endOf(details);
  return (
    startsAt < end &&
    saleEndsAt <= end &&
    refundableUntil <= end &&
    (saleStartsAt === null || saleStartsAt < saleEndsAt)
  );
}

function mapVersions<From, To>({ file, stored, earlier }: Versions<From>, map: (value: From) => To): Versions<To> {
  return { file: map(file), stored: map(stored), earlier: earlier.map(map) };
}

function partOf<Value, Name extends keyof Value>(versions: Versions<Value>, name: Name): Versions<Value[Name]> {
  return mapVersions(versions, (value) => value[name]);
}

function isSame(one: unknown, other: unknown): boolean {
  return one === other || canonical(one ?? null) === canonical(other ?? null);
}

function isEdited({ file, earlier }: Versions<unknown>): boolean {
  return !earlier.some((value) => isSame(value, file));
}

function choose<Value>(versions: Versions<Value>): Value {
  return isEdited(versions) ? versions.file : versions.stored;
}

function mergeFields<Value extends object>(versions: Versions<Value>, names: readonly (keyof Value)[]): Value {
  const fields = names.map((name) => [name, choose(partOf(versions, name))]);
  return { ...versions.file, ...Object.fromEntries(fields) };
}

function mergeDetails(versions: Versions<EventDetails>): EventDetails {
  const names = [
    'name',
    'venue',
    'timeZone',
    'currency',
    'maxSeatsPerOrder',
    'test',
    'description',
    'requireContact',
  ] as const;
  const { logoFile, ...details } = mergeFields(versions, names);
  const times = Object.fromEntries(TIMES.map((name) => [name, mergeTime(versions, name)]));
  const organiser = mergeOrganisers(mapVersions(versions, (each) => each.organiser ?? {}));
  // Without a file, the stored logo stays.
  const hasLogoOfFile = isSame(organiser?.logo, versions.file.organiser?.logo);
  const merged = { ...details, ...times, organiser, ...(hasLogoOfFile && { logoFile }) };
  // A new date in the file brings its other times with it, if the stored ones do not fit.
  const needsTimesOfFile = !hasTimesInOrder(merged) && !isSame(merged.startsAt, versions.stored.startsAt);
  return needsTimesOfFile
    ? { ...merged, ...Object.fromEntries(TIMES.map((name) => [name, versions.file[name]])) }
    : merged;
}

/** A new time zone moves all times of the file. That must not bring back a time which has been replaced. */
function mergeTime(versions: Versions<EventDetails>, name: (typeof TIMES)[number]): Date | null {
  const { file, stored, earlier } = versions;
  const onClock = (details: EventDetails): string | undefined =>
    details[name]?.toLocaleString('en', { timeZone: details.timeZone });
  const isReplaced = onClock(stored) !== onClock(file) && earlier.some((each) => onClock(each) === onClock(file));
  return isReplaced ? stored[name] : choose(partOf(versions, name));
}

function mergeOrganisers(versions: Versions<Partial<Organiser>>): Organiser | null {
  const { name, ...others } = mergeFields(versions, ['name', 'email', 'phone', 'website', 'terms', 'privacy', 'logo']);
  return name === undefined ? null : { name, ...others };
}

function mergeHalls(versions: Versions<Hall>): Hall {
  const nameOf = ({ name }: { readonly name: string }): string => name;
  const seatFields: readonly (keyof HallSeat)[] = ['category', 'price', 'position', 'flags', 'blocked'];
  const seats = mergeLists(partOf(versions, 'seats'), ({ seatId }) => seatId, seatFields);
  const bySection = Map.groupBy(seats, ({ section }) => section);
  const usedCategories = new Set(seats.map(({ category }) => category));
  const sections = mergeLists(partOf(versions, 'sections'), nameOf, ['title', 'aisles', 'box'], bySection)
    .filter(({ name }) => bySection.has(name))
    .sort((one, other) => Number(one.standing === true) - Number(other.standing === true));
  return {
    areas: choose(partOf(versions, 'areas')),
    stage: choose(partOf(versions, 'stage')),
    categories: mergeLists(partOf(versions, 'categories'), nameOf, ['color'], usedCategories),
    sections,
    seats: sections.flatMap((section) =>
      [...Map.groupBy(bySection.get(section.name) ?? [], ({ row }) => row).values()]
        .flat()
        .map((seat) => ({ ...seat, sectionLabel: labelOf(section) })),
    ),
  };
}

/** Merges the presence, the fields and the order of items. An item whose key is in `needed` stays in any case. */
function mergeLists<Item extends object>(
  lists: Versions<readonly Item[]>,
  keyOf: (item: Item) => string,
  fields: readonly (keyof Item)[],
  needed?: { has(key: string): boolean },
): Item[] {
  const maps = mapVersions(lists, (items) => new Map(items.map((item) => [keyOf(item), item])));
  const orders = mapVersions(maps, (items) => [...items.keys()]);
  return [...new Set([...choose(orders), ...orders.stored, ...orders.file])].flatMap((key) => {
    if (!choose(mapVersions(maps, (items) => items.has(key))) && needed?.has(key) !== true) return [];
    const { file, stored, earlier } = mapVersions(maps, (items) => items.get(key));
    if (file === undefined || stored === undefined) return file ?? stored ?? [];
    return mergeFields({ file, stored, earlier: earlier.flatMap((item) => item ?? []) }, fields);
  });
}
