import { hash } from 'node:crypto';
import { readdirSync, readFileSync, type Stats, statSync, writeFileSync } from 'node:fs';
import { TLSSocket } from 'node:tls';
import type { PageCache, PartitionLog } from '@seatlog/commit-log';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type RunningBroker, startBroker } from '../broker.ts';
import { nodePorts } from '../broker-ports.ts';
import { loadConfig } from '../config/load.ts';
import { silentLogger } from '../logger.ts';
import { batchOf } from '../testing/test-broker.ts';
import { WireClient } from '../testing/wire-client.ts';
import { loadLinuxCalls } from './linux-calls.ts';
import { descriptorOf } from './socket-receiver.ts';
import { type SystemCalls, zeroCopyStatus } from './system-calls.ts';

const MIB = 1024 * 1024;

function isOpen({ ino, dev }: Stats): boolean {
  return readdirSync('/proc/self/fd').some((descriptor) => {
    const file = statSync(`/proc/self/fd/${descriptor}`, { throwIfNoEntry: false });
    return file?.ino === ino && file.dev === dev;
  });
}

it('Z1: zero-copy is the default, and its status says why it is not available', () => {
  const { values } = loadConfig({}).config;
  expect(zeroCopyStatus(values, { sendfile: () => 0, setCorked: () => {}, pageCache: undefined })).toBe('on');
  expect(zeroCopyStatus(values, loadLinuxCalls('darwin'))).toBe('it needs Linux');
  expect(zeroCopyStatus({ ...values, 'seatlog.fetch.zero.copy': false }, 'it needs Linux')).toBe('off');
});

describe('a fetch with zero-copy', { tags: 'linux' }, () => {
  const directory = folderOfSuite();
  let broker: RunningBroker;
  let client: WireClient;
  const coldFiles = new Set<string>();
  const heldLoads: (() => void)[] = [];
  const connect = () => WireClient.open(broker.listeners[0]!.port);

  beforeAll(async () => {
    const overrides = new Map(
      Object.entries({
        listeners: 'PLAINTEXT://127.0.0.1:0',
        'log.dir': directory,
        'seatlog.log.tail.cache.bytes': '0',
      }),
    );
    const { pageCache, ...calls } = loadLinuxCalls() as SystemCalls;
    const slowCache: PageCache = {
      ...pageCache!,
      has: (file, position) => !coldFiles.has(file.path) && pageCache!.has(file, position),
      load: (file, position, length, done) => void heldLoads.push(() => pageCache!.load(file, position, length, done)),
    };
    const ports = { ...nodePorts, systemCalls: { ...calls, pageCache: slowCache } };
    broker = await startBroker({ config: loadConfig({ overrides }).config, log: silentLogger, ports });
    client = await connect();
  });

  afterAll(async () => {
    client.socket.destroy();
    await broker.stop();
  });

  function produce(name: string, value: string) {
    const topicData = [{ name, partitionData: [{ index: 0, records: batchOf({ values: [value] }) }] }];
    return client.request(apis.produce, 7, { acks: -1, timeoutMs: 60_000, topicData });
  }

  /** Creates a topic with one batch per size, all in the active segment. */
  async function createLog(name: string, sizes: readonly number[]) {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
    await client.request(apis.createTopics, 5, { topics, timeoutMs: 60_000, validateOnly: false });
    await Promise.all(sizes.map((size, index) => produce(name, ''.padEnd(size, `${index} is a seat`))));
    const { log } = broker.services.replicas.partition(name, 0)!;
    const roll = async (): Promise<void> => {
      log.roll();
      await expect.poll(() => log.recoveryPoint).toBe(sizes.length);
    };
    return { log, roll, path: `${directory}/${name}-0/${'0'.repeat(20)}.log` };
  }

  async function fetch(topic: string, fetchOffset: number, partitionMaxBytes: number, from = client) {
    const before = broker.services.metrics.zeroCopyBytesOut;
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }];
    const { responses } = await from.request(apis.fetch, 12, { maxWaitMs: 0, minBytes: 1, topics });
    const { records, ...rest } = responses[0]!.partitions[0]!;
    return { ...rest, digest: hash('sha1', records!), isZeroCopy: broker.services.metrics.zeroCopyBytesOut > before };
  }

  /** Returns the digest of what a read without zero-copy returns. */
  function copiedDigest(log: PartitionLog, offset: number, maxBytes: number): string {
    return hash('sha1', Buffer.concat(log.read(offset, { maxBytes, upperBound: log.highWatermark }).records));
  }

  it('K17, Z2, Z6: returns the same bytes from the first read on, and is only used for large reads', async () => {
    const { log, roll } = await createLog(
      'same',
      Array.from({ length: 200 }, (_, index) => (index * 7919) % 6000),
    );
    const reads = [
      [0, MIB, true],
      [17, 65_536, true],
      [90, 200_001, true],
      [0, 65_535, false],
      [198, MIB, false],
    ] as const;
    for (const segment of ['active', 'inactive']) {
      for (const [offset, bytes, isZeroCopy] of reads) {
        const response = await fetch('same', offset, bytes);
        expect(response, segment).toMatchObject({ digest: copiedDigest(log, offset, bytes), isZeroCopy });
      }
      await roll();
    }
  });

  it('Z7: serves other requests while a cold file is loaded', async () => {
    const { log, path } = await createLog('cold', [100_000, 100_000]);
    await createLog('warm', [100_000]);
    coldFiles.add(path);
    await using waiting = await connect();
    const cold = fetch('cold', 0, MIB, waiting);
    await expect.poll(() => heldLoads.length).toBe(1);
    expect(await fetch('warm', 0, MIB)).toMatchObject({ isZeroCopy: true });
    heldLoads.pop()?.();
    expect(await cold).toMatchObject({ digest: copiedDigest(log, 0, MIB) });
  });

  it('Z7: loads more files than it has threads for, also missing ones, and leaves none open', async () => {
    const { pageCache } = loadLinuxCalls() as SystemCalls;
    const path = `${directory}/loaded`;
    writeFileSync(path, Buffer.alloc(3 * MIB));
    const loads = [0, MIB, Infinity].flatMap((length) =>
      [path, `${path}.missing`].map((each) => new Promise<void>((done) => pageCache!.loadPath(each, length, done))),
    );
    await Promise.all(loads);
    expect(isOpen(statSync(path))).toBe(false);
  });

  it.each([
    ['in the socket', 100_000],
    ['in the broker', 1_000_000],
  ])('Z5: a truncation changes no byte of a response that still waits %s', { tags: 'long' }, async (where, size) => {
    const topic = `truncated-${size}`;
    const { log, path } = await createLog(
      topic,
      Array.from({ length: where === 'in the socket' ? 2 : 16 }, () => size),
    );
    const digest = copiedDigest(log, 0, 20 * MIB);
    const before = broker.services.metrics.zeroCopyBytesOut;
    await using slow = await connect();
    slow.socket.pause();
    const response = fetch(topic, 0, 20 * MIB, slow);
    await expect.poll(() => broker.services.metrics.zeroCopyBytesOut).toBeGreaterThan(before);
    await client.request(apis.apiVersions, 0, {});
    await new Promise((resolve) => log.truncateTo(1, resolve));
    const appended = new Promise((resolve) => log.append(batchOf({ values: ['x'.repeat(size)] }), 0, resolve));
    expect(await appended).toBeNull();
    slow.socket.resume();
    expect(await response).toMatchObject({ digest });
    expect(hash('sha1', Buffer.concat(log.read(0, { maxBytes: 20 * MIB, upperBound: 2 }).records))).toBe(
      hash('sha1', readFileSync(path)),
    );
  });

  it('Z2: cannot bypass TLS', async () => {
    const { socket } = await connect();
    expect(descriptorOf(socket)).toBeGreaterThan(0);
    const secured = new TLSSocket(socket);
    expect(descriptorOf(secured)).toBeUndefined();
    secured.destroy();
  });

  it('Z2: stops at the high watermark', async () => {
    const { log, roll } = await createLog('bounded', [100_000, 100_000, 100_000]);
    await roll();
    const firstTwo = await fetch('bounded', 0, 250_000);
    log.updateHighWatermark(2);
    expect(await fetch('bounded', 0, MIB)).toMatchObject({ digest: firstTwo.digest, isZeroCopy: true });
  });

  it('Z4, Z5: waits for a reader that pauses, and keeps a deleted file open until all its readers are gone', async () => {
    const { log, roll, path } = await createLog(
      'paused',
      Array.from({ length: 16 }, () => 1_000_000),
    );
    await roll();
    const copied = { digest: copiedDigest(log, 0, 20 * MIB) };
    await using patient = await connect();
    await using leaving = await connect();
    for (const { socket } of [patient, leaving]) socket.pause();
    const responses = Promise.all([fetch('paused', 0, 20 * MIB, patient), patient.request(apis.apiVersions, 0, {})]);
    const abandoned = fetch('paused', 0, 20 * MIB, leaving);
    await expect.poll(() => broker.services.unsentBytes()).toBeGreaterThan(2 * log.sizeBytes);
    const file = statSync(path);
    log.deleteRecordsBefore(16);
    patient.socket.resume();
    expect(await responses).toMatchObject([{ ...copied, isZeroCopy: true }, { errorCode: ErrorCode.NONE }]);
    expect(isOpen(file)).toBe(true);
    leaving.socket.destroy();
    await expect(abandoned).rejects.toThrow('closed');
    await expect.poll(() => isOpen(file)).toBe(false);
  });
});
