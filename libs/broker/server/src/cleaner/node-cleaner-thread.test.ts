import { DEFAULT_LOG_CONFIG, openLogDirectory } from '@seatlog/commit-log';
import { decodeRecords, batchesIn, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { nodePorts } from '../broker-ports.ts';
import { NodeCleanerThread } from './node-cleaner-thread.ts';

const RECORDS = 50;

/** Compacts 5 MB with two keys, which takes the thread several steps. */
async function compactWith(thread: NodeCleanerThread) {
  const path = folderOfTest();
  const messages: string[] = [];
  const directory = openLogDirectory({
    ...nodePorts,
    path,
    clusterId: 'MkU3OEVBNTcwNTJENDM2Qk',
    nodeId: 1,
    cleaner: { thread },
    listener: { report: ({ message }) => messages.push(message) },
  });
  onTestFinished(async () => {
    await new Promise((resolve) => directory.close({ brokerEpoch: 1 }, resolve));
    await thread.stop();
  });
  const log = directory.create('seats', 0, {
    topicId: null,
    config: { ...DEFAULT_LOG_CONFIG, cleanupPolicy: 'compact' },
  });
  for (let index = 0; index < RECORDS; index += 1) {
    const builder = new MemoryRecordsBuilder();
    builder.append(0, `seat-${index % 2}`, new Uint8Array(100_000));
    await new Promise((resolve) => log.append(builder.build(), 0, resolve));
  }
  log.updateHighWatermark(RECORDS);
  log.roll();
  // The cleaner stops at the recovery point, which also waits for the leader epoch file. A flush does not.
  await expect.poll(() => log.recoveryPoint, { timeout: 60_000 }).toBe(RECORDS);
  await new Promise<void>((resolve) => directory.compact(resolve));
  const bytes = Buffer.concat(log.read(0, { maxBytes: 10_000_000, upperBound: RECORDS }).records);
  const offsets = [...batchesIn(bytes)].flatMap((batch) => decodeRecords(batch).map(({ offset }) => offset));
  return { offsets, messages };
}

it('K10: compacts a large log on a worker thread', { timeout: 120_000 }, async () => {
  expect((await compactWith(new NodeCleanerThread())).offsets).toEqual([48, 49]);
});

it('C14: keeps the log and reports the reason if the thread dies', { timeout: 120_000 }, async () => {
  const script = new URL('data:text/javascript,throw new Error("out of memory")');
  const { offsets, messages } = await compactWith(new NodeCleanerThread(script));
  expect(offsets).toHaveLength(RECORDS);
  expect(messages).toContainEqual(expect.stringMatching(/uncleanable.*thread has ended: out of memory/));
});
