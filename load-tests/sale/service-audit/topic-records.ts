/**
 * Matches the records of a topic with the buyers of a user's own service. The test does not know their format, so it looks
 * in their bytes for the name of each buyer, their keys and the ids of their orders.
 */
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { readEndOffsets, readToEnd } from '../../faults/checks/read-to-end.ts';
import type { Service } from './check.ts';
import type { Buyer } from './sale.ts';

/** Anything shorter, such as a serial number, could be in a record by chance. */
const MARKS = /[\w-]{12,}/g;
const IS_MARK = /^[\w-]{12,}$/;

export interface TextRecord {
  /** Such as `offset 3 of partition 0`. */
  readonly place: string;
  /** The key, the value and the headers. */
  readonly text: string;
}

export function textRecordOf({ partition, offset, keyBytes, valueBytes, headers }: ConsumedRecord): TextRecord {
  const parts = [keyBytes, valueBytes, ...headers.map(({ value }) => value)];
  const text = parts.map((bytes) => Buffer.from(bytes ?? []).toString('latin1')).join(' ');
  return { place: `offset ${offset} of partition ${partition}`, text };
}

/** Returns a function that reads the records since its previous call, or at first since the start of the sale. */
export function followTopic(log: NonNullable<Service['log']>, topic: string): () => Promise<TextRecord[]> {
  let nextOffsets = log.firstOffsets.get(topic) ?? [];
  return async () => {
    const read: TextRecord[] = [];
    const ends = await readEndOffsets(log.client, topic);
    await readToEnd(log.client, topic, ends, ({ records }) => read.push(...records.map(textRecordOf)), nextOffsets);
    nextOffsets = ends;
    return read;
  };
}

/** Returns a function that finds the buyers whom a text names. */
export function searchFor(buyers: readonly Buyer[]): (text: string) => Set<Buyer> {
  const byMark = new Map<string, Buyer>();
  for (const buyer of buyers) {
    const marks = [buyer.name, ...buyer.purchases.map(({ key }) => key), ...buyer.orders.map(({ orderId }) => orderId)];
    for (const mark of marks) if (IS_MARK.test(mark)) byMark.set(mark, buyer);
  }
  const lengths = [...new Set(byMark.keys().map(({ length }) => length))];
  // In a binary format, the bytes beside a field may look like letters.
  const partsOf = (word: string): string[] =>
    lengths.flatMap((length) =>
      Array.from({ length: word.length - length + 1 }, (_, start) => word.slice(start, start + length)),
    );
  return (text) => {
    const words = (text.match(MARKS) ?? []).flatMap((word) => (byMark.has(word) ? word : partsOf(word)));
    return new Set(words.flatMap((word) => byMark.get(word) ?? []));
  };
}
