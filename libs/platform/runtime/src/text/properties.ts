import { InputError, inputAt, quoted } from './input-error.ts';
import { isSpace, trimSpaces } from './spaces.ts';

interface LogicalLine {
  /** 1-based number of its first line in the file. */
  readonly number: number;
  readonly text: string;
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };
const NAME_AND_VALUE = 'write name=value, or begin a comment with #';

/**
 * Parses Java properties, the format of `server.properties`: `key=value`, `key: value` or `key value`; comments begin
 * with `#` or `!`; a backslash at the end of a line continues it; \t \n \r \f \uXXXX and escaped characters are
 * supported. The last value of a key wins. Java takes any line for a property; here a line that does not look like
 * one throws INVALID_LINE, with `source` as the name of the file. Messages omit values, which may be passwords.
 */
export function parseProperties(text: string, source = 'properties'): Map<string, string> {
  const lines = logicalLines(text, source);
  return new Map(lines.map((line) => inputAt(`${source}, line ${line.number}`, () => splitPair(line.text))));
}

function invalidLine(problem: string, hint: string): InputError {
  return new InputError('INVALID_LINE', problem, hint);
}

function endsInBackslash(line: string): boolean {
  let count = 0;
  while (line.charAt(line.length - 1 - count) === '\\') count++;
  return count % 2 === 1;
}

/** Drops comments and blank lines, and joins continued lines. A comment is never continued. */
function logicalLines(text: string, source: string): LogicalLine[] {
  const lines: LogicalLine[] = [];
  const rawLines = text.split(/\r\n|[\r\n\u0085\u2028\u2029]/);
  let parts: string[] = [];
  for (const [index, raw] of rawLines.entries()) {
    const line = trimSpaces(raw);
    if (parts.length === 0 && (line === '' || line.startsWith('#') || line.startsWith('!'))) continue;
    const next = rawLines[index + 1];
    const isContinued = endsInBackslash(line);
    if (isContinued && !raw.endsWith('\\') && next && !isSpace(next.charAt(0))) {
      const problem = `${source}, line ${index + 1}: a space follows the backslash at the end of the line`;
      throw invalidLine(problem, 'remove the space to continue the line, or else the backslash');
    }
    parts.push(isContinued ? line.slice(0, -1) : line);
    if (isContinued && next !== undefined) continue;
    const joined = trimSpaces(parts.join(''));
    if (joined !== '') lines.push({ number: index + 2 - parts.length, text: joined });
    parts = [];
  }
  return lines;
}

function splitPair(line: string): [key: string, value: string] {
  let end = 0;
  while (end < line.length && !'=:'.includes(line.charAt(end)) && !isSpace(line.charAt(end))) {
    end += line.charAt(end) === '\\' ? 2 : 1;
  }
  const key = line.slice(0, end);
  const rest = trimSpaces(line.slice(end));
  const hasSeparator = rest.startsWith('=') || rest.startsWith(':');
  const value = hasSeparator ? trimSpaces(rest.slice(1)) : rest;
  if (key === '') throw invalidLine('the name of the property is missing', NAME_AND_VALUE);
  if (!hasSeparator && !isPairWithoutSeparator(key, value)) {
    throw invalidLine('the line is not a property', `${NAME_AND_VALUE}; a continued line needs \\ at its end`);
  }
  if (!/^[\p{L}\p{N}_]/u.test(key) || /[^\p{L}\p{N}_.$/\\=:@*[\] -]/u.test(key)) {
    throw invalidLine(`${quoted(key)} is not the name of a property`, NAME_AND_VALUE);
  }
  if (/^[a-z]\\?:\\[^\\]/i.test(value) && /\.(?:location|dirs?|file|path)$/.test(key)) {
    throw invalidLine(`the backslashes in the path of ${key} are escape characters`, 'write / or \\\\ instead');
  }
  return [unescape(key), unescape(value).trimEnd()];
}

/** Distinguishes `acks all` and `broker.rack` from a title, a sentence or `export NAME=value`. */
function isPairWithoutSeparator(key: string, value: string): boolean {
  if (/^\w[\w-]*\.\w/.test(key)) return true;
  return /^[a-z]+$/.test(key) && value !== '' && !/=|[^,\s]\s+[^,\s]/.test(value);
}

function unescape(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|(.)|$)/g, (_whole, hex?: string, character?: string) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
    if (character === 'u') throw invalidLine('\\u is not followed by four hex digits', 'write a backslash as \\\\');
    return character === undefined ? '' : (ESCAPES[character] ?? character);
  });
}
