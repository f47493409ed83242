/** The part of `seatlog doctor` about event files. A start does not fail for a file that it leaves unapplied (E26). */
import { findDemoOfBrokers, readEventPaths } from '@seatlog/demo';
import { eventFilesIn, readEventFiles } from '@seatlog/event-files';
import { applyEventDefinitions, describeDifference, type Difference } from '@seatlog/provisioning';
import { errorMessage, terminalText } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { withDatabase } from '../shop-database.ts';
import type { Finding } from './cluster-checks.ts';
import { databaseUrlOf } from './work-checks.ts';

const warning = ({ message, hint }: Difference): Finding => ({
  status: 'warning',
  message: terminalText(message),
  hint: terminalText(hint),
});

/** Compares the files in EVENTS_FOLDER, or else the demo's. A difference is no failure, because it may be intended. */
export async function checkEventFiles(context: Context): Promise<Finding[]> {
  const databaseUrl = databaseUrlOf(context);
  if (databaseUrl === undefined) return [];
  return withDatabase({ databaseUrl }, async (database): Promise<Finding[]> => {
    const paths = eventPathsOf(context, databaseUrl);
    if (paths.length === 0) return [];
    const findings: Finding[] = [];
    const skip = (message: string): void => void findings.push(warning({ message, hint: 'correct it, and apply it' }));
    const events = readEventFiles(paths, undefined, skip);
    for (const [index, outcome] of (await applyEventDefinitions(database, events, { dryRun: true })).entries()) {
      const difference = describeDifference(outcome, events[index]?.path ?? '');
      if (difference !== null) findings.push(warning(difference));
    }
    return findings.length > 0 ? findings : [{ status: 'ok', message: 'each event file agrees with its event' }];
  }).catch((error: unknown): Finding[] => [
    { status: 'warning', message: `cannot compare the event files with their events: ${errorMessage(error)}` },
  ]);
}

function eventPathsOf(context: Context, databaseUrl: string): readonly string[] {
  const folder = context.terminal.env['EVENTS_FOLDER'];
  if (folder) return eventFilesIn(folder);
  const demo = findDemoOfBrokers(context.properties().get('bootstrap.servers') ?? '');
  return demo?.endpoints.databaseUrl === databaseUrl ? readEventPaths(demo.dataDirectory) : [];
}
