/** The part of `seatlog doctor` about event files. A start does not fail for a file that it leaves unapplied (E26). */
import { existsSync } from 'node:fs';
import type { BookingDatabase, EventOutcome } from '@seatlog/booking-database';
import { eventFilesIn, readStartFiles } from '@seatlog/event-files';
import { applyEventDefinitions, readStartPaths } from '@seatlog/provisioning';
import { errorMessage, terminalText } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { withDatabase } from '../shop-database.ts';
import type { Finding } from './cluster-checks.ts';
import { databaseUrlOf } from './work-checks.ts';

const warning = (message: string, hint: string): Finding => ({
  status: 'warning',
  message: terminalText(message),
  hint: terminalText(hint),
});

/** Compares the files in EVENTS_FOLDER, or else those of the last start. A difference is no failure, because it may be intended. */
export async function checkEventFiles(context: Context): Promise<Finding[]> {
  const databaseUrl = databaseUrlOf(context);
  if (databaseUrl === undefined) return [];
  const folder = context.terminal.env['EVENTS_FOLDER'];
  return withDatabase({ databaseUrl }, async (database) => {
    const paths = folder ? eventFilesIn(folder) : await readStartPaths(database);
    const { here = [], missing = [] } = Object.groupBy(paths, (path) => (existsSync(path) ? 'here' : 'missing'));
    const findings = await compare(database, here);
    if (missing.length === 0) return findings;
    const problem = `cannot find ${counted(missing.length, 'event file')} of the last start, such as ${missing[0]}`;
    return [...findings, warning(problem, 'run doctor on the machine that starts the shop')];
  }).catch((error: unknown): Finding[] => [
    { status: 'warning', message: `cannot compare the event files with their events: ${errorMessage(error)}` },
  ]);
}

async function compare(database: BookingDatabase, paths: readonly string[]): Promise<Finding[]> {
  if (paths.length === 0) return [];
  const { events, unreadable } = readStartFiles(paths, () => {});
  const outcomes = await applyEventDefinitions(database, events, { dryRun: true });
  const findings = [
    ...unreadable.map(({ path, error }) =>
      warning(`the event file ${path} cannot be read: ${error.message}`, 'correct it, and apply it'),
    ),
    ...outcomes.flatMap((outcome, index) => describe(outcome, events[index]?.path ?? '')),
  ];
  return findings.length > 0 ? findings : [{ status: 'ok', message: 'each event file agrees with its event' }];
}

function describe({ eventId, outcome, changes, refusals }: EventOutcome, path: string): Finding[] {
  const apply = `\`seatlog events apply ${path}\``;
  switch (outcome) {
    case 'unchanged':
      return [];
    case 'created':
      return [warning(`the event ${eventId} of the file ${path} is not in the shop`, `${apply} puts it on sale`)];
    case 'refused':
      return [warning(`the file ${path} of ${eventId} is refused: ${refusals.join('; ')}`, 'correct it, and apply it')];
    case 'changed':
      return [
        warning(
          `the file ${path} differs from the event ${eventId}, and would ${changes.join(', and ')}`,
          `to keep the file's version, run ${apply}; to keep the event's, replace the file with that of \`seatlog events export ${eventId}\``,
        ),
      ];
  }
}
