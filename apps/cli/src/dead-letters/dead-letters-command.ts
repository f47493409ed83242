import { parseArgs } from 'node:util';
import { type DeadLetter, openDatabase, readDeadLetters, resolveDeadLetters } from '@seatlog/booking-database';
import { CommandError, externalServices, layoutDirectory, readRunningStack } from '@seatlog/local-stack';
import { terminalText } from '@seatlog/runtime';

const HELP = `seatlog dead-letters list
seatlog dead-letters replay <key>...
seatlog dead-letters discard <key>...

  list      show reservation records that the worker could not process; the seats of their keys are not sold
  replay    process all records of a key now, after their cause has been corrected
  discard   reject and refund the orders of a key

The key is usually a seat id; - selects records without a key. Both actions put the seats back on sale. Uses DATABASE_URL,
else the running demo.
`;

export async function deadLettersCommand(args: readonly string[], write: (text: string) => unknown): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { help: { type: 'boolean', short: 'h', default: false } },
  });
  const [action, ...keys] = positionals;
  if (values.help) {
    write(HELP);
    return 0;
  }
  if (action !== 'list' && action !== 'replay' && action !== 'discard') throw new CommandError(HELP);
  if ((action === 'list') !== (keys.length === 0)) throw new CommandError(HELP);
  const database = openDatabase({ url: databaseUrl(), applicationName: 'seatlog-dead-letters' });
  try {
    const letters = await readDeadLetters(database);
    if (action === 'list') {
      write(letters.length === 0 ? 'No dead letters\n' : letters.map(describe).join(''));
      return 0;
    }
    for (const name of keys) {
      // The list escapes control characters, so a key that is copied from it has that form.
      const listed =
        letters.find((letter) => letter.key === name) ??
        letters.find((letter) => terminalText(letter.key ?? '-') === name);
      const key = name === '-' ? null : (listed?.key ?? name);
      if (!letters.some((letter) => letter.key === key)) throw new CommandError(`No dead letters with the key ${name}`);
      const { decisions, undecodable } = await resolveDeadLetters(database, key, { action, now: Date.now() });
      write(`${terminalText(name)}: ${decisions.map(({ type }) => type).join(', ') || 'no orders'}\n`);
      for (const letter of undecodable) {
        write(`No order found for this record. Check whether its payment must be refunded:\n${describe(letter)}`);
      }
    }
    return 0;
  } finally {
    await database.destroy();
  }
}

function describe({ key, partition, offset, parkedAt, code, message, event }: DeadLetter): string {
  const order = event === null ? '' : `  ${event.type} of order ${event.orderId}`;
  const line = `${key ?? '-'}  ${partition}@${offset}  ${parkedAt.toISOString()}  ${code}: ${message}${order}`;
  return `${terminalText(line)}\n`;
}

function databaseUrl(): string {
  const demos = ['3-nodes', 'one-node'].map((name) => readRunningStack(layoutDirectory(name)));
  const url = externalServices().databaseUrl ?? demos.find((demo) => demo !== undefined)?.endpoints.databaseUrl;
  if (url === undefined) throw new CommandError('No demo is running. Set DATABASE_URL.');
  return url;
}
