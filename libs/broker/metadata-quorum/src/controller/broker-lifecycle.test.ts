import { describe, expect, it } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import {
  beginControlledShutdown,
  fenceBroker,
  registerBroker,
  unfenceBroker,
  unregisterBroker,
} from './broker-lifecycle.ts';

/** Three brokers and a topic with replicas 1, 2 and 3, in that order. */
function threeBrokers(configs: Readonly<Record<string, string>> = {}): TestCluster {
  const cluster = TestCluster.withBrokers(1, 2, 3);
  cluster.create('a', {
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2, 3] }],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
  });
  return cluster;
}

const stop = (cluster: TestCluster, id: number): void => {
  cluster.decide(beginControlledShutdown(cluster.image, id, cluster.epochOf(id), testSchema));
};

describe('registerBroker', () => {
  const request = {
    brokerId: 1,
    incarnationId: 'AAECAwQFBgcICQoLDA0ODw',
    endpoints: [],
    features: [],
    rack: null,
    logDirs: [],
    previousBrokerEpoch: -1,
  };
  const context = { schema: testSchema, hasActiveSession: false };

  it('registers a fenced broker with the offset of its record as epoch', () => {
    const cluster = new TestCluster();
    const epoch = cluster.image.lastOffset + 1;
    expect(cluster.decide(registerBroker(cluster.image, request, context)).brokerEpoch).toBe(epoch);
    expect(cluster.image.brokers.get(1)).toMatchObject({ epoch, fenced: true });
  });

  it('F23: returns the same epoch when an incarnation registers again', () => {
    const cluster = new TestCluster();
    const first = cluster.decide(registerBroker(cluster.image, request, context));
    const again = registerBroker(cluster.image, request, { ...context, hasActiveSession: true });
    expect(again).toEqual({ records: [], response: first });
  });

  it('rejects a broker id that another running process uses', () => {
    const cluster = TestCluster.withBrokers(1);
    const { records, response } = registerBroker(cluster.image, request, {
      ...context,
      hasActiveSession: true,
    });
    expect(records).toEqual([]);
    expect(response).toMatchObject({ errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION, brokerEpoch: -1 });
  });

  it('rejects requests of an earlier incarnation with STALE_BROKER_EPOCH', () => {
    const cluster = new TestCluster();
    const epoch = cluster.start(1);
    cluster.start(1);
    for (const decide of [fenceBroker, unfenceBroker, beginControlledShutdown]) {
      const { records, response } = decide(cluster.image, 1, epoch, testSchema);
      expect(records).toEqual([]);
      expect(response.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
    }
  });
});

describe('leadership and ISR', () => {
  it('R14: removes a fenced broker from the ISR and elects the next member in assignment order', () => {
    const cluster = threeBrokers();
    cluster.fence(1);
    expect(cluster.partition('a')).toMatchObject({
      leader: 2,
      leaderEpoch: 1,
      partitionEpoch: 1,
      isr: [2, 3],
    });
  });

  it('R20: only increments the partition epoch when a follower leaves', () => {
    const cluster = threeBrokers();
    cluster.fence(3);
    expect(cluster.partition('a')).toMatchObject({
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 1,
      isr: [1, 2],
    });
  });

  it('R14: moves the leaderships of a broker before its controlled shutdown', () => {
    const cluster = threeBrokers();
    stop(cluster, 1);
    expect(cluster.image.brokers.get(1)).toMatchObject({ fenced: false, inControlledShutdown: true });
    expect(cluster.partition('a')).toMatchObject({ leader: 2, isr: [2, 3] });
  });

  it('R20: keeps a replica that leaves an ISR below the minimum as an eligible leader', () => {
    const cluster = threeBrokers({ 'min.insync.replicas': '3' });
    stop(cluster, 3);
    expect(cluster.partition('a')).toMatchObject({ isr: [1, 2], elr: [3], leader: 1 });
  });

  it('R20: keeps the last member as an eligible leader, and elects it with itself as ISR when it returns', () => {
    const cluster = threeBrokers();
    for (const id of [3, 2, 1]) cluster.fence(id);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [], elr: [1], lastKnownElr: [1] });
    const { leaderEpoch } = cluster.partition('a');
    cluster.unfence(3);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [] });
    cluster.unfence(1);
    expect(cluster.partition('a')).toMatchObject({
      leader: 1,
      leaderEpoch: leaderEpoch + 1,
      isr: [1],
      elr: [],
      lastKnownElr: [],
      leaderRecoveryState: 0,
    });
  });

  it('F25: does not elect the last known leader after an unclean shutdown, before the logs are compared', () => {
    const cluster = threeBrokers();
    cluster.fence(3);
    cluster.fence(2);
    cluster.start(1);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [], elr: [], lastKnownElr: [1] });
  });

  it('R20: does not mark the partition as RECOVERING after a clean shutdown', () => {
    const cluster = threeBrokers();
    cluster.fence(3);
    cluster.fence(2);
    stop(cluster, 1);
    cluster.start(1, null, cluster.epochOf(1));
    expect(cluster.partition('a')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 0 });
  });

  it('R20: removes a broker from the eligible leader replicas after an unclean shutdown', () => {
    const cluster = threeBrokers({ 'min.insync.replicas': '3' });
    stop(cluster, 3);
    cluster.start(3);
    expect(cluster.partition('a')).toMatchObject({ isr: [1, 2], elr: [] });
  });

  it('R20: elects a replica outside the ELR only if unclean elections are enabled', () => {
    for (const allowed of ['false', 'true', ' True']) {
      const cluster = threeBrokers({ 'unclean.leader.election.enable': allowed });
      for (const id of [3, 2, 1]) cluster.fence(id);
      cluster.unfence(2);
      cluster.recover();
      expect(cluster.partition('a')).toMatchObject(
        allowed !== 'false' ? { leader: 2, isr: [2], leaderRecoveryState: 1 } : { leader: -1, isr: [] },
      );
    }
  });

  it('R14: keeps a broker in controlled shutdown fenced until it registers again', () => {
    const cluster = threeBrokers();
    stop(cluster, 1);
    cluster.fence(1);
    cluster.unfence(1);
    expect(cluster.image.brokers.get(1)?.fenced).toBe(true);
    cluster.start(1, null, cluster.epochOf(1));
    expect(cluster.image.brokers.get(1)).toMatchObject({ fenced: false, inControlledShutdown: false });
  });

  it('F24: does not elect a broker with a wiped disk because of the replicas of its predecessor', () => {
    const cluster = threeBrokers();
    for (const id of [3, 2, 1]) cluster.fence(id);
    cluster.decide(unregisterBroker(cluster.image, 1, testSchema));
    cluster.register(1);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [], elr: [] });
  });

  it('removes an unregistered broker from everything except the assignment', () => {
    const cluster = threeBrokers();
    cluster.decide(unregisterBroker(cluster.image, 1, testSchema));
    expect(cluster.image.brokers.has(1)).toBe(false);
    expect(cluster.partition('a')).toMatchObject({ replicas: [1, 2, 3], isr: [2, 3], leader: 2 });
  });
});

describe('without eligible leader replicas', () => {
  it('R14: keeps the last member in the ISR', () => {
    const cluster = new TestCluster();
    cluster.append([{ type: 'FeatureLevelRecord', name: 'eligible.leader.replicas.version', featureLevel: 0 }]);
    cluster.start(1);
    cluster.create('a');
    cluster.fence(1);
    expect(cluster.partition('a')).toMatchObject({ leader: -1, isr: [1], elr: [] });
    cluster.unfence(1);
    expect(cluster.partition('a')).toMatchObject({ leader: 1, leaderEpoch: 2, isr: [1] });
  });
});
