/** Reads dates and times in digits, as people type them. An ambiguous one has all its readings. Pure. */

/** `7pm`, `7.30 p.m.`, `7:30`, `19h30`, `27/3`, `27.03.27` or `2027-03-27`, in lower case. */
export const TYPED_DATE = /\b(?:\d\d?(?:[:.]\d\d)? ?[ap]\.?m|\d\d?[:h]\d\d|\d{1,4}(?:[-/.]\d{1,4}){1,2})\b/g;

/** `27 3` or `27. 3. 2027`, without the numbers of a time before or after it. */
const SPACED_DATE = /(?<!\S)\d+ ?[-/.]? \d\d?( ?[-/.]? \d+)?\b(?![-:/.]\d| ?[ap]\.?m)/g;

/** Rewrites a search such as `27 3`, `27mar`, `the 27th of march at 19h` or `2027-03-27t19:30` with the usual spelling. */
export function respell(search: string): string {
  return search
    .replaceAll(SPACED_DATE, (date) => date.replaceAll(/\D+/g, '.'))
    .replaceAll(/\b(at|of|on|the) \b|(?<=\d)t(?=\d)|[-/.](?=\d\d?:)/g, ' ')
    .replaceAll(/(?<=\d)h\b/g, ':00')
    .replaceAll(/[a-z]{3,}/g, ' $& ');
}

/** `typed` is a match of `TYPED_DATE`. The UTC fields of `clock` are the venue's date and time. */
export function canMean(typed: string, clock: Date): boolean {
  const numbers = typed.match(/\d+/g)?.map(Number).join();
  return readingsOf(typed, clock).some((reading) => reading.join() === numbers);
}

function readingsOf(typed: string, clock: Date): readonly (readonly number[])[] {
  const [hour, minute] = [clock.getUTCHours(), clock.getUTCMinutes()];
  const shortHour = hour % 12 || 12;
  const times = [hour, shortHour].map((each) => [each, minute]);
  if (typed.endsWith('m')) return typed.includes(hour < 12 ? 'a' : 'p') ? [...times, [shortHour]] : [];
  if (/[:h]/.test(typed)) return times;
  const [year, month, day] = [clock.getUTCFullYear(), clock.getUTCMonth() + 1, clock.getUTCDate()];
  const days = [[], [year], [year % 100]].flatMap((end) => [
    [day, month, ...end],
    [month, day, ...end],
  ]);
  return [...days, [year, month, day], [year, month], [month, year], ...(/\.\d\d$/.test(typed) ? times : [])];
}
