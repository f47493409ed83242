import type { EventOutcome } from '@seatlog/booking-database';
import type { EventFile } from '@seatlog/event-files';
import { terminalText } from '@seatlog/runtime';
import { performanceName } from '@seatlog/seating-plans';
import type { Context } from '../context.ts';
import { confirm } from '../confirm.ts';

/** Only a terminal is asked, because scripts that apply files must keep working. */
export const canAsk = ({ terminal }: Context): boolean =>
  terminal.stdin.isTTY === true && terminal.stdout.isTTY === true;

/**
 * Shows what the files would change in existing events, and throws an `OperationError` unless the answer is yes. `plan` is
 * the dry run of the files. Returns the files that were shown.
 */
export async function confirmChanges(
  context: Context,
  files: readonly EventFile[],
  plan: readonly EventOutcome[],
): Promise<EventFile[]> {
  const edits = files.flatMap((file, index) => (plan[index]?.outcome === 'changed' ? { file, ...plan[index] } : []));
  if (edits.length === 0) return [];
  for (const { file, eventId, changes, notes } of edits) {
    context.note(terminalText(`${file.path} would change ${eventId}:`));
    for (const line of [performanceName(file.details), ...changes, ...notes]) context.note(`  ${terminalText(line)}`);
  }
  const sendsMail = edits.some(({ move }) => move !== undefined && move.notified > 0);
  await confirm(context, `${sendsMail ? 'A mail cannot be taken back. ' : ''}Apply the changes?`);
  return edits.map(({ file }) => file);
}
