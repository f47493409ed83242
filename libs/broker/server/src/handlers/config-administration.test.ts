import { describe, expect, it } from 'vitest';
import { apis, ErrorCode, type RequestInput } from '@seatlog/kafka-protocol';
import { ResourceType } from '@seatlog/metadata-quorum';
import { MemoryBroker } from '../metadata/testing/memory-broker.ts';
import { describeConfigs } from './32-describe-configs.ts';
import { alterConfigs } from './33-alter-configs.ts';
import { incrementalAlterConfigs } from './44-incremental-alter-configs.ts';
import { describeClientQuotas } from './48-describe-client-quotas.ts';

type DescribeRequest = RequestInput<typeof apis.describeConfigs>;

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new MemoryBroker(overrides);
  broker.createTopic('a', [[1]], { 'retention.ms': '5000' });
  const client = broker.client(apis.describeConfigs, describeConfigs);
  const describeOne = (
    resourceType: number,
    resourceName: string,
    keys: readonly string[] | null = null,
    more: Partial<DescribeRequest> = {},
    version = 4,
  ) => {
    const { results } = client.call(version, {
      resources: [{ resourceType, resourceName, configurationKeys: keys }],
      ...more,
    });
    return results[0] ?? { errorCode: -2, errorMessage: null, configs: [] };
  };
  return { broker, describeOne };
}

describe('DescribeConfigs of a topic', () => {
  it.each([1, 2, 3, 4])('version %i returns all configs, for null keys and for an empty list', (version) => {
    const { describeOne } = setUp();
    const all = describeOne(ResourceType.TOPIC, 'a', null, {}, version).configs;
    expect(all).toHaveLength(23);
    expect(all.every(({ configSource, isSensitive }) => configSource >= 1 && !isSensitive)).toBe(true);
    expect(describeOne(ResourceType.TOPIC, 'a', [], {}, version).configs).toEqual(all);
  });

  it('returns synonyms and documentation on request', () => {
    const { describeOne } = setUp({ 'log.retention.ms': '7000' });
    const [config] = describeOne(ResourceType.TOPIC, 'a', ['retention.ms'], {
      includeSynonyms: true,
      includeDocumentation: true,
    }).configs;
    expect(config?.documentation).toMatch(/.+/);
    expect(config?.synonyms).toEqual([
      { name: 'retention.ms', value: '5000', source: 1 },
      { name: 'log.retention.ms', value: '7000', source: 4 },
      { name: 'log.retention.hours', value: '168', source: 5 },
    ]);
  });

  it('rejects unknown topics, invalid names and other resource types', () => {
    const { describeOne } = setUp();
    const codeOf = (type: number, name: string) => describeOne(type, name).errorCode;
    expect(codeOf(ResourceType.TOPIC, 'none')).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(codeOf(ResourceType.TOPIC, '../a')).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
    expect(codeOf(ResourceType.GROUP, 'g')).toBe(ErrorCode.INVALID_REQUEST);
    expect(codeOf(99, 'x')).toBe(ErrorCode.INVALID_REQUEST);
  });
});

describe('DescribeConfigs of a broker', () => {
  it('returns its own configs with their sources, as read-only', () => {
    const { describeOne } = setUp({ 'auto.create.topics.enable': 'false' });
    const { configs } = describeOne(ResourceType.BROKER, '1');
    expect(configs.length).toBeGreaterThan(80);
    const config = (name: string) => configs.find((each) => each.name === name);
    expect(config('auto.create.topics.enable')).toMatchObject({
      value: 'false',
      configSource: 4,
      readOnly: true,
      configType: 1,
    });
    expect(config('num.partitions')).toMatchObject({ value: '1', configSource: 5 });
  });
});

describe('AlterConfigs', () => {
  it('returns an error for each resource when the metadata log cannot be written', () => {
    const { broker } = setUp();
    broker.metadata.failWith = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: 'disk full' };
    const { responses } = broker.client(apis.alterConfigs, alterConfigs).call(2, {
      resources: [{ resourceType: ResourceType.TOPIC, resourceName: 'a', configs: [] }],
      validateOnly: false,
    });
    expect(responses).toMatchObject([{ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, resourceName: 'a' }]);
  });
});

describe('IncrementalAlterConfigs', () => {
  function alter(
    broker: MemoryBroker,
    resourceType: number,
    resourceName: string,
    name: string,
    configOperation: number,
    value: string | null,
    version = 1,
  ) {
    const { responses } = broker.client(apis.incrementalAlterConfigs, incrementalAlterConfigs).call(version, {
      resources: [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }],
      validateOnly: false,
    });
    return responses[0];
  }

  it.each([0, 1])('version %i changes a topic before it responds', (version) => {
    const { broker, describeOne } = setUp();
    const result = alter(broker, ResourceType.TOPIC, 'a', 'retention.ms', 0, '7000', version);
    expect(result).toMatchObject({ errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 'a' });
    expect(describeOne(ResourceType.TOPIC, 'a', ['retention.ms']).configs).toMatchObject([{ value: '7000' }]);
    alter(broker, ResourceType.TOPIC, 'a', 'retention.ms', 1, null, version);
    expect(describeOne(ResourceType.TOPIC, 'a', ['retention.ms']).configs).toMatchObject([
      { value: '604800000', configSource: 5 },
    ]);
  });

  it('rejects broker configs, which are set in files', () => {
    const { broker } = setUp();
    expect(alter(broker, ResourceType.BROKER, '1', 'num.partitions', 0, '2')).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining('server.properties'),
    });
  });

  it('changes the defaults of topics, for one broker or for all', () => {
    const { broker, describeOne } = setUp();
    const sources = () =>
      describeOne(ResourceType.TOPIC, 'a', ['segment.ms']).configs.map(({ value, configSource }) => [
        value,
        configSource,
      ]);
    expect(alter(broker, ResourceType.BROKER, '', 'log.roll.ms', 0, '9000')?.errorCode).toBe(ErrorCode.NONE);
    expect(sources()).toEqual([['9000', 3]]);
    alter(broker, ResourceType.BROKER, '1', 'log.roll.ms', 0, '5000');
    expect(sources()).toEqual([['5000', 2]]);
    expect(describeOne(ResourceType.BROKER, '').configs).toMatchObject([{ name: 'log.roll.ms', value: '9000' }]);
    expect(describeOne(ResourceType.BROKER, '1', ['log.roll.ms']).configs).toMatchObject([
      { value: '5000', readOnly: false },
    ]);
    for (const name of ['', '1']) alter(broker, ResourceType.BROKER, name, 'log.roll.ms', 1, null);
    expect(sources()).toEqual([['604800000', 5]]);
  });

  it.each([
    [ResourceType.BROKER, '1', 'min.insync.replicas', '2', '--entity-default'],
    [ResourceType.BROKER, '', 'log.retention.hours', '1', 'set log.retention.ms'],
    [ResourceType.BROKER, '', 'min.insync.replicas', '0', 'Invalid value'],
    [ResourceType.BROKER, '1', 'leader.replication.throttled.rate', '1', '--throttle'],
    [ResourceType.TOPIC, 'a', 'follower.replication.throttled.replicas', '0:1', '--throttle'],
  ])('refuses resource %i "%s" with %s=%s, and says "%s"', (type, resource, name, value, advice) => {
    expect(alter(setUp().broker, type, resource, name, 0, value)?.errorMessage).toContain(advice);
  });

  it('returns an error for each resource when the metadata log cannot be written', () => {
    const { broker } = setUp();
    broker.metadata.failWith = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: 'disk full' };
    expect(alter(broker, ResourceType.TOPIC, 'a', 'retention.ms', 0, '1')).toMatchObject({
      errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
      resourceName: 'a',
    });
  });
});

it.each([0, 1])('DescribeClientQuotas %i finds no quotas, so that kafka-configs goes on to list users', (version) => {
  const client = new MemoryBroker({}).client(apis.describeClientQuotas, describeClientQuotas);
  const components = [{ entityType: 'user', matchType: 2, match: null }];
  expect(client.call(version, { components, strict: true })).toMatchObject({ errorCode: ErrorCode.NONE, entries: [] });
});
