import type { EventOutcome } from '@seatlog/booking-database';
import { terminalText } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { confirm } from '../confirm.ts';

/**
 * Asks before events with orders are moved, and throws unless the answer is yes. Without a terminal it asks nothing,
 * because scripts that apply files must keep working.
 */
export async function confirmMoves(
  context: Context,
  nameOf: (eventId: string) => string,
  dryRun: () => Promise<EventOutcome[]>,
): Promise<void> {
  const { stdin, stdout } = context.terminal;
  if (stdin.isTTY !== true || stdout.isTTY !== true) return;
  const outcomes = await dryRun();
  const moved = outcomes.filter(({ move }) => move !== undefined);
  if (moved.length === 0 || outcomes.some(({ outcome }) => outcome === 'refused')) return;
  for (const { eventId, changes, notes } of moved) {
    context.note(`${eventId} has orders:`);
    context.note(`  ${terminalText(nameOf(eventId))}`);
    for (const line of [...changes, ...notes]) context.note(`  ${terminalText(line)}`);
  }
  const sendsMail = moved.some(({ move }) => move?.endsEvent !== true);
  await confirm(context, `${sendsMail ? 'A mail cannot be taken back. ' : ''}Apply the changes?`);
}
