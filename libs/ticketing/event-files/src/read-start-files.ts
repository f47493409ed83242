/** Reads the event files of a start. One that cannot be read must not stop a shop that already has its event. */
import { statSync } from 'node:fs';
import { parse } from 'node:path';
import { InputError, readInputFile } from '@seatlog/runtime';
import { MAX_EVENT_FILE_BYTES } from './limits.ts';
import type { FileProblem } from './problems.ts';
import { type EventFile, eventFilesIn, readEventFile, readEventFiles } from './read-event-file.ts';

export interface UnreadableFile {
  /** From the line `id` of the file, or else from its name. It only says which event to leave as it is. */
  readonly eventId: string;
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
    const unreadable = [...files].flatMap((file) => {
      const own = errorOf(file);
      if (own === null) return [];
      files.delete(file);
      return { eventId: eventIdIn(file), error: own };
    });
    if (unreadable.length === 0) throw error;
    return { events: readEventFiles([...files], warn), unreadable };
  }
}

function errorOf(file: string): InputError | null {
  try {
    readEventFile(file);
    return null;
  } catch (error) {
    if (error instanceof InputError) return error;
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
