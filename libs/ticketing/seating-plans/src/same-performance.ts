/** Recognises a performance that was entered twice, although people seldom type a name in the same way twice. */
import type { EventDetails, Hall } from './hall.ts';

export interface Performance {
  readonly details: Pick<EventDetails, 'eventId' | 'name' | 'venue' | 'test' | 'startsAt' | 'timeZone'>;
  /** Called only if the seats decide. */
  readonly readHall: () => Promise<Hall>;
}

type Venue = NonNullable<EventDetails['venue']>;

/**
 * Two real events that start at the same instant are one performance if they have the same name, unless their venues
 * differ. With different names, they must have a seat in common, and either the same venue or a name that only adds words
 * to the other, such as "(corrected)".
 */
export async function isSamePerformance(first: Performance, second: Performance): Promise<boolean> {
  const [one, other] = [first.details, second.details];
  if (one.test || other.test || one.startsAt.getTime() !== other.startsAt.getTime()) return false;
  if (one.venue && other.venue && !mayBeSame(one.venue, other.venue)) return false;
  if (keyOf(one.name) === keyOf(other.name)) return true;
  const isSameVenue = one.venue && other.venue && keyOf(one.venue.name) === keyOf(other.venue.name);
  const hasWords = [one, other].every(({ name }) => wordsOf(name).length > 0);
  if (!isSameVenue && !(hasWords && isShortForm(one.name, other.name))) return false;
  return !seatsOf(await first.readHall()).isDisjointFrom(seatsOf(await second.readHall()));
}

/** One text may be a short form of the other, such as "Blue Room" of "Blue Room, Hamburg", or "Main St" of "Main Street". */
function mayBeSame(one: Venue, other: Venue): boolean {
  const isAbbreviation = (short: string, long: string): boolean => /\D$/.test(short) && long.startsWith(short);
  return (
    isShortForm(one.name, other.name) &&
    isShortForm(one.address ?? '', other.address ?? '', (a, b) => isAbbreviation(a, b) || isAbbreviation(b, a))
  );
}

function isShortForm(one: string, other: string, areAlike?: (word: string, otherWord: string) => boolean): boolean {
  const isIn = (words: readonly string[], all: readonly string[]): boolean =>
    words.every((word) => all.some((each) => each === word || areAlike?.(word, each) === true));
  const [first, second] = [wordsOf(one), wordsOf(other)];
  return keyOf(one) === keyOf(other) || isIn(first, second) || isIn(second, first);
}

/** Standing places are left out, because many rooms of one building can have a "Floor". */
function seatsOf({ seats }: Hall): Set<string> {
  const seated = seats.filter(({ standing, blocked }) => !standing && !blocked);
  return new Set(seated.map((seat) => [seat.sectionLabel, seat.rowLabel, seat.seatLabel].join('\n').toLowerCase()));
}

/** A text without letters and digits is its own key. */
function keyOf(text: string): string {
  return wordsOf(text).join('') || text;
}

/** Ignores case, accents, punctuation, "the" and "and", and whether an umlaut is written as two letters. */
function wordsOf(text: string): string[] {
  const plain = text
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[\p{Script=Inherited}\p{Cf}'’]/gu, '')
    .replaceAll('ß', 'ss')
    .replaceAll(/(?<=[aou])e/g, '');
  return (plain.match(/[\p{L}\p{M}]+|\p{N}+/gu) ?? []).filter((word) => word !== 'the' && word !== 'and');
}
