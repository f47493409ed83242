import { describe, expect, it } from 'vitest';
import { partitionChange } from '../records/metadata-record.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import { TestCluster } from '../testing/cluster.ts';
import { computeDelta } from './metadata-delta.ts';
import { configResource, emptyImage, unfencedBrokers, partitionOf, ResourceType, topicById } from './metadata-image.ts';
import { applyRecord, applyRecords } from './image-draft.ts';

function twoTopics(): TestCluster {
  const cluster = TestCluster.withBrokers(1);
  cluster.create('a', { numPartitions: 2 });
  cluster.create('b');
  return cluster;
}

describe('applyRecords', () => {
  it('does not modify the original image', () => {
    const { image } = twoTopics();
    const topicsBefore = [...image.topics.keys()];
    const partitions = image.topics.get('a')?.partitions;
    const id = image.topics.get('a')?.id ?? '';
    applyRecord(image, partitionChange(id, 0, { isr: [] }));
    applyRecord(image, { type: 'RemoveTopicRecord', topicId: id });
    expect([...image.topics.keys()]).toEqual(topicsBefore);
    expect(image.topics.get('a')?.partitions).toBe(partitions);
    expect(image.topics.get('a')?.partitions[0]?.isr).toEqual([1]);
  });

  it('shares unchanged parts', () => {
    const { image } = twoTopics();
    const id = image.topics.get('a')?.id ?? '';
    const after = applyRecord(image, partitionChange(id, 0, { leader: -1, isr: [] }));
    expect(after.brokers).toBe(image.brokers);
    expect(after.configs).toBe(image.configs);
    expect(after.topics.get('b')).toBe(image.topics.get('b'));
    expect(after.topics.get('a')?.partitions[1]).toBe(image.topics.get('a')?.partitions[1]);
    expect(partitionOf(after, 'a', 0)).toMatchObject({ leader: -1, leaderEpoch: 1, partitionEpoch: 1 });
  });

  it('has the same result for single records and for a batch', () => {
    const { image } = twoTopics();
    const id = image.topics.get('a')?.id ?? '';
    const records: readonly MetadataRecord[] = [
      partitionChange(id, 1, { isr: [], leader: -1 }),
      { type: 'ConfigRecord', resourceType: 2, resourceName: 'a', name: 'k', value: 'v' },
      { type: 'RemoveTopicRecord', topicId: id },
      { type: 'TopicRecord', name: 'a', topicId: 'AAECAwQFBgcICQoLDA0ODw' },
      { type: 'ConfigRecord', resourceType: 2, resourceName: 'b', name: 'k', value: 'v' },
      { type: 'ConfigRecord', resourceType: 2, resourceName: 'b', name: 'k', value: null },
    ];
    expect(applyRecords(image, records)).toEqual(records.reduce(applyRecord, image));
  });

  it('clears the eligible leader replicas of one topic or of all topics', () => {
    const { image } = twoTopics();
    const withElr = [...image.topics.values()].reduce(
      (current, topic) =>
        applyRecord(current, partitionChange(topic.id, 0, { eligibleLeaderReplicas: [1], lastKnownElr: [1] })),
      image,
    );
    const one = applyRecord(withElr, { type: 'ClearElrRecord', topicName: 'a' });
    expect(partitionOf(one, 'a', 0)).toMatchObject({ elr: [], lastKnownElr: [] });
    expect(one.topics.get('b')).toBe(withElr.topics.get('b'));
    const all = applyRecord(withElr, { type: 'ClearElrRecord', topicName: '' });
    expect(partitionOf(all, 'b', 0)).toMatchObject({ elr: [], lastKnownElr: [] });
  });

  it.each<[string, MetadataRecord]>([
    ['an existing topic', { type: 'TopicRecord', name: 'a', topicId: 'AAECAwQFBgcICQoLDA0ODw' }],
    ['the removal of an unknown topic', { type: 'RemoveTopicRecord', topicId: 'AAECAwQFBgcICQoLDA0ODw' }],
    ['a change of an unknown partition', partitionChange('AAECAwQFBgcICQoLDA0ODw', 0, {})],
    ['an unknown broker', { type: 'FenceBrokerRecord', id: 9, epoch: 1 }],
    ['a wrong broker epoch', { type: 'UnfenceBrokerRecord', id: 1, epoch: 99 }],
    ['a decreasing producer id', { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: 1, nextProducerId: 0 }],
  ])('rejects %s', (_what, record) => {
    expect(() => applyRecord(twoTopics().image, record)).toThrow(expect.objectContaining({ code: 'FOLD_MISMATCH' }));
  });
});

describe('lookups', () => {
  it('finds topics by name and by id', () => {
    const { image } = twoTopics();
    const id = image.topics.get('a')?.id ?? '';
    expect(topicById(image, id)?.name).toBe('a');
    expect(topicById(image, 'AAECAwQFBgcICQoLDA0ODw')).toBeUndefined();
    expect(partitionOf(image, 'a', 1)?.index).toBe(1);
    expect(partitionOf(image, 'a', 2)).toBeUndefined();
    expect(partitionOf(image, 'none', 0)).toBeUndefined();
  });

  it('returns only unfenced brokers, sorted by id', () => {
    const cluster = TestCluster.withBrokers(3, 1);
    cluster.register(2);
    expect(unfencedBrokers(cluster.image).map(({ id }) => id)).toEqual([1, 3]);
  });

  it('parses config keys, even with colons in the resource name', () => {
    expect(configResource(`${ResourceType.TOPIC}:a:b`)).toEqual({ resourceType: 2, resourceName: 'a:b' });
  });
});

describe('computeDelta', () => {
  it('finds no difference between an image and itself', () => {
    const { image } = twoTopics();
    expect(computeDelta(image, image)).toEqual({
      deletedTopics: [],
      partitions: [],
      configs: [],
    });
  });

  it('finds everything in comparison with the empty image', () => {
    const { image } = twoTopics();
    const changes = computeDelta(emptyImage, image);
    expect(changes.partitions).toHaveLength(3);
  });

  it('finds a changed partition, a changed config and a deleted topic', () => {
    const { image } = twoTopics();
    const after = applyRecords(image, [
      partitionChange(image.topics.get('a')?.id ?? '', 1, { isr: [], leader: -1 }),
      { type: 'ConfigRecord', resourceType: 4, resourceName: '', name: 'k', value: 'v' },
      { type: 'RemoveTopicRecord', topicId: image.topics.get('b')?.id ?? '' },
    ]);
    const changes = computeDelta(image, after);
    expect(changes.partitions.map(({ topic, before, after: now }) => [topic.name, before?.leader, now.leader])).toEqual(
      [['a', 1, -1]],
    );
    expect(changes.deletedTopics.map(({ name }) => name)).toEqual(['b']);
    expect(changes.configs).toEqual([{ resourceType: 4, resourceName: '' }]);
  });

  it('reports a recreated topic as deleted', () => {
    const { image } = twoTopics();
    const after = applyRecords(image, [
      { type: 'RemoveTopicRecord', topicId: image.topics.get('b')?.id ?? '' },
      { type: 'TopicRecord', name: 'b', topicId: 'AAECAwQFBgcICQoLDA0ODw' },
    ]);
    const { deletedTopics } = computeDelta(image, after);
    expect(deletedTopics).toEqual([image.topics.get('b')]);
  });
});
