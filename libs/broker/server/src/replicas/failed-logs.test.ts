import { ErrorCode } from '@seatlog/kafka-protocol';
import type { MemoryFault, MemoryOperation } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

const SEGMENT = /^\/logs\/seats-0\/.*\.log$/;

async function threeBrokers(
  configs: Readonly<Record<string, string>> = {},
  replicas: readonly number[] = [1, 2, 3],
  settings: Readonly<Record<string, string>> = {},
): Promise<ReplicatedCluster> {
  const cluster = await ReplicatedCluster.start(3, { settings });
  await cluster.assignTopic('seats', [replicas], configs);
  await cluster.produce(1, 'seats', ['a', 'b']);
  await cluster.advance(600);
  return cluster;
}

const failing =
  (name: MemoryOperation['name'], code: MemoryFault['code']) =>
  (operation: MemoryOperation): MemoryFault | undefined =>
    operation.name === name && SEGMENT.test(operation.path) ? { code } : undefined;

describe('a leader whose disk is full', () => {
  it('F7: rejects appends, hands over its leadership, still serves reads, and is in sync again when there is free space', async () => {
    const cluster = await threeBrokers();
    cluster.disk(1).fault = failing('write', 'ENOSPC');
    const rejected = await cluster.produce(1, 'seats', ['full']);
    await cluster.advance(100);
    expect(rejected()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(cluster.image.topics.get('seats')?.partitions[0]?.leader).toBe(2);
    const elsewhere = await cluster.produce(2, 'seats', ['c']);
    await cluster.advance(600);
    expect([elsewhere()?.baseOffset, cluster.isr('seats')]).toEqual([2, [2, 3]]);
    expect(await cluster.values(2, 'seats')).toEqual(['a', 'b', 'c']);
    expect(cluster.replica(1, 'seats').logEndOffset).toBe(2);
    cluster.disk(1).fault = () => undefined;
    await cluster.advance(2000);
    expect(cluster.isr('seats')).toEqual([2, 3, 1]);
    expect(cluster.logBytes(1, 'seats')).toEqual(cluster.logBytes(2, 'seats'));
  });

  it('F7: without other replicas, still serves reads, and accepts appends when there is free space', async () => {
    const cluster = await threeBrokers({}, [1]);
    cluster.disk(1).fault = failing('write', 'ENOSPC');
    const rejected = await cluster.produce(1, 'seats', ['full']);
    await cluster.advance(2000);
    expect(rejected()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await cluster.values(1, 'seats')).toEqual(['a', 'b']);
    cluster.disk(1).fault = () => undefined;
    const again = await cluster.produce(1, 'seats', ['c']);
    expect(again()).toMatchObject({ errorCode: 0, baseOffset: 2 });
  });

  it('F7: is elected again when there is free space, if the other replicas have failed meanwhile', async () => {
    const cluster = await ReplicatedCluster.checked([1, 2, 3], 3);
    cluster.disk(1).fault = failing('write', 'ENOSPC');
    await cluster.produce(1, 'seats', ['full'], { acks: 1 });
    await cluster.advance(100);
    expect(cluster.partition('seats')).toMatchObject({ leader: 2, elr: [1] });
    for (const id of [2, 3]) await cluster.fail(id);
    expect(cluster.partition('seats').leader).toBe(-1);
    cluster.disk(1).fault = () => undefined;
    await cluster.advance(3000);
    expect(cluster.partition('seats')).toMatchObject({ leader: 1, leaderRecoveryState: 0 });
    await cluster.converge();
  });
});

describe('disks that are all full', () => {
  it('F7: all replicas are in sync again when there is free space, although nothing is written below min.insync.replicas', async () => {
    const cluster = await threeBrokers({ 'min.insync.replicas': '2' });
    const full = (operation: MemoryOperation): MemoryFault | undefined =>
      operation.name === 'write' && operation.path.startsWith('/logs/seats-0/') ? { code: 'ENOSPC' } : undefined;
    for (const leader of [1, 2, 3]) {
      cluster.disk(leader).fault = full;
      const rejected = await cluster.produce(leader, 'seats', ['full']);
      await cluster.advance(100);
      expect(rejected()?.errorCode).not.toBe(ErrorCode.NONE);
    }
    expect(cluster.isr('seats')).toEqual([3]);
    const below = await cluster.produce(3, 'seats', ['full']);
    expect(below()?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    await cluster.advance(5000);
    expect(cluster.isr('seats')).toEqual([3]);
    for (const id of [1, 2, 3]) cluster.disk(id).fault = () => undefined;
    await cluster.advance(5000);
    expect(new Set(cluster.isr('seats'))).toEqual(new Set([1, 2, 3]));
    const taken = await cluster.produce(3, 'seats', ['c']);
    await cluster.advance(600);
    expect(taken()).toMatchObject({ errorCode: 0, baseOffset: 2 });
  });
});

describe('a fenced log', () => {
  it('F8: acknowledges nothing after a failed sync, and another replica becomes the leader', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' });
    cluster.disk(1).fault = failing('sync', 'EIO');
    const rejected = await cluster.produce(1, 'seats', ['unsynced']);
    await cluster.advance(600);
    expect(rejected()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(cluster.image.topics.get('seats')?.partitions[0]).toMatchObject({
      leader: 2,
      isr: [2, 3],
    });
    cluster.disk(1).fault = () => undefined;
    const elsewhere = await cluster.produce(2, 'seats', ['c']);
    await cluster.advance(5000);
    expect(elsewhere()).toMatchObject({ errorCode: 0, baseOffset: 2 });
    expect(cluster.isr('seats')).toEqual([2, 3]);
    cluster.kill(1);
    await cluster.restart(1);
    await cluster.advance(3000);
    expect(cluster.isr('seats')).toEqual([2, 3, 1]);
  });

  it('F8, F2: records that are acknowledged after a failed sync and a restart survive a power cut', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' }, [1]);
    cluster.disk(1).fault = failing('sync', 'EIO');
    expect((await cluster.produce(1, 'seats', ['unsynced']))()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    cluster.kill(1);
    cluster.disk(1).fault = () => undefined;
    // The start finds the record in the page cache, from where no later sync would write it.
    await cluster.restart(1);
    expect((await cluster.produce(1, 'seats', ['c']))()).toMatchObject({ errorCode: 0, baseOffset: 3 });
    cluster.kill(1, 'power');
    await cluster.restart(1);
    expect(await cluster.values(1, 'seats')).toEqual(['a', 'b', 'unsynced', 'c']);
  });

  it('F8: removes a follower from the ISR', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' });
    cluster.disk(3).fault = failing('sync', 'EIO');
    const respond = await cluster.produce(1, 'seats', ['c']);
    await cluster.advance(600);
    expect([respond()?.errorCode, cluster.isr('seats')]).toEqual([0, [1, 2]]);
  });

  it('F8: without other replicas, still serves reads until another one is in sync', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' });
    for (const id of [2, 3]) cluster.fence(id);
    await cluster.settle();
    cluster.disk(1).fault = failing('sync', 'EIO');
    await cluster.produce(1, 'seats', ['unsynced']);
    await cluster.advance(2000);
    expect([cluster.isr('seats'), await cluster.values(1, 'seats')]).toEqual([[1], ['a', 'b']]);
    cluster.unfence(2);
    await cluster.advance(3000);
    expect(cluster.image.topics.get('seats')?.partitions[0]).toMatchObject({
      leader: 2,
      isr: [2],
    });
  });
});

describe('a fenced log of the only replica in sync', () => {
  async function elected(): Promise<ReplicatedCluster> {
    const cluster = await threeBrokers({ 'flush.messages': '1' });
    for (const id of [2, 3]) cluster.fence(id);
    await cluster.settle();
    cluster.disk(1).fault = failing('sync', 'EIO');
    const rejected = await cluster.produce(1, 'seats', ['unsynced']);
    await cluster.settle();
    expect(rejected()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    cluster.fence(1);
    await cluster.settle();
    cluster.unfence(1);
    await cluster.advance(2000);
    expect(cluster.replica(1, 'seats')).toMatchObject({ isLeader: true, leaderEpoch: 2, isr: [1] });
    return cluster;
  }

  it('F8: serves reads and rejects appends after a re-election, until another replica is in sync', async () => {
    const cluster = await elected();
    const rejected = await cluster.produce(1, 'seats', ['c']);
    await cluster.settle();
    expect(rejected()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await cluster.values(1, 'seats')).toEqual(['a', 'b']);
    cluster.unfence(2);
    await cluster.advance(3000);
    const taken = await cluster.produce(2, 'seats', ['c']);
    await cluster.advance(600);
    expect([taken()?.errorCode, await cluster.values(2, 'seats')]).toEqual([0, ['a', 'b', 'c']]);
  });

  it('F8, R24: is opened again at the next start, with a history that others can follow', async () => {
    const cluster = await elected();
    cluster.kill(1);
    cluster.fence(1);
    cluster.disk(1).fault = () => undefined;
    await cluster.restart(1);
    await cluster.produce(1, 'seats', ['c']);
    for (const id of [2, 3]) cluster.unfence(id);
    await cluster.advance(3000);
    expect(await cluster.values(1, 'seats')).toEqual(['a', 'b', 'unsynced', 'c']);
    expect(new Set(cluster.isr('seats'))).toEqual(new Set([1, 2, 3]));
    expect(cluster.logBytes(2, 'seats')).toEqual(cluster.logBytes(1, 'seats'));
  });
});

describe('a leader with corrupt batches on its disk', () => {
  it.each([
    ['record', 65],
    ['offset', 7],
    ['length', 9],
    ['epoch', 15],
    ['magic', 16],
  ])(
    'F3: hands over its leadership when a fetch finds a corrupt %s, and cannot lead until it has fetched the batches again',
    async (_, at) => {
      // A checkpoint covers the synced part of the log, so a start does not verify it.
      const cluster = await threeBrokers({ 'flush.messages': '1' }, [1, 2, 3], {
        'seatlog.log.tail.cache.bytes': '0',
        'log.flush.offset.checkpoint.interval.ms': '100',
      });
      const sound = cluster.logBytes(2, 'seats');
      cluster.disk(1).editFile('/logs/seats-0/00000000000000000000.log', (contents) => {
        contents[at] = (contents[at] ?? 0) ^ 1;
        return contents;
      });
      const rejected = await cluster.fetch(1, 'seats');
      await cluster.advance(600);
      expect(rejected()).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
      expect(rejected()?.records).toHaveLength(0);
      expect(cluster.image.topics.get('seats')?.partitions[0]).toMatchObject({
        leader: 2,
        isr: [2, 3],
      });
      expect(await cluster.values(2, 'seats')).toEqual(['a', 'b']);
      await cluster.advance(5000);
      expect(new Set(cluster.isr('seats'))).toEqual(new Set([1, 2, 3]));
      expect(cluster.logBytes(1, 'seats')).toEqual(sound);
    },
  );
});

it.each([
  ['leader', 1],
  ['follower', 3],
])('F3, Z3: corruption at a %s is found without a reader, and repaired from another replica', async (_, id) => {
  const cluster = await threeBrokers({ 'flush.messages': '1' }, [1, 2, 3], { 'seatlog.log.scrub.backoff.ms': '2000' });
  const path = '/logs/seats-0/00000000000000000000.log';
  const sound = cluster.disk(id).readFile(path);
  cluster.disk(id).editFile(path, (bytes) => bytes.fill(~(bytes[65] ?? 0), 65, 66));
  await cluster.advance(12_000);
  expect(new Set(cluster.isr('seats'))).toEqual(new Set([1, 2, 3]));
  expect(cluster.disk(id).readFile(path)).toEqual(sound);
});

describe('a replica that cannot be opened', () => {
  it('F3: leaves the ISR, so that it is not elected', async () => {
    const cluster = await threeBrokers({}, [1, 2, 3], { 'controlled.shutdown.enable': 'false' });
    await cluster.stop(3);
    const path = '/logs/seats-0/00000000000000000000.log';
    cluster.disk(3).fault = (operation) =>
      operation.name === 'read' && operation.path === path ? { code: 'EIO' } : undefined;
    await cluster.restart(3);
    await cluster.advance(2000);
    expect(cluster.broker(3).replicas.partition('seats', 0)).toBeUndefined();
    expect(cluster.isr('seats')).toEqual([1, 2]);
  });
});

describe.for(['ENOSPC', 'EMFILE'] as const)('a replica that lacks a resource (%s)', (code) => {
  const inSeats = (name: MemoryOperation['name']) => (operation: MemoryOperation) =>
    operation.name === name && operation.path.startsWith('/logs/seats-0') ? { code } : undefined;

  it('F7, F10: is created later, and joins the ISR', async () => {
    const cluster = await ReplicatedCluster.start(3);
    cluster.disk(3).fault = inSeats('create');
    await cluster.assignTopic('seats', [[1, 2, 3]]);
    await cluster.produce(1, 'seats', ['a']);
    await cluster.advance(3000);
    expect(cluster.isr('seats')).toEqual([1, 2]);
    cluster.disk(3).fault = () => undefined;
    await cluster.advance(4000);
    expect(cluster.isr('seats')).toEqual([1, 2, 3]);
    expect(cluster.logBytes(3, 'seats')).toEqual(cluster.logBytes(1, 'seats'));
  });

  it('F7, F10: is loaded later, with all its records', async () => {
    const cluster = await threeBrokers({}, [1], { 'controlled.shutdown.enable': 'false' });
    await cluster.stop(1);
    cluster.disk(1).fault = (operation) => (SEGMENT.test(operation.path) ? inSeats('read')(operation) : undefined);
    await cluster.restart(1);
    await cluster.advance(3000);
    expect(cluster.broker(1).replicas.partition('seats', 0)).toBeUndefined();
    cluster.disk(1).fault = () => undefined;
    await cluster.advance(2000);
    expect(await cluster.values(1, 'seats')).toEqual(['a', 'b']);
    expect((await cluster.produce(1, 'seats', ['c']))()).toMatchObject({ errorCode: 0, baseOffset: 2 });
  });

  it('F7, F10: acknowledges nothing while it cannot sync, and takes records again afterwards', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' }, [1]);
    cluster.disk(1).fault = inSeats('sync');
    const unsynced = await cluster.produce(1, 'seats', ['c']);
    await cluster.advance(2500);
    expect(unsynced()?.errorCode).not.toBe(ErrorCode.NONE);
    cluster.disk(1).fault = () => undefined;
    await cluster.advance(4000);
    const taken = await cluster.produce(1, 'seats', ['d']);
    await cluster.advance(100);
    expect(taken()?.errorCode).toBe(ErrorCode.NONE);
    expect((await cluster.values(1, 'seats')).filter((value) => value !== 'c')).toEqual(['a', 'b', 'd']);
  });
});

it('F10: a read that cannot open its segment fails alone', async () => {
  const cluster = await threeBrokers({}, [1], { 'seatlog.log.tail.cache.bytes': '0' });
  cluster.disk(1).fault = failing('read', 'EMFILE');
  expect((await cluster.fetch(1, 'seats'))()?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(cluster.replica(1, 'seats').log.failure).toBeNull();
});
