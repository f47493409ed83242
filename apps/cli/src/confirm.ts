import { createInterface } from 'node:readline';
import type { Context } from './context.ts';
import { OperationError } from './failures.ts';

/** Asks on the terminal, and throws unless the answer is yes. `refusal` is the message of that error. */
export async function confirm(context: Context, question: string, refusal = 'nothing was changed'): Promise<void> {
  const answer = await ask(context, `${question} [y/N] `);
  if (!/^y(es)?$/i.test(answer)) throw new OperationError(refusal, 'answer yes, or add --yes');
}

export async function ask({ terminal: { stdin, stderr, signal } }: Context, prompt: string): Promise<string> {
  // Outside raw mode, Ctrl-C stays a signal, and stops the whole command.
  const terminal = createInterface({ input: stdin, output: stderr, terminal: false, signal });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and the end of the input close the terminal without an answer.
    terminal.once('close', () => resolve(''));
    terminal.question(prompt, resolve);
  });
  terminal.close();
  return answer.trim();
}
