/** Finds and sorts names for people who type plain letters. */
import { searchForm } from './contact.ts';

/** The letters that a plain spelling can stand for. Letters that only add an accent need no entry. */
const SPELLINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ...{ a: 'æ', d: 'đð', e: 'ə', h: 'ħ', i: 'ı', l: 'ł', n: 'ŋ', o: 'øœ', t: 'ŧ' },
    ...{ aa: 'å', ae: 'äæ', dj: 'đ', oe: 'öøœ', th: 'þð', ue: 'ü' },
  }),
);
const PARTS = new RegExp(`${[...SPELLINGS.keys()].filter(({ length }) => length > 1).join('|')}|.`, 'gsu');
/** Apostrophes and hyphens, which people type in many ways or leave out. */
const JOINER = "['‘’ʼʻ`´‐–-]";
const IS_JOINER = new RegExp(JOINER);
const SUFFIX = /^(jr|sr|jun|sen|ii|iii|iv|phd|md)\.?$/i;

/**
 * Returns a regular expression that finds a typed word in a name followed by its `searchForm`: `soren` finds Søren,
 * `schroeder` finds Schröder, and the other way round. It must ignore case, and is valid in JavaScript and PostgreSQL.
 */
export function searchPattern(word: string): string {
  const parts = word.normalize('NFC').toLowerCase().match(PARTS) ?? [];
  return parts.map((part) => (IS_JOINER.test(part) ? ' ?' : patternOf(part))).join(`${JOINER}?`);
}

/**
 * Returns a pattern for LIKE with those characters of a word that have only one spelling. It matches the `searchForm` of
 * every name that `searchPattern` finds, and rules most others out much faster.
 */
export function roughPattern(word: string): string {
  const variable = [...SPELLINGS.keys()].join('');
  const fixed = (searchForm(word).match(/[a-z\d@.]/g) ?? []).filter((letter) => !variable.includes(letter));
  return ['', ...fixed, ''].join('%');
}

function patternOf(part: string): string {
  const letterByLetter = Array.from(searchForm(part), (letter) => anyOf([escape(letter), ...lettersOf(letter)]));
  const whole = part.length > 1 ? lettersOf(part) : [];
  return anyOf([letterByLetter.join(`${JOINER}?`), ...whole, ...spellingsOf(part)]);
}

/** In both cases, because a database may know the case of ASCII letters only. */
function lettersOf(spelling: string): string[] {
  return Array.from(SPELLINGS.get(spelling) ?? '').flatMap((letter) => [letter, letter.toUpperCase()]);
}

function spellingsOf(letter: string): string[] {
  return [...SPELLINGS].flatMap(([spelling, letters]) => (letters.includes(letter) ? spelling : []));
}

const anyOf = (patterns: readonly string[]): string => `(?:${patterns.join('|')})`;
const escape = (letter: string): string => letter.replace(/[$()*+.?[\\\]^{|}]/, '\\$&');

/** Returns text that sorts Łukasz under L, and O’Brien as OBrien. */
export function sortForm(name: string): string {
  return searchForm(name).replace(/[^a-z\d ]/gu, (letter) =>
    IS_JOINER.test(letter) ? '' : (spellingsOf(letter)[0] ?? letter),
  );
}

/**
 * A name is one field, so this is a guess: its last word before any comma, apart from remarks in brackets, numbers and
 * suffixes such as Jr. That is right for both `Anna Müller` and `Müller, Anna`.
 */
export function surnameOf(name: string): string {
  const words = name.replace(/\(.*?\)|,.*/g, ' ').split(' ');
  const named = words.filter((word) => /\p{L}/u.test(word));
  return named.findLast((word, at) => at < 2 || !SUFFIX.test(word)) ?? name;
}
