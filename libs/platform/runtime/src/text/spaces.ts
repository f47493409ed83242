/** White space of any script, and the zero-width characters that come with text copied from web pages. */
const SPACE = /[\s\u0085\u200b\u200e\u200f\u2060]/;
const QUOTE_PAIRS = new Set(['""', "''", '“”', '„“', '‘’']);

function isSpace(character: string): boolean {
  return SPACE.test(character);
}

export function trimSpaces(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && isSpace(text.charAt(start))) start++;
  while (end > start && isSpace(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

/** Removes spaces and one pair of quotes around a value. Docker's `--env-file` and cmd.exe pass quotes on. */
export function bareValue(text: string): string {
  const value = trimSpaces(text);
  const first = value.charAt(0);
  const last = value.charAt(value.length - 1);
  const inner = value.slice(1, -1);
  return value.length >= 2 && QUOTE_PAIRS.has(first + last) && !inner.includes(last) ? trimSpaces(inner) : value;
}
