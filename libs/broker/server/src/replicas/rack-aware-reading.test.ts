import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { RACK_AWARE_SELECTOR } from '../config/replication-definitions.ts';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

async function racks(settings: Readonly<Record<string, string>> = {}): Promise<ReplicatedCluster> {
  const nodeSettings = { 1: { 'broker.rack': 'a' }, 2: { 'broker.rack': 'b' }, 3: { 'broker.rack': 'c' } };
  const cluster = await ReplicatedCluster.start(3, { settings, nodeSettings });
  await cluster.assignTopic('seats');
  await cluster.produce(1, 'seats', ['one', 'two']);
  await cluster.advance(600);
  return cluster;
}

/** Replica id of the fetches of kafka-replica-verification. */
const DEBUGGING_CONSUMER = -2;

const RACK_AWARE = { 'replica.selector.class': RACK_AWARE_SELECTOR };

describe('a consumer that sends its rack', () => {
  it('is redirected to the replica in its rack, and reads up to the high watermark of that replica', async () => {
    const cluster = await racks(RACK_AWARE);
    const sent = await cluster.fetch(1, 'seats', {}, { rackId: 'b' });
    expect(sent()).toMatchObject({ errorCode: 0, preferredReadReplica: 2, highWatermark: 2 });
    expect(sent()?.records?.length).toBe(0);
    const read = await cluster.fetch(2, 'seats', {}, { rackId: 'b' });
    expect(read()).toMatchObject({ errorCode: 0, preferredReadReplica: -1, highWatermark: 2 });
    expect(read()?.records).toEqual(cluster.logBytes(1, 'seats'));
  });

  it('reads from the leader if that is in its rack, or if no replica is', async () => {
    const cluster = await racks(RACK_AWARE);
    for (const rackId of ['a', 'elsewhere', '']) {
      const read = await cluster.fetch(1, 'seats', {}, { rackId });
      expect(read()).toMatchObject({ errorCode: 0, preferredReadReplica: -1 });
      expect(read()?.records?.length).toBeGreaterThan(0);
    }
  });

  it('reads from the leader if the replica selector is not rack-aware', async () => {
    const cluster = await racks();
    const read = await cluster.fetch(1, 'seats', {}, { rackId: 'b' });
    expect(read()).toMatchObject({ preferredReadReplica: -1 });
    expect(read()?.records?.length).toBeGreaterThan(0);
  });

  it('R25: must retry at a follower that lags behind, and without a rack is sent to the leader', async () => {
    const cluster = await racks(RACK_AWARE);
    const ahead = await cluster.fetch(2, 'seats', { fetchOffset: 3 }, { rackId: 'b' });
    const bare = await cluster.fetch(2, 'seats');
    const below = await cluster.fetch(2, 'seats', {}, { rackId: '' }, 10);
    expect([ahead()?.errorCode, bare()?.errorCode, below()?.errorCode]).toEqual([
      ErrorCode.OFFSET_NOT_AVAILABLE,
      ErrorCode.NOT_LEADER_OR_FOLLOWER,
      ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ]);
  });

  it('needs no rack to read from a follower if it compares replicas', async () => {
    const cluster = await racks();
    const compared = await cluster.fetch(2, 'seats', {}, { replicaId: DEBUGGING_CONSUMER });
    expect(compared()).toMatchObject({ errorCode: 0, highWatermark: 2 });
    expect(compared()?.records).toEqual(cluster.logBytes(1, 'seats'));
  });

  it('waits at a follower, and completes when its high watermark advances', async () => {
    const cluster = await racks(RACK_AWARE);
    const waiting = await cluster.fetch(2, 'seats', { fetchOffset: 2 }, { rackId: 'b', maxWaitMs: 30_000 });
    expect(waiting()).toBeNull();
    await cluster.produce(1, 'seats', ['three']);
    await cluster.advance(600);
    expect(waiting()?.records?.length).toBeGreaterThan(0);
  });
});
