import { DEFAULT_SEATS_PER_ORDER } from '@seatlog/booking';
import { decodeText, FileContentError, formatSize } from '@seatlog/runtime';
import { type EventDetails } from '@seatlog/seating-plans';
import { endOf, type EventDefinition } from '@seatlog/seating-plans/definitions';
import { buildHall } from './build-hall.ts';
import type { DraftPlan } from './draft.ts';
import type { EventSettings } from './event-schema.ts';
import { readEventSettings } from './event-settings.ts';
import { readInlineSections } from './inline-sections.ts';
import { MAX_EVENT_FILE_BYTES, MAX_LINES, MAX_PLAN_BYTES } from './limits.ts';
import { describeLogo } from './logo.ts';
import { isPretixPlan, readPretixPlan } from './pretix-plan.ts';
import { EventFileError, type FileProblem, Problems, type Source } from './problems.ts';
import { readSeatList } from './seat-list.ts';
import { parseVenueTime } from './times.ts';

const LF = 0x0a;
const CR = 0x0d;
/** The first bytes of `.xlsx`, `.ods` and `.numbers`, which are ZIP archives, and of `.xls`. */
const WORKBOOK = /^(504b0304|d0cf11e0)$/;

export interface InputFile {
  /** As messages show it. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Returns a file that the event file names, or throws an `InputError`. */
export type OpenFile = (path: string) => InputFile;

export interface ParsedEvent extends EventDefinition {
  /** Parts of the files that were not used. */
  readonly warnings: readonly FileProblem[];
}

/** An event file and its plan are valid by themselves, but do not fit. For example, the file blocks a seat that the plan lacks. */
export class PlanMismatchError extends EventFileError {
  readonly details: EventDetails;

  constructor(problems: readonly FileProblem[], details: EventDetails) {
    super(problems);
    this.details = details;
  }
}

/** Throws an `EventFileError` with all problems that it finds. */
export function parseEvent(file: InputFile, open: OpenFile): ParsedEvent {
  const problems = new Problems();
  const { settings, source } = inFile(file, MAX_EVENT_FILE_BYTES, (text) =>
    readEventSettings(text, file.name, problems),
  );
  const details = { ...readDetails(settings, source, problems), ...readOrganiser(settings, source, problems, open) };
  const plan = readPlan(settings, source, problems, open);
  problems.throwIfAny();
  try {
    return { details, hall: buildHall(plan, { settings, source, problems }), warnings: problems.warnings };
  } catch (error) {
    if (!(error instanceof EventFileError) || settings.plan === undefined) throw error;
    throw new PlanMismatchError(error.problems, details);
  }
}

/** Decodes a file, and gives the errors of the shared readers the form of the others. */
export function inFile<Value>({ name, bytes }: InputFile, maxBytes: number, read: (text: string) => Value): Value {
  try {
    if (WORKBOOK.test(Buffer.from(bytes.subarray(0, 4)).toString('hex'))) {
      const hint = 'open it in a spreadsheet, and save the seats as a CSV file, which Excel calls "CSV UTF-8"';
      throw new FileContentError('FILE_NOT_TEXT', { source: name }, { predicate: 'is a workbook or an archive' }, hint);
    }
    if (bytes.length <= maxBytes && countLines(bytes) <= MAX_LINES) return read(decodeText(bytes, name));
    const predicate = `is larger than the limit of ${bytes.length > maxBytes ? formatSize(maxBytes) : `${MAX_LINES} lines`}`;
    throw new FileContentError('FILE_TOO_LARGE', { source: name }, { predicate }, 'use a smaller file');
  } catch (error) {
    if (!(error instanceof FileContentError)) throw error;
    throw new EventFileError([{ file: name, line: error.line, message: `${error.reason}; ${error.hint}` }]);
  }
}

function countLines(bytes: Uint8Array): number {
  let lines = 1;
  for (let at = 0; at < bytes.length; at++) if (bytes[at] === LF || (bytes[at] === CR && bytes[at + 1] !== LF)) lines++;
  return lines;
}

function readDetails(settings: EventSettings, source: Source, problems: Problems): EventDetails {
  const { id, name, venue, timeZone, currency, maxSeatsPerOrder = DEFAULT_SEATS_PER_ORDER, test = false } = settings;
  const names = ['startsAt', 'endsAt', 'saleStartsAt', 'saleEndsAt', 'refundableUntil'] as const;
  const [startsAt, endsAt = null, saleStartsAt = null, saleEndsAt, refundableUntil] = names.map((setting) => {
    const text = settings[setting];
    return text === undefined
      ? undefined
      : problems.attempt({ source, at: [setting] }, setting, () => parseVenueTime(text, timeZone));
  });
  const start = startsAt ?? new Date(Number.NaN);
  const times = {
    startsAt: start,
    endsAt,
    saleStartsAt,
    saleEndsAt: saleEndsAt ?? start,
    refundableUntil: refundableUntil ?? start,
  };
  const refuse = (setting: string, problem: string): void =>
    problems.add({ source, at: [setting] }, `${setting} ${problem}`);
  if (endsAt !== null && endsAt <= start) refuse('endsAt', 'is not after startsAt');
  else {
    for (const setting of ['saleEndsAt', 'refundableUntil'] as const) {
      if (times[setting] > endOf(times))
        refuse(setting, 'is after the end of the event; correct it, or set a later endsAt');
    }
  }
  if (saleStartsAt !== null && saleStartsAt >= times.saleEndsAt)
    refuse('saleStartsAt', 'is not before the end of the sale');
  const texts = { name, venue: venue ?? null, description: settings.description ?? null };
  const { requireContact = false } = settings;
  return { eventId: id, ...texts, timeZone, ...times, currency, maxSeatsPerOrder, requireContact, test };
}

function readOrganiser(
  { organiser }: EventSettings,
  source: Source,
  problems: Problems,
  open: OpenFile,
): Pick<EventDetails, 'organiser' | 'logoFile'> {
  if (organiser === undefined) return { organiser: null };
  const { logo: path, ...texts } = organiser;
  if (path === undefined) return { organiser: texts };
  const withLogo = problems.attempt({ source, at: ['organiser', 'logo'] }, 'organiser.logo', () => {
    const { bytes } = open(path.replaceAll('\\', '/'));
    return { organiser: { ...texts, logo: describeLogo(path, bytes) }, logoFile: bytes };
  });
  return withLogo ?? { organiser: texts };
}

function readPlan(settings: EventSettings, source: Source, problems: Problems, open: OpenFile): DraftPlan {
  const read = (
    setting: 'plan' | 'drawing',
    parse: (text: string, name: string) => DraftPlan,
  ): DraftPlan | undefined => {
    const path = settings[setting];
    const file =
      path === undefined
        ? undefined
        : problems.attempt({ source, at: [setting] }, setting, () => open(path.replaceAll('\\', '/')));
    return file && inFile(file, MAX_PLAN_BYTES, (text) => parse(text, file.name));
  };
  const refuse = (setting: 'columns' | 'drawing', problem: string): void => {
    if (settings[setting] !== undefined) problems.add({ source, at: [setting] }, `${setting} ${problem}`);
  };
  const empty: DraftPlan = { seats: [], categories: [], areas: [] };
  if (settings.plan === undefined) {
    refuse('columns', 'needs a CSV file as the plan');
    refuse('drawing', 'needs a CSV file as the plan');
    return { ...empty, seats: readInlineSections(settings, source, problems) };
  }
  for (const [index, { name: _name, id: _id, aisles: _aisles, ...others }] of (settings.sections ?? []).entries()) {
    for (const name of Object.keys(others))
      problems.add({ source, at: ['sections', index, name] }, `${name} cannot be used together with plan`);
  }
  const pretix = (text: string, name: string): DraftPlan => readPretixPlan(text, name, problems);
  const plan = read('plan', (text, name) => {
    if (isPretixPlan(text, name)) {
      refuse('columns', 'needs a CSV file as the plan');
      refuse('drawing', 'needs a CSV file as the plan');
      return pretix(text, name);
    }
    const list = readSeatList(text, name, { currency: settings.currency, columns: settings.columns ?? {} }, problems);
    return { ...(read('drawing', pretix) ?? empty), ...list };
  });
  return plan ?? empty;
}
