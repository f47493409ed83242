import { terminalText } from '@seatlog/runtime';

export type Fields = Readonly<Record<string, unknown>>;

/** One line of a dump. `problem` entries describe corrupt data. */
export type DumpEntry =
  | { readonly type: 'batch' | 'record' | 'entry'; readonly fields: Fields }
  | { readonly type: 'problem'; readonly message: string };

/** Fields that Kafka prints as Java's `OptionalLong`. */
const OPTIONAL_FIELDS = new Set(['deleteHorizonMs', 'currentTxnFirstOffset']);

/** Returns the line that kafka-dump-log.sh prints. */
export function dumpLine({ type, fields }: Extract<DumpEntry, { fields: Fields }>): string {
  const pairs = Object.entries(fields).map(([name, value]) => `${name}: ${fieldText(name, value)}`);
  return `${type === 'record' ? '| ' : ''}${terminalText(pairs.join(' '))}\n`;
}

function fieldText(name: string, value: unknown): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return `[${value.join(',')}]`;
  const json = JSON.stringify(value);
  if (OPTIONAL_FIELDS.has(name)) return value === null ? 'OptionalLong.empty' : `OptionalLong[${json}]`;
  return json;
}
