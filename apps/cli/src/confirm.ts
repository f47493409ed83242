import { createInterface } from 'node:readline';
import type { Context } from './context.ts';
import { OperationError } from './failures.ts';

/** Asks on the terminal, and throws unless the answer is yes. */
export async function confirm({ terminal: { stdin, stderr } }: Context, question: string): Promise<void> {
  const terminal = createInterface({ input: stdin, output: stderr });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and the end of the input close the terminal without an answer.
    terminal.once('close', () => resolve(''));
    terminal.question(`${question} [y/N] `, resolve);
  });
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new OperationError('nothing was changed', 'answer yes, or add --yes');
}
