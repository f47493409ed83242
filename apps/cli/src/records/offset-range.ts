import type { ConsumerOptions, KafkaClient, TopicPartition } from '@seatlog/kafka-client';
import { bareValue, parseDate, parseInteger } from '@seatlog/runtime';
import { optionValue } from '../arguments.ts';
import { listOffsets, type OffsetLookup, offsetLookup } from '../partitions.ts';
import { startOfLastRecords } from './last-records.ts';

/** Values of `--offset`. Times are in milliseconds since the epoch. */
export interface OffsetRange {
  /** A negative number counts records from the end of each partition. */
  readonly start?: 'earliest' | 'latest' | number | { readonly time: number };
  readonly endTime?: number;
}

export function parseOffset(typed: string, previous: OffsetRange = {}): OffsetRange {
  const text = bareValue(typed).toLowerCase();
  if (text === 'stored') return previous;
  if (text === 'beginning' || text === 'earliest') return { ...previous, start: 'earliest' };
  if (text === 'end' || text === 'latest') return { ...previous, start: 'latest' };
  if (text.startsWith('s@')) return { ...previous, start: { time: parseTime(text.slice(2)) } };
  if (text.startsWith('e@')) return { ...previous, endTime: parseTime(text.slice(2)) };
  const expected = 'beginning, end, stored, an offset, -n, s@<ms> or e@<ms>';
  return { ...previous, start: optionValue(parseInteger, expected)(text) };
}

/** Milliseconds since the epoch, or a date. */
const parseTime = optionValue((text) =>
  /\d[-/]\d/.test(text) ? Math.max(parseDate(text), 0) : parseInteger(text, { min: 0 }),
);

/** Returns the first offset of each partition, or null if the range has no start, and the offset after the last. */
export async function resolveRange(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  { start, endTime }: OffsetRange,
  settings: ConsumerOptions,
  signal: AbortSignal,
): Promise<{ start: OffsetLookup; end: OffsetLookup }> {
  const admin = client.admin();
  const { isolationLevel = 'read_uncommitted' } = settings;
  const latest = offsetLookup(await admin.listOffsets(partitions, 'latest', { isolationLevel }));
  const atTime = async (time: number): Promise<OffsetLookup> => {
    const found = await listOffsets(admin, partitions, time);
    return (partition) => Math.min(found(partition) ?? Infinity, latest(partition) ?? 0);
  };
  const end = endTime === undefined ? latest : await atTime(endTime);
  if (start === undefined) return { start: () => null, end };
  if (start === 'latest') return { start: latest, end };
  if (typeof start === 'object') return { start: await atTime(start.time), end };
  if (typeof start === 'number' && start < 0)
    return { start: await startOfLastRecords(client, partitions, { count: -start, end, settings, signal }), end };
  const earliest = await listOffsets(admin, partitions, 'earliest');
  if (start === 'earliest') return { start: earliest, end };
  const withinLog: OffsetLookup = (partition) =>
    Math.min(Math.max(start, earliest(partition) ?? 0), latest(partition) ?? 0);
  return { start: withinLog, end };
}
