import { createHash } from 'node:crypto';
import type { KafkaClient } from '@seatlog/kafka-client';
import { readEndOffsets, readToEnd } from '@seatlog/load-tests/testing';

interface TopicDigest {
  /** By partition. */
  readonly endOffsets: readonly number[];
  readonly records: number;
  /** Covers partition, offset, timestamp, key, value and headers of the committed records. */
  readonly sha256: string;
}

export type LogDigest = Readonly<Record<string, TopicDigest>>;

/** With `earlier`, reads only its topics, up to its offsets. */
export async function digestLogs(client: KafkaClient, earlier?: LogDigest): Promise<LogDigest> {
  const topics =
    earlier === undefined ? (await client.admin().listTopics()).map(({ name }) => name) : Object.keys(earlier);
  const digests = topics
    .filter((topic) => !topic.startsWith('__'))
    .map(async (topic) => {
      const endOffsets = earlier?.[topic]?.endOffsets ?? (await readEndOffsets(client, topic));
      return [topic, await digestTopic(client, topic, endOffsets)] as const;
    });
  return Object.fromEntries(await Promise.all(digests));
}

async function digestTopic(client: KafkaClient, topic: string, endOffsets: readonly number[]): Promise<TopicDigest> {
  const hex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex');
  const lines: string[] = [];
  await readToEnd(client, topic, endOffsets, ({ records }) => {
    for (const { partition, offset, timestamp, keyBytes, valueBytes, headers } of records) {
      if (offset >= (endOffsets[partition] ?? 0)) continue;
      const content = [hex(keyBytes), hex(valueBytes), headers.map(({ key, value }) => [key, hex(value)])];
      lines.push(JSON.stringify([partition, offset, timestamp, ...content]));
    }
  });
  const sha256 = createHash('sha256').update(lines.toSorted().join('\n')).digest('hex');
  return { endOffsets, records: lines.length, sha256 };
}
