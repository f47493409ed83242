/** Pages through a topic from its end, and finds records by key, value or header (L15). */
import type { Admin } from '@seatlog/kafka-client';
import type { PartitionSummary, RecordPage, TopicRecord } from '@seatlog/view-contracts';
import { formatValue, preview } from './preview.ts';
import { readRange, type StoredRecord } from './read-range.ts';

const PAGE_SIZE = 20;
/** For all partitions together. The next page continues the search. */
const MAX_SEARCHED = 100_000;
const SEARCH_STEP = 2000;
const MAX_HEADERS = 50;

export interface PageQuery {
  /** A part of the key; empty for all records. All partitions are searched, because new ones move the keys. */
  readonly key: string;
  /** A part of the key, the value or a header. */
  readonly search?: string;
  /** An end offset for each partition, separated by commas. */
  readonly before?: string | undefined;
}

interface Found {
  /** Newest first. */
  readonly records: TopicRecord[];
  /** No record from here to the end of the page was left out. */
  readonly from: number;
  readonly searched: number;
}

export async function readRecordPage(
  admin: Admin,
  partitions: readonly PartitionSummary[],
  { key, search = '', before }: PageQuery,
): Promise<RecordPage> {
  const matches = key === '' && search === '' ? null : matcherOf(key, search);
  const ends = before?.split(',').map(Number);
  const limit = Math.max(PAGE_SIZE, Math.ceil(MAX_SEARCHED / partitions.length));
  const found = await Promise.all(
    partitions.map((summary, index) => {
      const end = Math.min(summary.highWatermark, ends === undefined ? Infinity : (ends[index] ?? 0));
      return readBackwards(admin, summary, matches, [Math.max(summary.logStartOffset, end - limit), end]);
    }),
  );
  // Merges by time, but keeps the order of each partition, whatever timestamps its producers chose.
  const records: TopicRecord[] = [];
  const newest = ({ records: [first] }: Found): number => first?.at ?? -Infinity;
  while (records.length < PAGE_SIZE) {
    const record = found.reduce((one, other) => (newest(other) > newest(one) ? other : one)).records.shift();
    if (record === undefined) break;
    records.push(record);
  }
  const next = found.map(({ records: [first], from }) => (first === undefined ? from : first.offset + 1));
  return {
    records,
    searched: found.reduce((sum, { searched }) => sum + searched, 0),
    older: partitions.some(({ logStartOffset }, index) => (next[index] ?? 0) > logStartOffset) ? next.join(',') : null,
  };
}

/** Ignores case. The page shows JSON indented and headers as `name: value`, so text that is copied from it matches too. */
function matcherOf(keyPart: string, search: string): (record: StoredRecord) => boolean {
  const decoder = new TextDecoder();
  const textOf = (bytes: Uint8Array | null): string => (bytes === null ? '' : decoder.decode(bytes));
  const normalize = (text: string): string => text.toLowerCase().replaceAll(/\s*([:,[\]{}])\s*/g, '$1');
  const wanted = normalize(search);
  const has = (text: string): boolean => normalize(text).includes(wanted);
  return ({ key, value, headers }) =>
    textOf(key).includes(keyPart) &&
    (wanted === '' ||
      has(textOf(key)) ||
      has(textOf(value)) ||
      headers.some((one) => has(`${one.key}:${textOf(one.value)}`)));
}

async function readBackwards(
  admin: Admin,
  summary: PartitionSummary,
  matches: ((record: StoredRecord) => boolean) | null,
  [start, end]: readonly [number, number],
): Promise<Found> {
  const { partition } = summary;
  const records: TopicRecord[] = [];
  let from = end;
  let searched = 0;
  while (from > start && records.length < PAGE_SIZE) {
    const to = from;
    // The steps grow, so that a search for something frequent reads only the end of the partition.
    from = Math.max(start, to - Math.min(SEARCH_STEP, PAGE_SIZE + 3 * (end - to)));
    const step: TopicRecord[] = [];
    for await (const record of readRange(admin, summary, from, to)) {
      searched += 1;
      if (matches?.(record) === false) continue;
      const { offset, timestamp: at, key, value } = record;
      const headers = record.headers
        .slice(0, MAX_HEADERS)
        .map((one) => ({ key: preview(Buffer.from(one.key)), value: preview(one.value) }));
      step.unshift({ partition, offset, at, key: preview(key), value: formatValue(value), headers });
      // One more than a page, to know where the next one begins.
      step.splice(PAGE_SIZE + 1);
    }
    records.push(...step);
  }
  return { records, from, searched };
}
