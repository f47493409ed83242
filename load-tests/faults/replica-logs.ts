/** R3: all replicas of a partition contain the same bytes. The files are streamed, because they can be large. */
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { until } from '@seatlog/local-stack';
import type { FaultTarget } from './fault-target.ts';

/** Base offset and length of a batch. */
const PREFIX_BYTES = 12;
const LENGTH_POSITION = 8;

interface LogSummary {
  bytes: number;
  batches: number;
  indexBytes: number;
  checksum: number;
}

export interface ReplicaComparison {
  readonly differences: readonly string[];
  /** One replica of each partition. */
  readonly logs: readonly Readonly<LogSummary>[];
}

export function segmentFiles(partitionFolder: string, extension: 'log' | 'index'): readonly string[] {
  const names = readdirSync(partitionFolder).filter((name) => name.endsWith(`.${extension}`));
  return names.toSorted().map((name) => join(partitionFolder, name));
}

/** Call it when producers have finished. Waits for up to a minute for followers that are still copying. */
export function compareReplicas(target: FaultTarget): Promise<ReplicaComparison> {
  const { topic } = target.options;
  const compare = async (): Promise<ReplicaComparison> => {
    const differences: string[] = [];
    const logs: LogSummary[] = [];
    for (const { partition, replicas } of await target.partitions()) {
      const copies = await Promise.all(
        replicas.map((id) => summarizeLog(target.cluster.node(id).partitionFolder(topic, partition))),
      );
      const versions = new Set(copies.map(({ bytes, checksum }) => `${bytes} ${checksum}`));
      if (versions.size > 1) differences.push(`the replicas of ${topic}-${partition} differ`);
      logs.push(...copies.slice(0, 1));
    }
    return { differences, logs };
  };
  const ifIdentical = async () => {
    const comparison = await compare();
    return comparison.differences.length === 0 && comparison;
  };
  return until('identical replicas', ifIdentical, { timeoutMs: 60_000, intervalMs: 500 }).catch(compare);
}

async function summarizeLog(partitionFolder: string): Promise<LogSummary> {
  const indexBytes = segmentFiles(partitionFolder, 'index').reduce((sum, file) => sum + statSync(file).size, 0);
  const summary = { bytes: 0, batches: 0, indexBytes, checksum: 0 };
  for (const file of segmentFiles(partitionFolder, 'log')) {
    /** The start of a prefix that continues in the next chunk. */
    let rest: Buffer = Buffer.alloc(0);
    let position = 0;
    for await (const chunk of createReadStream(file, { highWaterMark: 256 * 1024 }) as AsyncIterable<Buffer>) {
      summary.bytes += chunk.length;
      summary.checksum = crc32(chunk, summary.checksum);
      const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      for (; position + PREFIX_BYTES <= bytes.length; summary.batches += 1)
        position += PREFIX_BYTES + bytes.readUInt32BE(position + LENGTH_POSITION);
      rest = bytes.subarray(position);
      position = Math.max(0, position - bytes.length);
    }
  }
  return summary;
}
