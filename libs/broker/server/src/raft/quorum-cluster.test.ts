// @module-tag long
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import {
  DEFAULT_QUORUM_LIMITS,
  type MetadataImage,
  LeaderRecoveryState,
  unfencedBrokers,
  partitionOf,
} from '@seatlog/metadata-quorum';
import { describe, expect, it, vi } from 'vitest';
import { MemoryCluster } from '../testing/memory-cluster.ts';

const imageOf = (cluster: MemoryCluster, id: number): MetadataImage => cluster.quorum(id).image;
const leaderOf = (cluster: MemoryCluster, id: number): number => cluster.quorum(id).leader.id;

const bothOf = (id: number): readonly number[] => [1, 2, 3].filter((other) => other !== id);

const roundNames = (count: number): string[] => Array.from({ length: count }, (_, round) => `round-${round}`);

const METADATA_LOG = '/logs/__cluster_metadata-0/00000000000000000000.log';

/** Waits until these nodes follow the same leader, which is not `not`. Returns its id. */
async function waitForLeader(cluster: MemoryCluster, ids: readonly number[], not: number): Promise<number> {
  await cluster.until(() => {
    const leaders = new Set(ids.map((id) => leaderOf(cluster, id)));
    return leaders.size === 1 && !leaders.has(-1) && !leaders.has(not);
  }, 'one leader');
  return leaderOf(cluster, ids[0] ?? -1);
}

/** Waits until the nodes have the same committed metadata. */
async function waitForSameMetadata(cluster: MemoryCluster, ids: readonly number[]): Promise<void> {
  const haveSameEnd = () => new Set(ids.map((id) => imageOf(cluster, id).lastOffset)).size === 1;
  await cluster.until(haveSameEnd, 'the same metadata everywhere');
  expect(cluster.haveSameMetadata(ids)).toBe(true);
}

describe('three nodes with both roles', () => {
  it('F26: elect another leader in a later epoch when theirs dies, and lose no metadata', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const dead = leaderOf(cluster, 1);
    expect(await cluster.createTopic(dead, 'seats', { partitions: 1, replicas: 3 })).toBe(ErrorCode.NONE);
    const { epoch } = cluster.quorum(dead).leader;
    cluster.kill(dead);
    const next = await waitForLeader(cluster, bothOf(dead), dead);
    expect(cluster.quorum(next).leader.epoch).toBeGreaterThan(epoch);
    expect(await cluster.createTopic(next, 'more', { partitions: 1, replicas: 2 })).toBe(ErrorCode.NONE);
    expect([...imageOf(cluster, next).topics.keys()]).toEqual(['seats', 'more']);
    const isFenced = (): boolean => imageOf(cluster, next).brokers.get(dead)?.fenced === true;
    await cluster.until(isFenced, 'the dead node is fenced');
    await cluster.start([dead]);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    expect(unfencedBrokers(imageOf(cluster, dead))).toHaveLength(3);
  });

  it('F26: never use an epoch for two leaders, whichever nodes are killed or lose power', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3], seed: 3 }).startAll();
    const leaders = new Map<number, number>();
    const checkLeader = (id: number): void => {
      const { epoch } = cluster.quorum(id).leader;
      expect(leaders.get(epoch) ?? id).toBe(id);
      leaders.set(epoch, id);
    };
    for (const [round, name] of roundNames(6).entries()) {
      const leader = await waitForLeader(cluster, [1, 2, 3], -1);
      checkLeader(leader);
      expect(await cluster.createTopic(leader, name)).toBe(ErrorCode.NONE);
      cluster.kill(leader, round % 2 === 0 ? 'power' : 'process');
      checkLeader(await waitForLeader(cluster, bothOf(leader), leader));
      await cluster.start([leader]);
    }
    expect(leaders.size).toBeGreaterThan(6);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    expect([...imageOf(cluster, 1).topics.keys()]).toEqual(roundNames(6));
  });

  it('F26: recover when the log of one of them was torn while all were down', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    for (const name of roundNames(4))
      expect(await cluster.createTopic(1, name, { partitions: 2, replicas: 3 })).toBe(ErrorCode.NONE);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    const { epoch } = cluster.quorum(1).leader;
    for (const id of [1, 2, 3]) cluster.kill(id);
    cluster.node(2).files.editFile(METADATA_LOG, (bytes) => bytes.subarray(0, bytes.length - 200));
    await cluster.start([1, 2, 3]);
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    expect(leader).not.toBe(2);
    expect(cluster.quorum(leader).leader.epoch).toBeGreaterThan(epoch);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    expect([...imageOf(cluster, 2).topics.keys()]).toEqual(roundNames(4));
    const logOf = (id: number) => cluster.node(id).files.readFile(METADATA_LOG);
    expect(Buffer.compare(logOf(2), logOf(leader))).toBe(0);
  });

  it('commit nothing without a majority, and continue when there is one again', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    const [one = -1, other = -1] = bothOf(leader);
    cluster.kill(one);
    cluster.kill(other);
    expect(await cluster.createTopic(leader, 'lonely')).toBe(ErrorCode.REQUEST_TIMED_OUT);
    expect(cluster.quorum(leader).term).toBeNull();
    expect(imageOf(cluster, leader).topics.size).toBe(0);
    await cluster.start([one]);
    expect(await cluster.createTopic(one, 'together')).toBe(ErrorCode.NONE);
    await waitForSameMetadata(cluster, [leader, one]);
  });

  it('F26: truncate what a dead leader had not committed when it returns', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const dead = await waitForLeader(cluster, [1, 2, 3], -1);
    for (const id of bothOf(dead)) cluster.kill(id);
    const pendingResponses = cluster.createTopic(dead, 'dropped', [[dead]]).catch(() => 'no response');
    await cluster.advance(200);
    expect(cluster.quorum(dead).term?.writtenImage.topics.has('dropped')).toBe(true);
    cluster.kill(dead);
    await cluster.start(bothOf(dead));
    const [next = -1] = bothOf(dead);
    expect(await cluster.createTopic(next, 'committed', [[next]])).toBe(ErrorCode.NONE);
    await cluster.start([dead]);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    expect([...imageOf(cluster, dead).topics.keys()]).toEqual(['committed']);
    expect(cluster.messages(dead)).toContain('Truncating the metadata log because it diverges from the leader');
    expect(await pendingResponses).toBe('no response');
  });

  it('F8: continue without a leader whose metadata log cannot be synced', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    cluster.node(leader).files.fault = ({ name, path }) =>
      name === 'sync' && path === METADATA_LOG ? { code: 'EIO' } : undefined;
    const [one = -1, other = -1] = bothOf(leader);
    expect(await cluster.createTopic(one, 'seats', { partitions: 1, replicas: 2 })).toBe(ErrorCode.NONE);
    expect(cluster.node(leader).fatal).toHaveLength(1);
    expect(await waitForLeader(cluster, [one, other], leader)).not.toBe(leader);
    await waitForSameMetadata(cluster, [one, other]);
  });

  it('F7: continue without a voter whose disk is full, and accept it again when there is free space', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    cluster.node(leader).files.fault = ({ name }) => (name === 'write' ? { code: 'ENOSPC', written: 0 } : undefined);
    const [one = -1, other = -1] = bothOf(leader);
    // The partition is assigned to the broker that has free space.
    expect(await cluster.createTopic(one, 'seats', [[one]])).toBe(ErrorCode.NONE);
    await waitForSameMetadata(cluster, [one, other]);
    expect(cluster.quorum(leader).term).toBeNull();
    expect(cluster.messages(leader)).toContain('Failed to write to the metadata log; reverting uncommitted changes');
    cluster.node(leader).files.fault = () => undefined;
    await waitForSameMetadata(cluster, [1, 2, 3]);
    expect(cluster.node(leader).fatal).toEqual([]);
  });

  it('elect another leader immediately when the leader shuts down cleanly', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    await cluster.stop(leader);
    const before = cluster.clock.monotonic();
    await waitForLeader(cluster, bothOf(leader), leader);
    // Less than the timeout after which the others would have noticed that the leader is gone.
    expect(cluster.clock.monotonic() - before).toBeLessThan(2000);
    await cluster.start([leader]);
    await waitForSameMetadata(cluster, [1, 2, 3]);
  });

  it('shut down together: all get permission, and none waits for a majority that no longer exists', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3] }).startAll();
    expect(await cluster.createTopic(2, 'seats', { partitions: 4, replicas: 3 })).toBe(ErrorCode.NONE);
    await waitForSameMetadata(cluster, [1, 2, 3]);
    const began = cluster.clock.monotonic();
    await Promise.all([1, 2, 3].map((id) => cluster.stop(id)));
    expect(cluster.clock.monotonic() - began).toBeLessThan(2000);
    for (const { logLines } of cluster.nodes) {
      expect(logLines.map(({ msg }) => msg)).toContain('The controller permitted the shutdown');
    }
    await cluster.start([1, 2, 3]);
    for (const { logLines } of cluster.nodes) {
      expect(logLines.findLast(({ msg }) => msg === 'Broker started')).toMatchObject({ cleanStart: true });
    }
  });

  it('install a snapshot when the log that they need was deleted', async () => {
    const settings = { 'metadata.log.max.record.bytes.between.snapshots': '3000' };
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3], settings }).startAll();
    const leader = await waitForLeader(cluster, [1, 2, 3], -1);
    const [away = -1, other = -1] = bothOf(leader);
    cluster.kill(away);
    for (const name of roundNames(30)) expect(await cluster.createTopic(leader, name)).toBe(ErrorCode.NONE);
    await cluster.start([away]);
    expect(cluster.messages(away)).toContain('Installed a metadata snapshot from the leader');
    await waitForSameMetadata(cluster, [leader, other, away]);
    // The node uses the installed snapshot at its own next start.
    cluster.kill(away);
    await cluster.start([away]);
    await waitForSameMetadata(cluster, [leader, other, away]);
  });

  it('abort a startup that waits for a majority when they are shut down', async () => {
    await using cluster = new MemoryCluster({ voters: [1, 2, 3] });
    const stop = new AbortController();
    const started = cluster.begin(1, stop.signal);
    const outcome = started.catch((error: Error) => error.name);
    await cluster.advance(5000);
    stop.abort();
    expect(await cluster.wait(outcome)).toBe('AbortError');
    await cluster.start([1, 2, 3]);
  });
});

describe('dedicated controllers and brokers', () => {
  const settings = { 'offsets.topic.replication.factor': '2' };

  it('form one cluster, even after the death of the active controller', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3], brokers: [4, 5], settings }).startAll();
    expect(await cluster.createTopic(4, 'seats', { partitions: 2, replicas: 2 })).toBe(ErrorCode.NONE);
    const dead = leaderOf(cluster, 4);
    expect([1, 2, 3]).toContain(dead);
    cluster.kill(dead);
    expect(await cluster.createTopic(5, 'more', { partitions: 2, replicas: 2 })).toBe(ErrorCode.NONE);
    await waitForSameMetadata(cluster, [4, 5, ...bothOf(dead)]);
    expect(unfencedBrokers(imageOf(cluster, 4)).map(({ id }) => id)).toEqual([4, 5]);
    await cluster.stop(4);
    await cluster.start([4]);
    await cluster.until(() => unfencedBrokers(imageOf(cluster, 5)).length === 2, 'the broker is back');
  });

  it('F26: do not elect a controller that lacks committed records, even as the only candidate', async () => {
    const neverCandidate = {
      'controller.quorum.fetch.timeout.ms': '600000',
      'controller.quorum.election.timeout.ms': '600000',
    };
    const nodes = { voters: [1, 2, 3], brokers: [4], nodeSettings: { 3: neverCandidate } };
    await using cluster = await new MemoryCluster(nodes).startAll();
    cluster.kill(1);
    expect(await cluster.createTopic(4, 'seats')).toBe(ErrorCode.NONE);
    for (const id of [2, 3]) cluster.kill(id);
    const started = Promise.all([cluster.begin(1), cluster.begin(3)]);
    await cluster.advance(6000);
    expect(leaderOf(cluster, 4)).not.toBe(1);
    await cluster.wait(Promise.all([started, cluster.begin(2)]));
    await waitForSameMetadata(cluster, [1, 2, 3, 4]);
    expect([...imageOf(cluster, 1).topics.keys()]).toEqual(['seats']);
  });

  it.each(['intact', 'empty'])(
    'F24, F26: send a snapshot in several chunks to a broker with an %s disk',
    async (disk) => {
      using _ = vi.spyOn(DEFAULT_QUORUM_LIMITS, 'snapshotChunkBytes', 'get').mockReturnValue(100);
      const snapshots = { 'metadata.log.max.record.bytes.between.snapshots': '500' };
      await using cluster = await new MemoryCluster({ voters: [1], brokers: [4, 5], settings: snapshots }).startAll();
      await cluster.stop(5);
      if (disk === 'empty') cluster.wipe(5);
      for (const name of roundNames(8)) expect(await cluster.createTopic(4, name, [[4, 5]])).toBe(ErrorCode.NONE);
      await cluster.start([5]);
      expect(cluster.messages(5)).toContain('Installed a metadata snapshot from the leader');
      const isInSync = (name: string): boolean => partitionOf(cluster.image, name, 0)?.isr.includes(5) === true;
      await cluster.until(() => roundNames(8).every(isInSync), 'the broker is in sync');
      await waitForSameMetadata(cluster, [1, 4, 5]);
    },
  );

  it('describe the quorum on a client listener', async () => {
    await using cluster = await new MemoryCluster({ voters: [1, 2, 3], brokers: [4, 5], settings }).startAll();
    await waitForSameMetadata(cluster, [1, 2, 3, 4, 5]);
    await cluster.advance(1000);
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await cluster.request(4, apis.describeQuorum, 2, { topics });
    const [partition] = response.topics[0]?.partitions ?? [];
    expect(partition).toMatchObject({ errorCode: ErrorCode.NONE, leaderId: leaderOf(cluster, 4) });
    expect(new Set(partition?.currentVoters.map(({ replicaId }) => replicaId))).toEqual(new Set([1, 2, 3]));
    expect(new Set(partition?.observers.map(({ replicaId }) => replicaId))).toEqual(new Set([4, 5]));
    expect(partition?.highWatermark).toBe(imageOf(cluster, 4).lastOffset + 1);
    expect(new Set(response.nodes.map(({ nodeId }) => nodeId))).toEqual(new Set([1, 2, 3]));
  });
});

describe('a single node', () => {
  it('F8: does not start when its metadata log cannot be synced', async () => {
    await using cluster = await new MemoryCluster({ voters: [1] }).startAll();
    await cluster.stop(1);
    cluster.node(1).files.fault = ({ name, path }) =>
      name === 'sync' && path === METADATA_LOG ? { code: 'EIO' } : undefined;
    await expect(cluster.start([1])).rejects.toThrow('EIO');
    cluster.node(1).files.fault = () => undefined;
    await cluster.start([1]);
  });

  it('F25: is elected after a crash although its log may lack records, and then confirms the recovery', async () => {
    await using cluster = await new MemoryCluster({ voters: [1] }).startAll();
    expect(await cluster.createTopic(1, 'seats')).toBe(ErrorCode.NONE);
    cluster.kill(1);
    await cluster.start([1]);
    const partition = () => partitionOf(imageOf(cluster, 1), 'seats', 0);
    await cluster.until(
      () => partition()?.leaderRecoveryState === LeaderRecoveryState.RECOVERED,
      'the recovery is confirmed',
    );
    expect(partition()).toMatchObject({ leader: 1, isr: [1], leaderEpoch: 2 });
    expect(cluster.messages(1)).toContain('Unclean leader election: acknowledged records may be missing');
  });
});

it('F26: a controller continues if a snapshot replaces records for which a fetch has been waiting', async () => {
  const settings = { 'metadata.log.max.record.bytes.between.snapshots': '1' };
  await using cluster = await new MemoryCluster({ voters: [10], brokers: [1, 2], settings }).startAll();
  expect(await cluster.createTopic(1, 'seats', [[1, 2]])).toBe(0);
  await cluster.until(() => cluster.haveSameMetadata([10, 1, 2]), 'all have the same metadata');
  expect(cluster.node(10).fatal).toEqual([]);
});
