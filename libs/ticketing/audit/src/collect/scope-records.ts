/**
 * The records of the log, sorted into the scopes of an audit. An event can have records anywhere after its start, so each
 * scope would otherwise read the log to its end, and the audit would grow with the square of the shop's age.
 *
 * The records wait in a temporary file, because the audit has memory for only one scope.
 */
import { closeSync, mkdtempDisposableSync, openSync, readSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { type KafkaClient, string } from '@seatlog/kafka-client';
import { type OffsetRange, type RawRecord, readRanges } from './read-ranges.ts';
import type { Scope } from './scopes.ts';

/** The records of one batch and one scope in the file. */
interface Chunk {
  readonly position: number;
  readonly length: number;
  /** Null for records that every scope gets. */
  readonly scope: Scope | null;
}

interface TopicCopy {
  readonly chunks: Chunk[];
  /** For each partition, the offsets that have been read. */
  readonly ranges: Map<number, { readonly first: number; readonly end: number }>;
}

export interface TopicToRead {
  readonly name: string;
  readonly ranges: readonly OffsetRange[];
  /** Whether each record of an event names it. */
  readonly namesEvents: boolean;
}

export class ScopeRecords implements Disposable {
  readonly #scopes: ReadonlyMap<string, Scope>;
  readonly #topics = new Map<string, TopicCopy>();
  readonly #file: number;
  #size = 0;

  constructor(scopes: readonly Scope[]) {
    this.#scopes = new Map(scopes.flatMap((scope) => scope.eventIds.map((id) => [id, scope] as const)));
    // The file loses its name at once, so it cannot outlast the process.
    using folder = mkdtempDisposableSync(join(tmpdir(), 'seatlog-audit-'));
    this.#file = openSync(join(folder.path, 'records'), 'a+');
  }

  /** Yields the records within the ranges that may belong to the events, and fetches only those that are new. */
  async *read(client: KafkaClient, topic: TopicToRead, eventIds: readonly string[]): AsyncGenerator<RawRecord[]> {
    const scope = this.#scopes.get(eventIds[0] ?? '');
    const firsts = new Map(topic.ranges.map(({ partition, first }) => [partition, first]));
    for (const chunk of await this.#update(client, topic)) {
      if (chunk.scope !== null && chunk.scope !== scope) continue;
      yield this.#load(chunk).filter(({ partition, offset }) => offset >= (firsts.get(partition) ?? Infinity));
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#file);
  }

  async #update(client: KafkaClient, { name, ranges, namesEvents }: TopicToRead): Promise<readonly Chunk[]> {
    const known = this.#topics.get(name);
    // Scopes come in the order of their age, so this fails only if the log was replaced in the meantime.
    const isUsable = ranges.every(({ partition, first, end }) => {
      const read = known?.ranges.get(partition);
      return read === undefined || (first >= read.first && end >= read.end);
    });
    const copy: TopicCopy = known !== undefined && isUsable ? known : { chunks: [], ranges: new Map() };
    const unread = ranges.map((range) => ({ ...range, first: copy.ranges.get(range.partition)?.end ?? range.first }));
    for await (const records of readRanges(client, name, unread)) {
      const byScope = Map.groupBy(records, (record) => (namesEvents ? this.#scopeOf(record) : null));
      for (const [scope, ofScope] of byScope) if (scope !== undefined) copy.chunks.push(this.#store(ofScope, scope));
    }
    for (const { partition, first, end } of ranges)
      copy.ranges.set(partition, { first: copy.ranges.get(partition)?.first ?? first, end });
    this.#topics.set(name, copy);
    return copy.chunks;
  }

  /** Returns undefined for an event that is not audited. */
  #scopeOf(record: RawRecord): Scope | null | undefined {
    const eventId = uncheckedEventId(record);
    return eventId === null ? null : this.#scopes.get(eventId);
  }

  #store(records: readonly RawRecord[], scope: Scope | null): Chunk {
    const plain = records.map(({ topic, partition, offset, timestamp, valueBytes }) => {
      return { topic, partition, offset, timestamp, valueBytes };
    });
    const bytes = zstdCompressSync(serialize(plain));
    writeFileSync(this.#file, bytes);
    const chunk = { position: this.#size, length: bytes.length, scope };
    this.#size += bytes.length;
    return chunk;
  }

  #load({ position, length }: Chunk): RawRecord[] {
    const bytes = Buffer.allocUnsafe(length);
    readSync(this.#file, bytes, 0, length, position);
    return deserialize(zstdDecompressSync(bytes)) as RawRecord[];
  }
}

/** Returns null if the record names no event. Checking a record costs several times as much as parsing it. */
export function uncheckedEventId({ valueBytes }: RawRecord): string | null {
  try {
    const { eventId } = JSON.parse(string.decode(valueBytes)) as { readonly eventId?: unknown };
    return typeof eventId === 'string' ? eventId : null;
  } catch {
    return null;
  }
}
