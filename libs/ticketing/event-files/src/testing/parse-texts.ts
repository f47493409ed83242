import { InputError } from '@seatlog/runtime';
import { type ParsedEvent, parseEvent } from '../parse-event.ts';

export const HEAD = 'id: gala\nname: Gala\ntimeZone: Europe/Berlin\nstartsAt: 2999-03-01 20:00\ncurrency: EUR\n';

/** Fills in the blanks of a file of `events init`, except for its prices. */
export function filledIn(starter: string, currency = 'EUR'): string {
  return starter
    .replace(/^name: $/m, 'name: Gala')
    .replace(/^timeZone: $/m, 'timeZone: UTC')
    .replace(/^startsAt: $/m, 'startsAt: 2999-03-01 20:00')
    .replace(/^currency: $/m, `currency: ${currency}`);
}

type Files = Readonly<Record<string, string | Uint8Array>>;

/** Parses `gala.yaml`, which names the other files. */
export function parseTexts(yaml: string, files: Files = {}): ParsedEvent {
  const toFile = (name: string, content: string | Uint8Array) => ({ name, bytes: Buffer.from(content) });
  return parseEvent(toFile('gala.yaml', yaml), (name) => {
    const content = files[name];
    if (content === undefined) throw new InputError('FILE_NOT_FOUND', `${name} does not exist`, 'check the path');
    return toFile(name, content);
  });
}

/** Returns one line per problem. */
export function problemsOf(yaml: string, files: Files = {}): string[] {
  try {
    parseTexts(yaml, files);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.problem.split('\n');
  }
}
