import { errorMessage } from '../node-errors.ts';
import { FileContentError } from './input-error.ts';
import { terminalText } from './terminal-text.ts';

/** Parses JSON. Throws INVALID_LINE, with `source` as the name of the file. */
export function parseJson(text: string, source: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const message = errorMessage(error);
    // Only some of its messages have a position.
    const line = Number(/\(line (\d+) column \d+\)$/.exec(message)?.[1]) || null;
    const hint = 'JSON needs straight double quotes and decimal points, and has no comments or trailing commas';
    throw new FileContentError('INVALID_LINE', { source, line }, { clause: terminalText(message) }, hint);
  }
}
