import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { unfencedBrokers } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { CONTROLLED_SHUTDOWN_TIMEOUT_MS, NO_CONTROLLER_TIMEOUT_MS } from './broker-lifecycle.ts';
import { BROKERS, CONTROLLER, SeatsCluster, SESSION_MS } from '../testing/seats-cluster.ts';

const THREE_CONTROLLERS = [100, 101, 102];

function brokersExcept(id: number): readonly number[] {
  return BROKERS.filter((candidate) => candidate !== id);
}

function timeOf(cluster: SeatsCluster): () => number {
  const start = cluster.clock.monotonic();
  return () => cluster.clock.monotonic() - start;
}

describe('brokers that start', () => {
  it('are unfenced, and clients receive the live ones', async () => {
    await using cluster = await new SeatsCluster().startAll();
    expect(unfencedBrokers(cluster.image).map(({ id }) => id)).toEqual(BROKERS);
    await cluster.until(
      () => unfencedBrokers(cluster.quorum(2).image).length === 3,
      'broker 2 has the metadata of the others',
    );
    const metadata = await cluster.request(2, apis.metadata, 12, { topics: [] });
    expect(metadata.brokers.map(({ nodeId }) => nodeId)).toEqual(BROKERS);
    expect(metadata.controllerId).toBe(2);
  });

  it('wait for a controller without a time limit', async () => {
    await using cluster = new SeatsCluster();
    const started = cluster.begin(1);
    await cluster.advance(50_000);
    expect(cluster.node(1).running).toBeNull();
    await cluster.start([CONTROLLER]);
    await cluster.wait(started);
    expect(cluster.registration(1)?.fenced).toBe(false);
  });

  it('F23: wait until their previous session has expired, if nothing proves the end of that process', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const passed = timeOf(cluster);
    // The new process has another log directory, and takes over the address before the controller checks it.
    cluster.kill(2);
    cluster.wipe(2);
    await cluster.start([2]);
    expect(passed()).toBeGreaterThanOrEqual(SESSION_MS - 1000);
    expect(cluster.messages(2)).toContainEqual(expect.stringContaining('DUPLICATE_BROKER_REGISTRATION'));
  });

  it('register again with a new epoch if they are unregistered while they run', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const epoch = cluster.registration(3)?.epoch ?? -1;
    const { errorCode } = await cluster.request(1, apis.unregisterBroker, 0, { brokerId: 3 });
    expect([errorCode, cluster.registration(3)]).toEqual([ErrorCode.NONE, undefined]);
    await cluster.until(() => cluster.registration(3)?.fenced === false, 'the broker is registered again');
    expect(cluster.registration(3)?.epoch).toBeGreaterThan(epoch);
    await cluster.wholeIsr();
  });
});

describe('requests to the controller', () => {
  it('are forwarded by any broker, which responds once it has applied the result', async () => {
    await using cluster = await new SeatsCluster().startAll();
    expect(cluster.quorum(1).image.topics.has('seats')).toBe(true);
    expect(await cluster.createTopic(3, 'seats', { partitions: 2, replicas: 3 })).toBe(ErrorCode.TOPIC_ALREADY_EXISTS);
    const grown = await cluster.request(2, apis.createPartitions, 3, {
      topics: [{ name: 'seats', count: 4, assignments: null }],
      timeoutMs: 5000,
      validateOnly: false,
    });
    expect(grown.results).toMatchObject([{ name: 'seats', errorCode: 0 }]);
    expect(cluster.quorum(2).image.topics.get('seats')?.partitions).toHaveLength(4);
    const deleted = await cluster.request(3, apis.deleteTopics, 5, { topicNames: ['seats', 'none'], timeoutMs: 5000 });
    expect(deleted.responses.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['seats', ErrorCode.NONE],
      ['none', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ]);
    expect(cluster.quorum(3).image.topics.has('seats')).toBe(false);
  });

  it('are sent when a client requests an unknown topic', async () => {
    await using cluster = await new SeatsCluster({ settings: { 'default.replication.factor': '3' } }).startAll();
    const response = await cluster.request(3, apis.metadata, 12, { topics: [{ name: 'new' }] });
    expect(response.topics).toMatchObject([{ name: 'new', errorCode: 0 }]);
    expect(response.topics[0]?.partitions[0]?.replicaNodes).toHaveLength(3);
  });

  it('give each broker its own producer ids', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const ids: number[] = [];
    for (const id of [...BROKERS, ...BROKERS]) {
      const given = await cluster.request(id, apis.initProducerId, 4, {
        transactionalId: null,
        transactionTimeoutMs: 1000,
      });
      expect(given.errorCode).toBe(ErrorCode.NONE);
      ids.push(given.producerId);
    }
    expect(new Set(ids).size).toBe(6);
    expect(new Set(ids.map((id) => Math.floor(id / 1000))).size).toBe(3);
  });
});

describe('R14, R20: brokers that stop', () => {
  it('F20: lose their leaderships after a kill, within the session timeout and a second, and follow after a restart (R12)', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const { leader } = cluster.partition();
    const epoch = cluster.registration(leader)?.epoch ?? -1;
    const passed = timeOf(cluster);
    cluster.kill(leader);
    const next = await cluster.nextLeader(leader);
    expect(passed()).toBeLessThanOrEqual(SESSION_MS + 1000);
    expect(brokersExcept(leader)).toContain(next);
    expect(cluster.partition()).toMatchObject({ leaderEpoch: 1, leaderRecoveryState: 0 });
    expect(cluster.partition().isr).not.toContain(leader);
    await cluster.start([leader]);
    expect(cluster.registration(leader)?.epoch).toBeGreaterThan(epoch);
    await cluster.wholeIsr();
  });

  it('leave the ISR and lose their leaderships before a controlled shutdown ends', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const { leader } = cluster.partition();
    const leaders: number[] = [];
    cluster.quorum(CONTROLLER).subscribe(() => leaders.push(cluster.partition().leader));
    await cluster.stop(leader);
    expect(leaders).not.toContain(-1);
    expect(new Set(cluster.partition().isr)).toEqual(new Set(brokersExcept(leader)));
    expect(cluster.messages(leader)).toContain('The controller permitted the shutdown');
  });

  it('keep their records if all of them stop: clean shutdowns cause no unclean leader election', async () => {
    await using cluster = await new SeatsCluster().startAll();
    for (const id of BROKERS) await cluster.stop(id);
    expect(cluster.partition().leader).toBe(-1);
    await cluster.start(BROKERS);
    await cluster.wholeIsr();
    expect(cluster.partition().leaderRecoveryState).toBe(0);
  });

  it('do so without permission if there is no controller, or if it does not respond', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const passed = timeOf(cluster);
    cluster.kill(CONTROLLER);
    await cluster.stop(2);
    expect(passed()).toBeGreaterThanOrEqual(NO_CONTROLLER_TIMEOUT_MS);
    expect(passed()).toBeLessThanOrEqual(CONTROLLED_SHUTDOWN_TIMEOUT_MS + 1000);
    expect(cluster.messages(2)).toContainEqual(expect.stringContaining('Timed out waiting for permission to stop'));
  });
});

describe('a controller that stops', () => {
  it('and restarts does not fence live brokers, and they do not register again', async () => {
    await using cluster = await new SeatsCluster().startAll();
    const epochs = BROKERS.map((id) => cluster.registration(id)?.epoch);
    cluster.kill(CONTROLLER);
    await cluster.advance(2 * SESSION_MS);
    await cluster.start([CONTROLLER]);
    await cluster.advance(2 * SESSION_MS);
    expect(BROKERS.map((id) => cluster.registration(id)?.epoch)).toEqual(epochs);
    expect(unfencedBrokers(cluster.image)).toHaveLength(3);
  });

  it('F26: is replaced by another one, which does not fence any broker', async () => {
    await using cluster = await new SeatsCluster({ voters: THREE_CONTROLLERS }).startAll();
    const { partitionEpoch } = cluster.partition();
    const epochs = BROKERS.map((id) => cluster.registration(id)?.epoch);
    cluster.kill(cluster.quorum(1).leader.id);
    await cluster.advance(3 * SESSION_MS);
    expect(await cluster.createTopic(2, 'after', { partitions: 1, replicas: 3 })).toBe(ErrorCode.NONE);
    expect(BROKERS.map((id) => cluster.registration(id)?.epoch)).toEqual(epochs);
    expect(cluster.partition().partitionEpoch).toBe(partitionEpoch);
  });

  it('F20: together with a partition leader: the next controller elects a new leader', { tags: 'long' }, async () => {
    await using cluster = await new SeatsCluster({ voters: THREE_CONTROLLERS }).startAll();
    const { leader } = cluster.partition();
    const alive = brokersExcept(leader)[0] ?? -1;
    cluster.kill(cluster.quorum(alive).leader.id);
    cluster.kill(leader);
    expect(brokersExcept(leader)).toContain(await cluster.nextLeader(leader));
  });

  it('during an admin request: the request is executed when the controller is back', { tags: 'long' }, async () => {
    await using cluster = await new SeatsCluster().startAll();
    cluster.kill(CONTROLLER);
    const created = cluster.createTopic(2, 'late', { partitions: 1, replicas: 3 });
    await cluster.advance(3000);
    await cluster.start([CONTROLLER]);
    expect(await created).toBe(ErrorCode.NONE);
  });

  it('for longer than the timeout of a request: REQUEST_TIMED_OUT', { tags: 'long' }, async () => {
    await using cluster = await new SeatsCluster().startAll();
    cluster.kill(CONTROLLER);
    expect(await cluster.createTopic(1, 'never')).toBe(ErrorCode.REQUEST_TIMED_OUT);
  });
});
