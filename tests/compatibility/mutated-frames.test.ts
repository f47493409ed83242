// @module-tag long
/** Whatever the broker accepts, consumers must be able to read. librdkafka takes part if `kcat` is on the PATH. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { createClient } from '@seatlog/kafka-client';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createUniqueTopic, IntegrationCluster } from '../client/test-cluster.ts';
import { mutatedBatches, RECORDS_PER_BATCH } from './mutated-frames.ts';
import { Session } from './transcripts/session.ts';

const FRAMES = Number(process.env['MUTATED_FRAMES'] ?? 1000);
const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

let cluster: IntegrationCluster;

beforeAll(async () => {
  cluster = await IntegrationCluster.start();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

describe.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)(`K14: %s frames with changes of seed ${SEED}`, (codec) => {
  let topic: string;
  let offsets: number[];

  beforeAll(async () => {
    await using client = createClient({ brokers: cluster.address });
    await using session = new Session(cluster.address);
    topic = await createUniqueTopic(client, codec, { configs: { 'retention.ms': '-1' } });
    const codes: unknown[] = [];
    for (const records of await mutatedBatches(codec, FRAMES, SEED)) {
      const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
      const response = await session.exchange(apis.produce, 9, { acks: 1, timeoutMs: 30_000, topicData });
      codes.push(response?.responses[0]?.partitionResponses[0]?.errorCode);
    }
    const accepted = codes.filter((code) => code === ErrorCode.NONE).length;
    expect(codes.slice(0, 2)).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
    expect(codes).toContain(ErrorCode.INVALID_RECORD);
    offsets = Array.from({ length: accepted * RECORDS_PER_BATCH }, (_, offset) => offset);
  });

  it('are rejected, or read by our client', async () => {
    await using client = createClient({ brokers: cluster.address });
    const consumer = client.consumer({});
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    const read: number[] = [];
    for await (const batch of consumer.batches()) {
      // Headers are decoded on first use.
      read.push(...batch.records.filter(({ headers }) => headers !== undefined).map(({ offset }) => offset));
      if (batch.nextOffset === offsets.length) break;
    }
    expect(read).toEqual(offsets);
  });

  it('are rejected, or read by librdkafka', { tags: 'kcat' }, async () => {
    const flags = ['-C', '-b', cluster.address, '-t', topic, '-e', '-q', '-f', '%o\n', '-X', 'fetch.wait.max.ms=10'];
    const { stdout, stderr } = await promisify(execFile)('kcat', flags, { timeout: 60_000, maxBuffer: Infinity });
    expect(stderr).toBe('');
    expect(stdout.trim().split('\n').map(Number)).toEqual(offsets);
  });
});
