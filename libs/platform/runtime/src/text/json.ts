import { errorMessage } from '../node-errors.ts';
import { InputError } from './input-error.ts';
import { isSpace } from './spaces.ts';
import { terminalText } from './terminal-text.ts';

/** Parses JSON, with any kind of space between tokens. Throws INVALID_LINE, with `source` as the name of the file. */
export function parseJson(text: string, source: string): unknown {
  const json = withPlainSpaces(text);
  if (json.trim() === '') throw new InputError('INVALID_LINE', `${source} is empty`, 'check the path');
  try {
    return JSON.parse(json);
  } catch (error) {
    const [reason = '', position] = errorMessage(error).split(/ (?:in JSON )?at position (\d+)/);
    const line = position === undefined ? '' : `, line ${json.slice(0, Number(position)).split('\n').length}`;
    const hint = 'JSON needs straight double quotes and decimal points, and has no comments or trailing commas';
    throw new InputError('INVALID_LINE', `${source}${line}: ${terminalText(reason)}`, hint);
  }
}

function withPlainSpaces(text: string): string {
  let isInString = false;
  return text.replace(/\\.|"|[^\0-\x7f]/gs, (token) => {
    if (token === '"') isInString = !isInString;
    return !isInString && token.length === 1 && isSpace(token) ? ' ' : token;
  });
}
