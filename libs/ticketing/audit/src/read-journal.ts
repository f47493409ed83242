/** Reads a journal file. A line that the audit cannot use is an error, because skipping it could hide a lost order. */
import { versionProblem } from '@seatlog/booking';
import { CommandError, errorMessage, readTextFile } from '@seatlog/runtime';
import { placeSchema } from '@seatlog/contracts';
import { z } from 'zod';
import { JOURNAL_VERSION, type JournalEntry } from './journal.ts';

/** The file must fit into one string. */
const MAX_JOURNAL_BYTES = 500 * 2 ** 20;

const ids = z.array(z.string());
const buyer = { at: z.number(), userId: z.string(), eventId: z.string() };
const order = { ...buyer, idempotencyKey: z.string() };

/** Journals of release 0.1.0 have `kind` and `why` in place of `type` and `reason`. */
const outcomeSchema = z
  .record(z.string(), z.unknown())
  .transform(({ kind, why, ...outcome }): unknown => ({ type: kind, reason: why, ...outcome }))
  .pipe(
    z.discriminatedUnion('type', [
      z.object({ type: z.literal('accepted'), orderId: z.string(), reservationIds: ids }),
      z.object({ type: z.literal('refused'), status: z.number(), code: z.string() }),
      z.object({ type: z.literal('unknown'), reason: z.string() }),
    ]),
  );

const entrySchema = z.discriminatedUnion('request', [
  z
    .object({
      request: z.literal('reserve'),
      ...order,
      sessionId: z.string().optional(),
      seatIds: ids,
      outcome: outcomeSchema,
    })
    // Release 0.1.0 has no sessions. Its idempotency keys and order ids belong to the user.
    .transform((entry) => ({ ...entry, sessionId: entry.sessionId ?? entry.userId })),
  z.object({ request: z.literal('cancel'), ...order, orderId: z.string(), accepted: z.boolean() }),
  z.object({ request: z.literal('status'), ...order, orderId: z.string(), status: z.string() }),
  placeSchema
    .pick({ state: true, number: true })
    .extend({ request: z.literal('place'), ...buyer, sessionId: z.string(), arrivedAt: z.number(), queueId: z.int() }),
]);

export function readJournal(file: string): readonly JournalEntry[] {
  return readTextFile(file, { maxBytes: MAX_JOURNAL_BYTES })
    .split('\n')
    .flatMap((line, index) => (line.trim() === '' ? [] : [parseEntry(line, `Line ${index + 1} of ${file}`)]));
}

function parseEntry(line: string, place: string): JournalEntry {
  let json: { readonly version?: unknown } | null;
  try {
    json = JSON.parse(line) as typeof json;
  } catch (error) {
    throw new CommandError(`${place} is not JSON: ${errorMessage(error)}`);
  }
  const problem = versionProblem(place, json?.version, JOURNAL_VERSION);
  if (problem !== null) throw new CommandError(problem);
  const { data, error } = entrySchema.safeParse(json);
  if (error === undefined) return data;
  const issues = error.issues.map(({ path, message }) => `${path.join('.') || 'entry'}: ${message}`);
  throw new CommandError(`${place} is not an entry of a journal. ${issues.join('; ')}`);
}
