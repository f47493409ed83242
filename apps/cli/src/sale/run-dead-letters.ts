import { type DeadLetter, openDatabase, readDeadLetters, resolveDeadLetters } from '@seatlog/booking-database';
import { CommandError } from '@seatlog/local-stack';
import { terminalText } from '@seatlog/runtime';
import { findShop } from './shop-database.ts';

export async function runDeadLetters(
  write: (text: string) => void,
  action: 'list' | 'replay' | 'discard',
  keys: readonly string[],
  topic?: string,
): Promise<void> {
  await using database = openDatabase({ url: findShop().databaseUrl, applicationName: 'seatlog-dead-letters' });
  const letters = (await readDeadLetters(database)).filter((letter) => letter.topic === (topic ?? letter.topic));
  if (action === 'list') {
    write(letters.length === 0 ? 'No dead letters\n' : letters.map(describe).join(''));
    return;
  }
  for (const name of new Set(keys)) {
    // The list escapes control characters, so a key that is copied from it has that form.
    const listed =
      letters.find((letter) => letter.key === name) ?? letters.find((letter) => terminalText(letter.key) === name);
    if (listed === undefined) throw new CommandError(`No dead letters with the key ${name}`);
    const options = { action, topic, now: Date.now() };
    const { count, decisions, undecodable } = await resolveDeadLetters(database, listed.key, options);
    write(`${terminalText(name)}: ${decisions.map(({ type }) => type).join(', ') || 'no orders'}\n`);
    const others = count - decisions.length - undecodable.length;
    const outcome = action === 'replay' ? 'published again' : 'discarded';
    if (others > 0) write(`  ${others} ${others === 1 ? 'record' : 'records'} outside reservation-events ${outcome}\n`);
    for (const letter of undecodable) {
      write(`No order found for this record. Check whether its payment must be refunded:\n${describe(letter)}`);
    }
  }
}

function describe({ key, topic, partition, offset, parkedAt, code, message, event }: DeadLetter): string {
  const order = event === null ? '' : `  ${event.type} of order ${event.orderId}`;
  const line = `${key}  ${partition}@${offset}  ${parkedAt.toISOString()}  ${code}: ${message}${order}  (${topic})`;
  return `${terminalText(line)}\n`;
}
