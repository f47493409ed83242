import { describe, expect, it } from 'vitest';
import { ErrorCode } from '@seatlog/kafka-protocol';
import { configsOf, ResourceType } from '../image/metadata-image.ts';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import type { AlterableConfig, AlterConfigsResource } from './alter-configs.ts';
import { ConfigOperation, incrementalAlterConfigs } from './alter-configs.ts';

const { SET, DELETE, APPEND } = ConfigOperation;

function withTopic(configs: Readonly<Record<string, string>> = {}): TestCluster {
  const cluster = TestCluster.withBrokers(1);
  cluster.create('a', { configs: Object.entries(configs).map(([name, value]) => ({ name, value })) });
  return cluster;
}

function topic(...configs: readonly AlterableConfig[]): AlterConfigsResource {
  return { resourceType: ResourceType.TOPIC, resourceName: 'a', configs };
}

const alteration = (configOperation: number, name: string, value: string | null): AlterableConfig => ({
  name,
  configOperation,
  value,
});

function alter(cluster: TestCluster, ...resources: readonly AlterConfigsResource[]) {
  return incrementalAlterConfigs(cluster.image, { resources, validateOnly: false }, testSchema);
}

const settings = (cluster: TestCluster): Record<string, string> =>
  Object.fromEntries(configsOf(cluster.image, ResourceType.TOPIC, 'a'));

describe('incrementalAlterConfigs', () => {
  it('sets and deletes configs and keeps the others', () => {
    const cluster = withTopic({ 'cleanup.policy': 'compact', 'min.insync.replicas': '1' });
    cluster.decide(
      alter(
        cluster,
        topic(alteration(SET, 'min.insync.replicas', '2'), alteration(DELETE, 'unclean.leader.election.enable', null)),
      ),
    );
    expect(settings(cluster)).toEqual({ 'cleanup.policy': 'compact', 'min.insync.replicas': '2' });
    cluster.decide(alter(cluster, topic(alteration(DELETE, 'cleanup.policy', null))));
    expect(settings(cluster)).toEqual({ 'min.insync.replicas': '2' });
  });

  it.each([
    [
      'an append to a config that is not a list',
      topic(alteration(APPEND, 'min.insync.replicas', '1')),
      ErrorCode.INVALID_CONFIG,
    ],
    ['an invalid value', topic(alteration(SET, 'min.insync.replicas', '0')), ErrorCode.INVALID_CONFIG],
    ['an unknown config', topic(alteration(SET, 'no.such', '0')), ErrorCode.INVALID_CONFIG],
    ['a SET without a value', topic(alteration(SET, 'cleanup.policy', null)), ErrorCode.INVALID_REQUEST],
    ['an unknown operation', topic(alteration(9, 'cleanup.policy', 'x')), ErrorCode.INVALID_REQUEST],
    [
      'a duplicate config',
      topic(alteration(SET, 'cleanup.policy', 'delete'), alteration(DELETE, 'cleanup.policy', null)),
      ErrorCode.INVALID_REQUEST,
    ],
    ['an unknown topic', { ...topic(), resourceName: 'none' }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    [
      'an unknown broker',
      { ...topic(), resourceType: ResourceType.BROKER, resourceName: '7' },
      ErrorCode.INVALID_REQUEST,
    ],
    [
      'a broker name that is not a number',
      { ...topic(), resourceType: ResourceType.BROKER, resourceName: 'x' },
      ErrorCode.INVALID_REQUEST,
    ],
    ['a resource type without configs', { ...topic(), resourceType: ResourceType.GROUP }, ErrorCode.INVALID_REQUEST],
    ['an unknown resource type', { ...topic(), resourceType: 99 }, ErrorCode.INVALID_REQUEST],
    [
      'a read-only broker config',
      { resourceType: ResourceType.BROKER, resourceName: '1', configs: [alteration(SET, 'broken', 'x')] },
      ErrorCode.INVALID_REQUEST,
    ],
  ])('rejects %s', (_what, resource, errorCode) => {
    const { records, response } = alter(withTopic(), resource);
    expect(records).toEqual([]);
    expect(response).toMatchObject([{ errorCode, errorMessage: expect.stringMatching(/.+/) }]);
  });

  it('applies the changes of a resource atomically', () => {
    const cluster = withTopic();
    const { records } = alter(
      cluster,
      topic(alteration(SET, 'cleanup.policy', 'compact'), alteration(SET, 'min.insync.replicas', 'x')),
    );
    expect(records).toEqual([]);
  });

  it('rejects a duplicate resource and processes the others', () => {
    const cluster = withTopic();
    cluster.create('b');
    const other = { ...topic(alteration(SET, 'cleanup.policy', 'compact')), resourceName: 'b' };
    const response = cluster.decide(alter(cluster, topic(), other, topic()));
    expect(response.map(({ resourceName, errorCode }) => [resourceName, errorCode])).toEqual([
      ['a', ErrorCode.INVALID_REQUEST],
      ['b', 0],
    ]);
    expect(configsOf(cluster.image, ResourceType.TOPIC, 'b').get('cleanup.policy')).toBe('compact');
  });

  it('writes no record for an unchanged value', () => {
    const { records, response } = alter(
      withTopic({ 'cleanup.policy': 'compact' }),
      topic(alteration(SET, 'cleanup.policy', 'compact')),
    );
    expect(records).toEqual([]);
    expect(response[0]?.errorCode).toBe(0);
  });

  it('writes nothing with validateOnly', () => {
    const cluster = withTopic();
    const resources = [topic(alteration(SET, 'cleanup.policy', 'compact'))];
    const { records, response } = incrementalAlterConfigs(cluster.image, { resources, validateOnly: true }, testSchema);
    expect(records).toEqual([]);
    expect(response[0]?.errorCode).toBe(0);
  });

  it.each([
    [ResourceType.TOPIC, 'a'],
    [ResourceType.BROKER, ''],
  ])(
    'R20: clears the eligible leader replicas when the minimum is lowered (resource type %i)',
    (resourceType, resourceName) => {
      const cluster = TestCluster.withBrokers(1, 2, 3);
      cluster.create('a', { replicationFactor: 3 });
      const configs = (value: string) => [alteration(SET, 'min.insync.replicas', value)];
      cluster.decide(alter(cluster, { resourceType, resourceName, configs: configs('3') }));
      cluster.fence(3);
      expect(cluster.partition('a').elr).toEqual([3]);
      cluster.decide(alter(cluster, { resourceType, resourceName, configs: configs('2') }));
      expect(cluster.partition('a').elr).toEqual([]);
    },
  );

  it('R20: elects an active replica of a leaderless partition when unclean elections are enabled', () => {
    const cluster = TestCluster.withBrokers(1, 2);
    cluster.create('a', { assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }] });
    for (const id of [2, 1]) cluster.fence(id);
    cluster.start(2);
    cluster.recover();
    expect(cluster.partition('a')).toMatchObject({ leader: -1 });
    cluster.decide(alter(cluster, topic(alteration(SET, 'unclean.leader.election.enable', 'true'))));
    cluster.recover();
    expect(cluster.partition('a')).toMatchObject({ leader: 2, isr: [2], leaderRecoveryState: 1 });
  });

  it('R20: keeps the eligible leader replicas while the ISR is smaller than the lowered minimum', () => {
    const cluster = TestCluster.withBrokers(1, 2, 3);
    cluster.create('a', { replicationFactor: 3, configs: [{ name: 'min.insync.replicas', value: '3' }] });
    for (const id of [1, 2, 3]) cluster.fence(id);
    const { elr } = cluster.partition('a');
    expect(elr).toHaveLength(3);
    cluster.decide(alter(cluster, topic(alteration(SET, 'min.insync.replicas', '1'))));
    expect(cluster.partition('a').elr).toEqual(elr);
  });
});
