import { createInterface } from 'node:readline';
import type { EventOutcome } from '@seatlog/booking-database';
import { terminalText } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';

/**
 * Asks before events with orders are moved, and throws unless the answer is yes. Without a terminal it asks nothing,
 * because scripts that apply files must keep working.
 */
export async function confirmMoves(context: Context, dryRun: () => Promise<EventOutcome[]>): Promise<void> {
  const { stdin, stdout, stderr } = context.terminal;
  if (stdin.isTTY !== true || stdout.isTTY !== true) return;
  const outcomes = await dryRun();
  const moved = outcomes.filter(({ move }) => move !== undefined);
  if (moved.length === 0 || outcomes.some(({ outcome }) => outcome === 'refused')) return;
  for (const { eventId, changes, notes } of moved) {
    context.note(`${eventId} has orders:`);
    for (const line of [...changes, ...notes]) context.note(`  ${terminalText(line)}`);
  }
  const terminal = createInterface({ input: stdin, output: stderr });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and the end of the input close the terminal without an answer.
    terminal.once('close', () => resolve(''));
    terminal.question('A mail cannot be taken back. Apply the changes? [y/N] ', resolve);
  });
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new OperationError('nothing was changed', 'answer yes, or add --yes');
}
