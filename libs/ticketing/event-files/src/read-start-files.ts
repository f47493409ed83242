/** Reads the event files of a start. One that cannot be read must not stop the others. */
import { statSync } from 'node:fs';
import { parse } from 'node:path';
import { InputError, readInputFile } from '@seatlog/runtime';
import { MAX_EVENT_FILE_BYTES } from './limits.ts';
import { EventFileError, type FileProblem } from './problems.ts';
import { type EventFile, eventFilesIn, readEventFile, readEventFiles } from './read-event-file.ts';

export interface UnreadableFile {
  /** From the line `id` of the file, or else from its name. It only names the event in the report. */
  readonly eventId: string;
  readonly path: string;
  readonly error: InputError;
}

/** Like `readEventFiles`, but returns the files with problems instead of throwing. */
export function readStartFiles(
  paths: readonly string[],
  warn: (warning: FileProblem) => void,
): { readonly events: EventFile[]; readonly unreadable: UnreadableFile[] } {
  try {
    return { events: readEventFiles(paths, warn), unreadable: [] };
  } catch (error) {
    const kinds = paths.map((path) => statSync(path, { throwIfNoEntry: false }));
    if (!(error instanceof InputError) || kinds.includes(undefined)) throw error;
    const files = new Set(paths.flatMap((path, index) => (kinds[index]?.isDirectory() ? eventFilesIn(path) : path)));
    const { readable = [], unreadable = [] } = Object.groupBy([...files].map(check), (each) =>
      each.error === undefined ? 'readable' : 'unreadable',
    );
    // Nothing shows which of two files with the same id is meant, so neither is applied.
    const sameIds = [...Map.groupBy(readable, ({ eventId }) => eventId).values()];
    const single = sameIds.flatMap((same) => (same.length === 1 ? same.map(({ file }) => file) : []));
    return {
      events: readEventFiles(single, warn),
      unreadable: [
        ...unreadable.flatMap(({ file, eventId, error: own }) =>
          own === undefined ? [] : { eventId, path: file, error: own },
        ),
        ...sameIds.flatMap(([first, ...others]) =>
          others.map(({ file, eventId }) => ({
            eventId,
            path: file,
            error: new EventFileError([{ file, line: null, message: `${first?.file} has the same id` }]),
          })),
        ),
      ],
    };
  }
}

function check(file: string): { readonly file: string; readonly eventId: string; readonly error?: InputError } {
  try {
    return { file, eventId: readEventFile(file).details.eventId };
  } catch (error) {
    if (error instanceof InputError) return { file, eventId: eventIdIn(file), error };
    throw error;
  }
}

/** An id has only ASCII characters, so it can be found in any encoding. UTF-16 adds a zero to each. */
function eventIdIn(file: string): string {
  const { name } = parse(file);
  try {
    const bytes = readInputFile(file, { maxBytes: MAX_EVENT_FILE_BYTES }).filter((byte) => byte > 0 && byte < 0x80);
    return /(?:^|"|^\{ *)id"? *: *["']?([\w-]+)/m.exec(Buffer.from(bytes).toString())?.[1] ?? name;
  } catch {
    return name;
  }
}
