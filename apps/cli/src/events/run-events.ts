import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { eventIdSchema } from '@seatlog/booking';
import {
  type CatalogueEvent,
  countSeats,
  type EventOutcome,
  readEvents,
  readHall,
  readLogo,
} from '@seatlog/booking-database';
import { NoDemoError } from '@seatlog/demo';
import {
  type EventFile,
  EventFileError,
  eventJsonSchema,
  exportEvent,
  formatProblem,
  MAX_PLAN_BYTES,
  readEventFiles,
  SCHEMA_FILE,
  checkPlan,
  starterEvent,
} from '@seatlog/event-files';
import { applyEventDefinitions, type ApplyProgress, summarizeEvent } from '@seatlog/provisioning';
import { quoted, readInputFile, terminalText } from '@seatlog/runtime';
import { formatVenueTime, performanceName, saleStateAt } from '@seatlog/seating-plans';
import { endOf, labelOf } from '@seatlog/seating-plans/definitions';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { OperationError, UsageError } from '../failures.ts';
import { table } from '../table.ts';
import { canAsk, confirmChanges } from './confirm-changes.ts';
import { findShop, requireEvent, type Shop, withDatabase } from '../shop-database.ts';

/** A single wait is normal during a sale. */
const WAITS_BEFORE_NOTE = 2;

interface Options {
  readonly data?: string;
  readonly json?: boolean;
}

interface EventsApplyOutput {
  readonly dryRun: boolean;
  readonly events: readonly EventOutcome[];
}

interface ListedEvent extends Omit<CatalogueEvent, 'sections'> {
  readonly state: 'announced' | 'on sale' | 'sale ended' | 'over' | 'cancelled';
  /** For sale, including the sold ones. */
  readonly seats: number;
  readonly sold: number;
}

interface EventsListOutput {
  readonly events: readonly ListedEvent[];
}

interface EventsShowOutput extends ListedEvent {
  readonly sections: readonly { id: string; name: string; seats: number; blocked: number; sold: number }[];
}

export async function initEvent(
  context: Context,
  name: string,
  options: { readonly plan?: string; readonly timeZone?: string },
): Promise<void> {
  const file = /\.ya?ml$/i.test(name) ? name : `${name}.yaml`;
  const eventId = file.replace(/\.ya?ml$/i, '');
  if (!eventIdSchema.safeParse(eventId).success) {
    throw new UsageError(
      `${quoted(name)} is not an event id`,
      'use up to 48 letters, digits, _ and -, such as winter-jazz',
    );
  }
  const { plan: path, timeZone } = options;
  const plan =
    path === undefined
      ? undefined
      : checkPlan({ name: path, bytes: readInputFile(path, { maxBytes: MAX_PLAN_BYTES }) });
  if (plan !== undefined) {
    if (!plan.isSeatList && plan.problems.length > 0) throw new EventFileError(plan.problems);
    for (const problem of [...plan.problems, ...plan.warnings]) context.note(`warning: ${formatProblem(problem)}`);
  }
  const localTimeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const text = starterEvent({ eventId, timeZone, localTimeZone, plan });
  writeNewFiles('.', new Map([[file, text]]));
  writeFileSync(SCHEMA_FILE, `${JSON.stringify(eventJsonSchema(), null, 2)}\n`);
  await print(context, {}, {}, [
    `Wrote ${file}, and ${SCHEMA_FILE} for your editor. Fill in its blanks, such as the name and the start, then run:`,
    '',
    `  seatlog demo --event ${file}      to start a shop with it`,
    `  seatlog events apply ${file}      if the shop is running`,
  ]);
}

/** Reads event files and prints their warnings. */
function readFiles(context: Context, files: readonly string[]): EventFile[] {
  return readEventFiles(files, (warning) => context.note(`warning: ${formatProblem(warning)}`));
}

export async function applyFiles(
  context: Context,
  files: readonly string[],
  options: Options & { readonly dryRun?: boolean; readonly yes?: boolean },
): Promise<void> {
  const { dryRun = false } = options;
  const events = readFiles(context, files);
  const names = new Map(events.map(({ details }) => [details.eventId, performanceName(details)]));
  const nameOf = (eventId: string): string => names.get(eventId) ?? eventId;
  const shop = dryRun && options.data === undefined ? findShopIfAny(context) : findShop(context, options.data);
  let isStoring = false;
  let waits = 0;
  const onProgress = ({ type, eventId }: ApplyProgress): void => {
    isStoring ||= type === 'storing';
    waits = type === 'waiting' ? waits + 1 : 0;
    if (waits === WAITS_BEFORE_NOTE)
      context.note(`${eventId} waits for a lock that another session holds in the database.`);
  };
  const results =
    shop === null
      ? events.map(asNew)
      : await withDatabase(shop, async (database) => {
          const plan = () => applyEventDefinitions(database, events, { dryRun: true });
          if (dryRun) return plan();
          const planned = canAsk(context) && options.yes !== true && options.json !== true ? await plan() : [];
          if (planned.some(({ outcome }) => outcome === 'refused')) return planned;
          await confirmChanges(context, events, planned);
          return applyEventDefinitions(database, events, { onProgress }).catch((error: unknown) => {
            if (isStoring) context.note('Some changes may be stored. Run the command again to apply the rest.');
            throw error;
          });
        });
  const refused = results.flatMap(({ eventId, refusals }) => refusals.map((refusal) => `${eventId}: ${refusal}`));
  const lines = results.flatMap(({ eventId, outcome, seats, changes, notes }) => {
    const isStored = isStoring || (!dryRun && refused.length === 0);
    const verb = isStored || outcome === 'unchanged' || outcome === 'refused' ? outcome : `would be ${outcome}`;
    const link = isStored && shop?.bookingApiUrl ? [`${shop.bookingApiUrl}/hall/${eventId}`] : [];
    // The changes of a new event include its name and its start.
    const name = outcome === 'created' ? [] : [nameOf(eventId)];
    const details = [...name, ...changes, ...notes.map((note) => `note: ${note}`), ...link];
    return [
      `${eventId}: ${verb}, ${seats.toLocaleString('en')} ${seats === 1 ? 'seat' : 'seats'}`,
      ...details.map((line) => `  ${line}`),
    ];
  });
  await print(context, options, { dryRun, events: results } satisfies EventsApplyOutput, lines);
  if (refused.length > 0)
    throw new OperationError(refused.join('\n'), isStoring ? 'all other files were applied' : 'nothing was changed');
}

function findShopIfAny(context: Context): Shop | null {
  try {
    return findShop(context);
  } catch (error) {
    if (!(error instanceof NoDemoError)) throw error;
    context.note('No demo is running and DATABASE_URL is not set, so only the files were checked.');
    return null;
  }
}

function asNew({ details, hall }: EventFile): EventOutcome {
  return {
    eventId: details.eventId,
    outcome: 'created',
    seats: hall.prices.size,
    changes: summarizeEvent({ details, hall: hall.unpack() }),
    refusals: [],
    notes: [],
  };
}

export async function listEvents(context: Context, options: Options & { readonly all?: boolean }): Promise<void> {
  const events = await withDatabase(findShop(context, options.data), async (database) => {
    const stored = await readEvents(database, { includeOver: options.all });
    const counts = Map.groupBy(
      await countSeats(
        database,
        stored.map(({ eventId }) => eventId),
      ),
      ({ eventId }) => eventId,
    );
    return stored.map((event) => toListed(event, counts.get(event.eventId) ?? []));
  });
  const rows = events.map(({ eventId, name, startsAt, timeZone, state, seats, sold, test }) => [
    eventId,
    formatVenueTime(startsAt, timeZone),
    `${state}${test ? ', test' : ''}`,
    seats,
    sold,
    name,
  ]);
  await print(
    context,
    options,
    { events } satisfies EventsListOutput,
    table({ ID: 0, STARTS: 0, STATE: 0, SEATS: 0, SOLD: 0, NAME: 0 }, rows),
  );
}

export async function showEvent(context: Context, eventId: string, options: Options): Promise<void> {
  const { details, hall, counts } = await withDatabase(findShop(context, options.data), async (database) => ({
    details: await requireEvent(database, eventId),
    hall: await readHall(database, eventId),
    counts: await countSeats(database, [eventId]),
  }));
  const bySection = new Map(counts.map((count) => [count.section, count]));
  const sections = hall.sections.map((section) => {
    const { seats = 0, blocked = 0, sold = 0 } = bySection.get(section.name) ?? {};
    return { id: section.name, name: labelOf(section), seats, blocked, sold };
  });
  const output: EventsShowOutput = { ...toListed(details, counts), sections };
  await print(context, options, output, [
    `${eventId}: ${output.state}, ${output.sold} of ${counted(output.seats, 'seat')} sold`,
    ...summarizeEvent({ details, hall }).map((line) => `  ${line}`),
    '',
    ...table(
      { SECTION: 0, ID: 0, SEATS: 0, SOLD: 0, BLOCKED: 0 },
      sections.map(({ name, id, seats, sold, blocked }) => [name, id, seats, sold, blocked]),
    ),
  ]);
}

export async function exportFiles(context: Context, eventId: string, folder: string, options: Options): Promise<void> {
  const files = await withDatabase(findShop(context, options.data), async (database) => {
    const details = {
      ...(await requireEvent(database, eventId)),
      logoFile: (await readLogo(database, eventId))?.bytes,
    };
    return exportEvent({ details, hall: await readHall(database, eventId) });
  });
  writeNewFiles(folder, files);
  await print(
    context,
    {},
    {},
    [...files.keys()].map((name) => `Wrote ${join(folder, name)}`),
  );
}

function toListed(
  { sections: _sections, ...event }: CatalogueEvent,
  counts: readonly { seats: number; sold: number }[],
): ListedEvent {
  const total = (key: 'seats' | 'sold'): number => counts.reduce((sum, count) => sum + count[key], 0);
  return { ...event, state: stateOf(event, new Date()), seats: total('seats'), sold: total('sold') };
}

function stateOf(event: Omit<CatalogueEvent, 'sections'>, now: Date): ListedEvent['state'] {
  const ended = now < endOf(event) ? 'sale ended' : 'over';
  const names = { 'not-started': 'announced', open: 'on sale', ended, cancelled: 'cancelled' } as const;
  return names[saleStateAt(event, now.getTime())];
}

function writeNewFiles(folder: string, files: ReadonlyMap<string, string | Uint8Array>): void {
  const existing = [...files.keys()].map((name) => join(folder, name)).find((path) => existsSync(path));
  if (existing !== undefined)
    throw new OperationError(`${existing} exists`, `rename or delete ${basename(existing)} first`);
  mkdirSync(folder, { recursive: true });
  for (const [name, content] of files) writeFileSync(join(folder, name), content, { flag: 'wx' });
}

function print(context: Context, { json }: Options, data: object, lines: readonly string[]): Promise<void> {
  return context.write(
    json === true ? `${JSON.stringify(data)}\n` : lines.map((line) => `${terminalText(line)}\n`).join(''),
  );
}
