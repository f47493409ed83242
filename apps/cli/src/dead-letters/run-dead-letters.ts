import { type DeadLetter, DeadLetterRepository, openDatabase } from '@seatlog/booking-database';
import { CommandError, terminalText } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { counted } from '../counted.ts';
import { UsageError } from '../failures.ts';
import { confirm } from '../confirm.ts';
import { findShop, withDatabase } from '../shop-database.ts';

interface DiscardOptions {
  readonly topic?: string;
  readonly dryRun?: true;
  readonly yes?: true;
}

export async function runDeadLetters(
  context: Context,
  action: 'list' | 'replay' | 'discard',
  keys: readonly string[],
  topic?: string,
): Promise<void> {
  const { databaseUrl } = findShop(context);
  await using database = openDatabase({ url: databaseUrl, applicationName: 'seatlog-dead-letters' });
  const deadLetters = new DeadLetterRepository(database);
  if (action === 'list') {
    let isEmpty = true;
    for await (const page of deadLetters.readDeadLetterPages({ topic })) {
      isEmpty = false;
      context.print(page.map(describe).join(''));
    }
    if (isEmpty) context.print('No dead letters\n');
    return;
  }
  for (const name of new Set(keys)) {
    const key = await findKey(deadLetters, name, topic);
    const options = { action, topic, now: Date.now() };
    const { count, decisions, undecodable } = await deadLetters.resolveDeadLetters(key, options);
    context.print(`${terminalText(name)}: ${decisions.map(({ type }) => type).join(', ') || 'no orders'}\n`);
    const others = count - decisions.length - undecodable.length;
    const outcome = action === 'replay' ? 'published again' : 'discarded';
    if (others > 0) context.print(`  ${counted(others, 'record')} outside reservation-events ${outcome}\n`);
    for (const letter of undecodable) {
      context.print(`No order found for this record. Check whether its payment must be refunded:\n${describe(letter)}`);
    }
  }
}

/** The list escapes control characters, so a key that is copied from it has that form. */
async function findKey(deadLetters: DeadLetterRepository, name: string, topic?: string): Promise<string> {
  for await (const page of deadLetters.readDeadLetterPages({ topic, key: name })) if (page.length > 0) return name;
  for await (const page of deadLetters.readDeadLetterPages({ topic })) {
    const listed = page.find(({ key }) => terminalText(key) === name);
    if (listed !== undefined) return listed.key;
  }
  throw new CommandError(`No dead letters with the key ${name}`);
}

export function discardForeign(context: Context, options: DiscardOptions): Promise<void> {
  return withDatabase(findShop(context), async (database) => {
    const deadLetters = new DeadLetterRepository(database);
    const { topics, kept, lastId } = await deadLetters.planForeignRecords(options.topic);
    for (const { topic, count, example } of topics)
      await context.write(`${topic}: ${counted(count, 'foreign record')}, such as "${terminalText(example)}"\n`);
    if (kept > 0) await context.write(`${kept} other dead ${kept === 1 ? 'letter stays' : 'letters stay'} parked.\n`);
    if (topics.length === 0) return context.write('No foreign records are parked.\n');
    if (options.dryRun) return context.write('Dry run: nothing has changed.\n');
    if (!options.yes) {
      if (context.terminal.stdin.isTTY !== true) throw new UsageError('nothing was discarded', 'add --yes');
      await confirm(context, 'The shop will never process the foreign records. Discard them?');
    }
    const count = await deadLetters.discardForeignRecords({ topic: options.topic, lastId, now: Date.now() });
    await context.write(`Discarded ${counted(count, 'foreign record')}.\n`);
  });
}

function describe({ key, topic, partition, offset, parkedAt, code, message, event }: DeadLetter): string {
  const order = event === null ? '' : `  ${event.type} of order ${event.orderId}`;
  const line = `${key}  ${partition}@${offset}  ${parkedAt.toISOString()}  ${code}: ${message}${order}  (${topic})`;
  return `${terminalText(line)}\n`;
}
