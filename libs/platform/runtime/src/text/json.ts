import { errorMessage } from '../node-errors.ts';
import { FileContentError } from './input-error.ts';
import { isSpace } from './spaces.ts';
import { terminalText } from './terminal-text.ts';

/** Parses JSON, with any kind of space between tokens. Throws INVALID_LINE, with `source` as the name of the file. */
export function parseJson(text: string, source: string): unknown {
  const json = withPlainSpaces(text);
  if (json.trim() === '')
    throw new FileContentError('INVALID_LINE', { source }, { predicate: 'is empty' }, 'check the path');
  try {
    return JSON.parse(json);
  } catch (error) {
    const [reason = '', position] = errorMessage(error).split(/ (?:in JSON )?at position (\d+)/);
    const end = position === undefined ? endOfValidStart(json.trimEnd()) : Number(position);
    const line = position === undefined && !json.includes('\n') ? null : json.slice(0, end).split('\n').length;
    const hint = 'JSON needs straight double quotes and decimal points, and has no comments or trailing commas';
    throw new FileContentError('INVALID_LINE', { source, line }, { clause: terminalText(reason) }, hint);
  }
}

/** `JSON.parse` has no position for an unexpected token or end. This bisection finds a position in the faulty line. */
function endOfValidStart(json: string): number {
  let valid = 0;
  let faulty = json.length;
  while (json.slice(valid, faulty - 1).includes('\n')) {
    const middle = Math.floor((valid + faulty) / 2);
    if (hasUnexpectedToken(json.slice(0, middle))) faulty = middle;
    else valid = middle;
  }
  return valid;
}

function hasUnexpectedToken(json: string): boolean {
  try {
    JSON.parse(json);
    return false;
  } catch (error) {
    return errorMessage(error).startsWith('Unexpected token');
  }
}

function withPlainSpaces(text: string): string {
  if (!/[^\0-\x7f]/.test(text)) return text;
  let isInString = false;
  return text.replace(/\\.|"|[^\0-\x7f]/gs, (token) => {
    if (token === '"') isInString = !isInString;
    return !isInString && token.length === 1 && isSpace(token) ? ' ' : token;
  });
}
