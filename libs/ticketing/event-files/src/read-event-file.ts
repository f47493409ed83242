import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { InputError, readInputFile } from '@seatlog/runtime';
import { endOf, type PackedEvent, packEvent } from '@seatlog/seating-plans/definitions';
import { MAX_EVENT_FILE_BYTES, MAX_PLAN_BYTES } from './limits.ts';
import { type ParsedEvent, parseEvent, PlanMismatchError } from './parse-event.ts';
import { EventFileError, type FileProblem } from './problems.ts';

export const DEMO_EVENTS_FOLDER = join(import.meta.dirname, '../../../../examples/events');
/** The year in the files of the demo. */
const DEMO_YEAR = 2030;

/** Reads an event file and the plan that it names. Throws an `InputError`. */
export function readEventFile(path: string): ParsedEvent {
  return parseEvent({ name: path, bytes: readInputFile(path, { maxBytes: MAX_EVENT_FILE_BYTES }) }, (named) => {
    const name = isAbsolute(named) ? named : join(dirname(path), named);
    return { name, bytes: readInputFile(name, { maxBytes: MAX_PLAN_BYTES }) };
  });
}

/** Returns the YAML files of a folder. Hidden ones are omitted, because macOS and Kubernetes add their own. */
export function eventFilesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => /^[^.].*\.ya?ml$/i.test(name));
  return names.sort().map((name) => join(folder, name));
}

export type EventFile = PackedEvent & Pick<ParsedEvent, 'warnings'> & { readonly path: string };

/**
 * Reads files and folders, and throws the problems of all of them together. The halls are packed, because there may be
 * thousands. A file that no longer fits its plan is left out with a warning if its event is over, unless it was named alone.
 * With `skip`, a file with problems is passed to that function, and does not stop the others. A wrong path still throws.
 */
export function readEventFiles(
  paths: readonly string[],
  warn: (warning: FileProblem) => void = () => {},
  skip?: (message: string) => void,
): EventFile[] {
  const files = paths.flatMap((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
    const found = eventFilesIn(path);
    if (found.length > 0) return found;
    throw new InputError('FILE_NOT_FOUND', `${path} has no event files`, 'their names end in .yaml');
  });
  const isSeason = files.some((file) => file !== paths[0]);
  const problems: FileProblem[] = [];
  const refuse = (file: string, error: InputError): void => {
    if (skip !== undefined && existsSync(file)) skip(`the event file ${file} cannot be used: ${error.message}`);
    else if (error instanceof EventFileError) problems.push(...error.problems);
    else throw error;
  };
  const read: EventFile[] = [];
  for (const file of new Set(files)) {
    try {
      const parsed = readEventFile(file);
      read.push({ ...packEvent(parsed), warnings: parsed.warnings, path: file });
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      if (isSeason && error instanceof PlanMismatchError && endOf(error.details).getTime() <= Date.now()) {
        const message = `the event is over, and its file does not fit the plan, so it is not applied (${error.problems[0]?.message})`;
        warn({ file, line: null, message });
      } else refuse(file, error);
    }
  }
  // Nothing shows which of two files with the same id is meant, so neither is used.
  const events = [...Map.groupBy(read, ({ details }) => details.eventId).values()].flatMap((same) => {
    for (const { path: file } of same.slice(1))
      refuse(file, new EventFileError([{ file, line: null, message: `${same[0]?.path} has the same id` }]));
    return same.length === 1 ? same : [];
  });
  if (problems.length > 0) throw new EventFileError(problems);
  for (const event of events) for (const warning of event.warnings) warn(warning);
  return events;
}

/** The dates move by whole years, because a new demo must have its events in the future. */
export function readDemoEvents(now = new Date()): PackedEvent[] {
  const years = Math.max(0, now.getUTCFullYear() + 2 - DEMO_YEAR);
  const later = (time: Date): Date => new Date(new Date(time).setUTCFullYear(time.getUTCFullYear() + years));
  return readEventFiles([DEMO_EVENTS_FOLDER]).map(({ details, hall }) => ({
    details: {
      ...details,
      startsAt: later(details.startsAt),
      endsAt: details.endsAt && later(details.endsAt),
      saleEndsAt: later(details.saleEndsAt),
      refundableUntil: later(details.refundableUntil),
    },
    hall,
  }));
}
