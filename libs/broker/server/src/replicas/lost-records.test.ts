/** Brokers that return with fewer records than before (F24, F25) never hide the loss. */
import { until } from '@seatlog/local-stack';
import type { MemoryFileSystem } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { batchOf, startTestBroker, type TestBroker } from '../testing/test-broker.ts';

const LOG_FILE = '/logs/seats-0/00000000000000000000.log';
const PART_OF_THE_LOG_BYTES = 100;

/** Returns the disk of a broker with three records after a clean shutdown. */
async function afterCleanStop(): Promise<MemoryFileSystem> {
  await using broker = await startTestBroker();
  await broker.createTopic('seats');
  for (const value of ['a', 'b', 'c']) await broker.append('seats', batchOf({ values: [value] }));
  await broker.broker.stop();
  return broker.fileSystem;
}

const seatsOf = ({ broker }: TestBroker) => broker.services.metadata.image.topics.get('seats')?.partitions[0];
const uncleanElections = ({ broker }: TestBroker): number => broker.services.metrics.uncleanLeaderElections;

/** Expects that RECOVERING is logged and counted, and that it ends once the leader serves requests. */
async function expectRecovering(broker: TestBroker): Promise<void> {
  expect(uncleanElections(broker)).toBe(1);
  expect(broker.logLines).toContainEqual(
    expect.objectContaining({
      level: 'warn',
      msg: expect.stringContaining('Unclean leader election'),
      partitions: [expect.objectContaining({ partition: 'seats-0' })],
    }),
  );
  await until('the recovery is confirmed', () => seatsOf(broker)?.leaderRecoveryState === 0);
  expect(seatsOf(broker)?.isr).toEqual([1]);
}

describe('after a clean shutdown', () => {
  it('F25: a broker with all its records leads as before', async () => {
    await using broker = await startTestBroker({ fileSystem: await afterCleanStop() });
    expect(uncleanElections(broker)).toBe(0);
    expect(seatsOf(broker)).toMatchObject({ leader: 1, leaderRecoveryState: 0 });
  });

  it('F24: a broker with a missing partition registers as one that may have lost records', async () => {
    const disk = await afterCleanStop();
    for (const { name } of disk.readDirectory('/logs/seats-0')) disk.unlink(`/logs/seats-0/${name}`);
    disk.removeDirectory('/logs/seats-0');
    await using broker = await startTestBroker({ fileSystem: disk });
    await expectRecovering(broker);
    expect(broker.broker.services.replicas.partition('seats', 0)?.logEndOffset).toBe(0);
  });

  it('F24: a broker with a shortened log cannot join until it restarts as one that may have lost records', async () => {
    const disk = await afterCleanStop();
    disk.editFile(LOG_FILE, (bytes) => bytes.subarray(0, PART_OF_THE_LOG_BYTES));
    await expect(startTestBroker({ fileSystem: disk })).rejects.toMatchObject({
      code: 'LOG_CORRUPT',
      message: expect.stringContaining('seats-0'),
    });
    await using broker = await startTestBroker({ fileSystem: disk });
    await expectRecovering(broker);
    expect(broker.broker.services.replicas.partition('seats', 0)?.logEndOffset).toBe(1);
  });
});

describe('after a kill', () => {
  it('F25: the last replica becomes the leader, and reports that records may be missing', async () => {
    const first = await startTestBroker({ fileSystem: await afterCleanStop() });
    first.fileSystem.crash({ type: 'process' });
    first.broker.abandon();
    await using second = await startTestBroker({ fileSystem: first.fileSystem });
    await expectRecovering(second);
  });

  it('KAFKA-15375: a start that fails leaves no clean-shutdown marker', async () => {
    const first = await startTestBroker({ fileSystem: await afterCleanStop() });
    first.fileSystem.crash({ type: 'process' });
    const taken = first.broker.listeners[0]?.port ?? 0;
    const settings = { listeners: `PLAINTEXT://127.0.0.1:${taken}` };
    await expect(startTestBroker({ fileSystem: first.fileSystem, settings })).rejects.toMatchObject({
      code: 'EADDRINUSE',
    });
    first.broker.abandon();
    await using second = await startTestBroker({ fileSystem: first.fileSystem });
    await expectRecovering(second);
  });
});
