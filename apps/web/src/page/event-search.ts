/** Finds an event in a long list, by the words that the list shows of it, and by its start. */
import { type Performance, venueClock } from '@seatlog/seating-plans';
import { formatNumber } from './formats.ts';
import { canMean, respell, TYPED_DATE } from './typed-dates.ts';

/** A shorter list has no search field. */
export const MIN_SEARCHED_EVENTS = 11;
export const EVENTS_PER_PAGE = 50;

/** Dashes, slashes and dots stand for each other. */
const SEPARATOR = ' ?[\\p{Pd}/.] ?';
/** Lets `1-2` find `Parts 1 & 2`, and `18/2035` find `18 May 2035`. The next number is never part of a time. */
const ANY_SEPARATOR = '\\D+(?<!:)(?!\\d+:\\d)';

export const searchTexts = {
  label: 'Find an event by name or date',
  more: 'Show more events',
  found: (count: number): string =>
    count === 0 ? 'No event matches these words.' : `${formatNumber(count)} ${count === 1 ? 'event' : 'events'}`,
};

/**
 * Returns the events whose text has all words of the search, in any order and without regard to case and accents. A
 * number of one or two digits must match as a whole, so that `1 May` finds neither `18 May` nor `19:30`. A date or time in
 * digits matches the start, or the same numbers in the text, as in the names `2:22` and `Season 2026/27`.
 */
export function searchEvents<Event extends Partial<Performance>>(
  events: readonly Event[],
  search: string,
  textOf: (event: Event) => string,
): readonly Event[] {
  const plain = search.normalize('NFKC').toLowerCase();
  const found = matching(events, plain, textOf, SEPARATOR);
  // The words as typed come first, because `the` and `1 2` can be parts of a name.
  return found.length > 0 ? found : matching(events, respell(plain), textOf, ANY_SEPARATOR);
}

function matching<Event extends Partial<Performance>>(
  events: readonly Event[],
  plain: string,
  textOf: (event: Event) => string,
  separator: string,
): readonly Event[] {
  const dates = (plain.match(TYPED_DATE) ?? []).map((typed) => ({ typed, inText: patternOf(typed, separator) }));
  const wanted = wordsOf(plain.replaceAll(TYPED_DATE, ' ')).map((word) => (/^\d\d?$/.test(word) ? ` ${word} ` : word));
  if (wanted.length + dates.length === 0) return events;
  return events.filter((event) => {
    const text = textOf(event).normalize('NFKC').toLowerCase();
    const words = ` ${wordsOf(text).join(' ')} `;
    return wanted.every((word) => words.includes(word)) && dates.every((date) => hasDate(event, text, date));
  });
}

interface TypedDate {
  readonly typed: string;
  readonly inText: RegExp;
}

/** The last number may be incomplete if it has three digits or more. */
function patternOf(typed: string, separator: string): RegExp {
  const numbers = typed.replaceAll(/[-/.]/g, separator).replace(/(\d) ?([ap])/, '$1 ?$2');
  return new RegExp(`(^|\\D)0?${numbers}${/\d{3}$/.test(typed) ? '' : '(?!\\d)'}`, 'u');
}

function hasDate({ startsAt, timeZone }: Partial<Performance>, text: string, { typed, inText }: TypedDate): boolean {
  if (inText.test(text)) return true;
  return startsAt !== undefined && canMean(typed, venueClock({ startsAt, timeZone }));
}

/** A time is one word, and so is a zone such as `GMT+2`. `01` and `1st` become `1`. */
function wordsOf(text: string): readonly string[] {
  const plain = text
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[\p{M}'’]/gu, '');
  const words = plain.match(/gmt[+-]\d+|\d+:\d*|[\p{L}\p{N}]+/gu) ?? [];
  return words.map((word) => word.replace(/^0?(\d\d?)(st|nd|rd|th)?$/, '$1'));
}
