import { apis } from '@seatlog/kafka-protocol';
import { createTopic } from '../topics-and-batches.ts';
import type { Scenario, Session } from '../session.ts';

const TOPIC = 2;
const BROKER = 4;

/** Topic configs that have the same default on both brokers. */
const TOPIC_CONFIGS = [
  'cleanup.policy',
  'compression.type',
  'delete.retention.ms',
  'file.delete.delay.ms',
  'flush.messages',
  'flush.ms',
  'index.interval.bytes',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.type',
  'min.cleanable.dirty.ratio',
  'min.compaction.lag.ms',
  'min.insync.replicas',
  'retention.bytes',
  'retention.ms',
  'segment.bytes',
  'segment.index.bytes',
  'segment.jitter.ms',
  'segment.ms',
  'unclean.leader.election.enable',
  'no.such.config',
];

async function describeConfigs(session: Session): Promise<void> {
  const topic = session.name('described');
  await createTopic(session, topic, { configs: { 'retention.ms': '60000', 'cleanup.policy': 'compact' } });
  const request = (
    step: string,
    resourceType: number,
    resourceName: string,
    configurationKeys: string[] | null,
    { version = 4, includeSynonyms = false } = {},
  ): Promise<unknown> =>
    session.request(step, apis.describeConfigs, version, {
      resources: [{ resourceType, resourceName, configurationKeys }],
      includeSynonyms,
    });
  for (let version = 1; version <= 4; version++) {
    await request(`version ${version}`, TOPIC, topic, ['retention.ms', 'segment.bytes'], { version });
    await request(`version ${version} with synonyms`, TOPIC, topic, ['retention.ms', 'segment.bytes'], {
      version,
      includeSynonyms: true,
    });
  }
  await request('defaults', TOPIC, topic, TOPIC_CONFIGS);
  await request('an empty list of keys', TOPIC, topic, []);
  await request('an unknown topic', TOPIC, session.name('unknown'), ['retention.ms']);
  await request('an invalid topic name', TOPIC, 'a/b', ['retention.ms']);
  await request('an empty topic name', TOPIC, '', ['retention.ms']);
  await request('the broker', BROKER, '1', ['log.retention.ms', 'node.id', 'no.such.config', 'min.insync.replicas']);
  await request('another broker', BROKER, '9', ['log.retention.ms']);
  await request('a broker id that is not a number', BROKER, 'one', ['log.retention.ms']);
  await request('all brokers', BROKER, '', ['log.retention.ms']);
  await request('an unknown type', 99, 'x', null);
  await request('no type', 0, 'x', null);
  await session.request('a duplicate topic', apis.describeConfigs, 4, {
    resources: [
      { resourceType: TOPIC, resourceName: topic, configurationKeys: ['retention.ms'] },
      { resourceType: TOPIC, resourceName: topic, configurationKeys: ['segment.bytes'] },
    ],
  });
}

async function alterConfigs(session: Session): Promise<void> {
  const topic = session.name('changed');
  await createTopic(session, topic);
  const set = 0;
  const remove = 1;
  const append = 2;
  const subtract = 3;
  const request = (
    step: string,
    configs: readonly [string, number, string | null][],
    { version = 1, validateOnly = false, resourceType = TOPIC, resourceName = topic } = {},
  ): Promise<unknown> =>
    session.request(step, apis.incrementalAlterConfigs, version, {
      resources: [
        {
          resourceType,
          resourceName,
          configs: configs.map(([name, configOperation, value]) => ({ name, configOperation, value })),
        },
      ],
      validateOnly,
    });
  const waitForValue = (step: string, value: string | undefined, name: string): Promise<unknown> =>
    session.requestUntil(
      step,
      apis.describeConfigs,
      4,
      { resources: [{ resourceType: TOPIC, resourceName: topic, configurationKeys: [name] }] },
      ({ results }) => value === undefined || results[0]?.configs[0]?.value === value,
    );
  await request('set', [['retention.ms', set, '1000']]);
  await waitForValue('describe after set', '1000', 'retention.ms');
  await request('set, version 0', [['retention.ms', set, '2000']], { version: 0 });
  await waitForValue('describe after version 0', '2000', 'retention.ms');
  await request('validate only', [['retention.ms', set, '3000']], { validateOnly: true });
  await request('validate only, with an invalid value', [['retention.ms', set, 'long']], { validateOnly: true });
  await request('an invalid value', [['retention.ms', set, 'long']]);
  await request('no value', [['retention.ms', set, null]]);
  await request('an unknown config', [['no.such.config', set, '1']]);
  await request('remove an unknown config', [['no.such.config', remove, null]]);
  await request('an unknown operation', [['retention.ms', 9, '1']]);
  await request('append to a number', [['retention.ms', append, '1']]);
  await request('append to a list', [['cleanup.policy', append, 'compact']]);
  await waitForValue('describe after append', 'delete,compact', 'cleanup.policy');
  await request('append an existing element', [['cleanup.policy', append, 'compact']]);
  await request('subtract from a list', [['cleanup.policy', subtract, 'delete']]);
  await waitForValue('describe after subtract', 'compact', 'cleanup.policy');
  await request('subtract a missing element', [['cleanup.policy', subtract, 'delete']]);
  await request('append an invalid element', [['cleanup.policy', append, 'burn']]);
  await request('a duplicate config', [
    ['retention.ms', set, '1'],
    ['retention.ms', set, '2'],
  ]);
  await request('remove', [['retention.ms', remove, null]]);
  await waitForValue('describe after remove', '604800000', 'retention.ms');
  await request('remove a config that is not set', [['retention.ms', remove, null]]);
  await request('nothing', []);
  await request('min.insync.replicas above the replication factor', [['min.insync.replicas', set, '3']]);
  await request('an unknown topic', [['retention.ms', set, '1']], { resourceName: session.name('unknown') });
  await request('an empty topic name', [['retention.ms', set, '1']], { resourceName: '' });
  await request('an unknown type', [['retention.ms', set, '1']], { resourceType: 99 });
  await request('a broker id that is not a number', [['log.retention.ms', set, '1']], {
    resourceType: BROKER,
    resourceName: 'one',
  });
  await session.request('a duplicate topic', apis.incrementalAlterConfigs, 1, {
    resources: [
      {
        resourceType: TOPIC,
        resourceName: topic,
        configs: [{ name: 'retention.ms', configOperation: set, value: '1' }],
      },
      {
        resourceType: TOPIC,
        resourceName: topic,
        configs: [{ name: 'segment.ms', configOperation: set, value: '1' }],
      },
    ],
    validateOnly: false,
  });
}

async function replaceConfigs(session: Session): Promise<void> {
  const topic = session.name('replaced');
  await createTopic(session, topic, { configs: { 'retention.ms': '1000', 'segment.ms': '2000' } });
  const request = (
    step: string,
    configs: readonly [string, string | null][],
    { version = 2, resourceName = topic } = {},
  ): Promise<unknown> =>
    session.request(step, apis.alterConfigs, version, {
      resources: [{ resourceType: TOPIC, resourceName, configs: configs.map(([name, value]) => ({ name, value })) }],
      validateOnly: false,
    });
  await request('an invalid value', [['retention.ms', 'long']]);
  await request('no value', [['retention.ms', null]]);
  await request('an unknown config', [['no.such.config', '1']]);
  await request('an unknown topic', [['retention.ms', '1']], { resourceName: session.name('unknown') });
  for (let version = 0; version <= 2; version++) {
    await request(`version ${version}`, [['retention.ms', String(5000 + version)]], { version });
  }
  await session.requestUntil(
    'describe the rest',
    apis.describeConfigs,
    4,
    {
      resources: [{ resourceType: TOPIC, resourceName: topic, configurationKeys: ['retention.ms', 'segment.ms'] }],
    },
    ({ results }) => results[0]?.configs.some(({ value }) => value === '5002') === true,
  );
}

export const describingConfigs: Scenario = { name: 'describing-configs', run: describeConfigs };
export const changingConfigs: Scenario = { name: 'changing-configs', run: alterConfigs };
export const replacingConfigs: Scenario = { name: 'replacing-configs', run: replaceConfigs };
