/**
 * Creates or changes events from their files. All files are checked first, and nothing is stored if one is refused. Then each
 * event is committed by itself, so that no order waits for a whole season (E25). An interrupted call can be repeated.
 */
import {
  type BookingDatabase,
  EVENTS_LOCK,
  readHallSizes,
  refuseDuringReplay,
  repackHall,
} from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import type { EventDetails } from '@seatlog/seating-plans';
import { type EventDefinition, isOverAt, type PackedEvent, packEvent } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import { findExcess } from './catalogue-limits.ts';
import { canonical } from './event-changes.ts';
import { type EventEdit, type EventPlan, planEvent } from './plan-event.ts';
import { withoutTwin } from './twins.ts';
import { type EventWriter, publishUnfinished, writeEvent } from './write-event.ts';
import { inYieldingTransaction } from './yielding-transaction.ts';

const REFUSED_LATE = 'the shop has changed since the files were checked, so this refusal does not stop the other files';
const CHANGED_MEANWHILE = 'somebody has changed the event since these files were based on it';
const PARTLY_WRITTEN = 'some seats are already changed; correct the file, and apply it again';

export interface ApplyProgress {
  /** `storing` means that all files have passed the check. It is repeated after each part of a large hall. */
  readonly type: 'checked' | 'storing' | 'waiting';
  readonly eventId: string;
  /** The number of finished parts. */
  readonly parts?: number;
}

export interface DefinitionOptions {
  /** Only reports what would change. */
  readonly dryRun?: boolean | undefined;
  /** Leaves an event as it is if it exists. */
  readonly onlyNew?: boolean | undefined;
  /** Refuses to change a stored event that has another revision. */
  readonly revision?: number | undefined;
  readonly onProgress?: ((progress: ApplyProgress) => void) | undefined;
  /** Decides what a file changes. By default, the event becomes what the file describes. */
  readonly plan?: (database: BookingDatabase, file: PackedEvent) => Promise<EventPlan>;
}

/** What remains of a plan until all files are checked. The halls of a whole season would not fit in memory unpacked. */
interface Step extends Omit<EventPlan, 'edit' | 'outcome'> {
  outcome: EventOutcome;
  readonly file: PackedEvent;
  /** As `sizeOf` returns it. Undefined if the event does not change. */
  readonly size: number | null | undefined;
  readonly grows: boolean;
  /** The event is new, or gets another name, venue or start. */
  readonly arrives: boolean;
}

/** Throws a `DatabaseBehindError` for a change during a replay. A large hall needs two connections of `database`. */
export async function applyEventDefinitions(
  database: BookingDatabase,
  events: readonly (EventDefinition | PackedEvent)[],
  options: DefinitionOptions = {},
): Promise<EventOutcome[]> {
  const steps = await Array.fromAsync(events, (event) => check(database, packEvent(event), options));
  // Of two twins, the one that arrives is refused.
  const edits = steps.filter(({ size }) => size !== undefined).sort((a, b) => Number(a.arrives) - Number(b.arrives));
  const editedIds = new Set(edits.map(({ outcome }) => outcome.eventId));
  if (edits.length > 0 && options.dryRun !== true) await refuseChange(database, options);
  const accepted: PackedEvent[] = [];
  for (const step of edits) {
    step.outcome = await withoutTwin(database, step, editedIds, accepted);
    if (step.outcome.outcome !== 'refused') accepted.push(step.file);
  }
  const outcomes = await withLimits(database, steps);
  if (options.dryRun === true || outcomes.some(({ refusals }) => refusals.length > 0)) return outcomes;
  // The events that grow are last, because the others may make room.
  for (const [index, step] of [...steps.entries()].sort(([, a], [, b]) => Number(a.grows) - Number(b.grows))) {
    if (step.digest !== undefined) outcomes[index] = await store(database, step, editedIds, options);
  }
  return outcomes;
}

/** The replay would overwrite the change (T15). The demo's own events are exempt, because it cannot start without them. */
async function refuseChange(database: BookingDatabase, { onlyNew }: DefinitionOptions): Promise<void> {
  if (onlyNew !== true) await refuseDuringReplay(database);
}

async function planOf(
  database: BookingDatabase,
  file: PackedEvent,
  { plan, onlyNew, revision }: DefinitionOptions,
): Promise<EventPlan> {
  const planned = await (plan?.(database, file) ?? planEvent(database, file, onlyNew === true));
  if (revision === undefined || !planned.edit?.before || planned.revision === revision) return planned;
  const outcome: EventOutcome = { ...planned.outcome, outcome: 'refused', refusals: [CHANGED_MEANWHILE] };
  return { revision: planned.revision, outcome };
}

async function check(database: BookingDatabase, file: PackedEvent, options: DefinitionOptions): Promise<Step> {
  const { edit, ...plan } = await planOf(database, file, options);
  options.onProgress?.({ type: 'checked', eventId: file.details.eventId });
  const billOf = (each?: EventDetails): string => canonical([each?.name, each?.venue, each?.startsAt, each?.test]);
  const arrives = billOf(edit?.before?.details) !== billOf(file.details);
  return { ...plan, file, arrives, size: edit && sizeOf(edit.event), grows: edit !== undefined && grows(edit) };
}

/** Returns the number of seats that count for the limits, or null for an event that is over. */
function sizeOf({ details, hall }: EventDefinition): number | null {
  return isOverAt(details, Date.now()) ? null : hall.seats.length;
}

function grows({ event, before }: EventEdit): boolean {
  return (sizeOf(event) ?? 0) > ((before && sizeOf(before)) ?? 0);
}

/** Returns the outcomes, in which the events that do not fit are refused. */
async function withLimits(
  database: BookingDatabase,
  steps: readonly Pick<Step, 'outcome' | 'size' | 'grows'>[],
): Promise<EventOutcome[]> {
  if (!steps.some((step) => step.grows)) return steps.map(({ outcome }) => outcome);
  const sizes = new Map(
    steps.flatMap(({ outcome, size }) => (size === undefined ? [] : [[outcome.eventId, size] as const])),
  );
  const excess = findExcess(await readHallSizes(database), sizes);
  return steps.map(({ outcome }) => {
    const refusal = excess.get(outcome.eventId);
    return refusal === undefined
      ? outcome
      : { ...outcome, outcome: 'refused', refusals: [...outcome.refusals, refusal] };
  });
}

function store(
  database: BookingDatabase,
  step: Step,
  editedIds: ReadonlySet<string>,
  options: DefinitionOptions,
): Promise<EventOutcome> {
  const { onProgress } = options;
  const { eventId } = step.outcome;
  const onWait = (): void => onProgress?.({ type: 'waiting', eventId });
  onProgress?.({ type: 'storing', eventId });
  return inYieldingTransaction(database, onWait, async (yielding) => {
    const { transaction } = yielding;
    await sql`SELECT pg_advisory_xact_lock(${EVENTS_LOCK})`.execute(transaction);
    let parts = 0;
    const inOwnTransaction: EventWriter['inOwnTransaction'] = async (work) => {
      const result = await inYieldingTransaction(database, onWait, work);
      parts += 1;
      onProgress?.({ type: 'storing', eventId, parts });
      return result;
    };
    // A change is planned again, because the sale has gone on since the check.
    const plan: EventPlan = step.size === undefined ? step : await planOf(transaction, step.file, options);
    if (plan.edit === undefined) return execute({ ...yielding, inOwnTransaction }, plan);
    await refuseChange(transaction, options);
    const outcome = await withoutTwin(transaction, { ...step, ...plan }, editedIds);
    return execute({ ...yielding, inOwnTransaction }, { ...plan, outcome });
  });
}

async function execute(writer: EventWriter, { outcome, revision, edit, digest }: EventPlan): Promise<EventOutcome> {
  const { transaction } = writer;
  const { eventId } = outcome;
  if (digest === undefined) return outcome;
  if (edit === undefined) {
    await repackHall(transaction, { eventId, revision }, digest);
    return outcome;
  }
  const [limited = outcome] = await withLimits(transaction, [
    { outcome, size: sizeOf(edit.event), grows: grows(edit) },
  ]);
  if (limited.outcome === 'refused') {
    const isPartlyWritten = await publishUnfinished(transaction, eventId);
    return { ...limited, notes: [...limited.notes, REFUSED_LATE, ...(isPartlyWritten ? [PARTLY_WRITTEN] : [])] };
  }
  await writeEvent(writer, edit, digest);
  return outcome;
}
