import { apis, ZERO_UUID } from '@seatlog/kafka-protocol';
import { waitForCoordinator } from '../group-requests.ts';
import { createTopic } from '../topics-and-batches.ts';
import type { Scenario, Session } from '../session.ts';

interface TopicSpec {
  readonly name: string;
  readonly partitions?: number;
  readonly factor?: number;
  readonly assignments?: readonly { partitionIndex: number; brokerIds: number[] }[];
  readonly configs?: readonly { name: string; value: string | null }[];
}

async function create(
  session: Session,
  step: string,
  specs: readonly TopicSpec[],
  { version = 7, validateOnly = false }: { version?: number; validateOnly?: boolean } = {},
): Promise<void> {
  const topics = specs.map(({ name, partitions = 1, factor = 1, assignments = [], configs = [] }) => ({
    name,
    numPartitions: partitions,
    replicationFactor: factor,
    assignments: [...assignments],
    configs: [...configs],
  }));
  await session.request(step, apis.createTopics, version, { topics, timeoutMs: 30_000, validateOnly });
}

async function createTopics(session: Session): Promise<void> {
  const name = (text: string): string => session.name(text);
  for (let version = 2; version <= 7; version++) {
    await create(session, `plain, version ${version}`, [{ name: name(`plain-${version}`) }], { version });
  }
  await create(session, 'an existing topic', [{ name: name('plain-7') }]);
  await create(session, 'an existing topic, validate only', [{ name: name('plain-7') }], { validateOnly: true });
  await create(session, 'validate only', [{ name: name('checked'), partitions: 3 }], { validateOnly: true });
  await create(session, 'defaults', [{ name: name('defaults'), partitions: -1, factor: -1 }]);
  await create(session, 'no partitions', [{ name: name('none'), partitions: 0 }]);
  await create(session, 'partitions below -1', [{ name: name('none'), partitions: -2 }]);
  await create(session, 'no replicas', [{ name: name('none'), factor: 0 }]);
  await create(session, 'replicas below -1', [{ name: name('none'), factor: -2 }]);
  await create(session, 'more replicas than brokers', [{ name: name('none'), factor: 2 }]);
  await create(session, 'no topics', []);
  for (const bad of ['', '.', '..', 'two words', 'a/b', 'é', 'x'.repeat(250)]) {
    await create(session, `name "${bad.slice(0, 20)}"`, [{ name: bad }]);
  }
  await create(session, 'a name of maximum length', [{ name: name('y'.repeat(249 - name('').length)) }], {
    validateOnly: true,
  });
  await create(session, 'a duplicate name', [
    { name: name('twice') },
    { name: name('twice') },
    { name: name('beside') },
  ]);
  await create(session, 'a name that collides', [{ name: name('plain-7').replaceAll('.', '_') }]);
  await waitForCoordinator(session, name('group'));
  await create(session, 'the name of an internal topic', [{ name: '__consumer_offsets' }]);
}

async function createAssigned(session: Session): Promise<void> {
  const name = session.name('assigned');
  const assignedTo = (...brokers: number[][]): TopicSpec => ({
    name,
    partitions: -1,
    factor: -1,
    assignments: brokers.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
  });
  const withIndexes = (...indexes: number[]): TopicSpec => ({
    ...assignedTo(),
    assignments: indexes.map((partitionIndex) => ({ partitionIndex, brokerIds: [1] })),
  });
  await create(session, 'assigned to an unknown broker', [assignedTo([9])]);
  await create(session, 'assigned to a broker twice', [assignedTo([1, 1])]);
  await create(session, 'assigned to a negative broker', [assignedTo([-1])]);
  await create(session, 'assigned to no broker', [assignedTo([])]);
  await create(session, 'assigned with a gap', [withIndexes(0, 2)]);
  await create(session, 'assigned a duplicate partition', [withIndexes(0, 0)]);
  await create(session, 'assigned different numbers of replicas', [assignedTo([1], [1, 1])]);
  await create(session, 'assigned, with a partition count', [{ ...assignedTo([1]), partitions: 1 }]);
  await create(session, 'assigned, with a replication factor', [{ ...assignedTo([1]), factor: 1 }]);
  await create(session, 'assigned', [assignedTo([1], [1])]);
}

async function createConfigured(session: Session): Promise<void> {
  const name = session.name('configured');
  const wrong: readonly [string, string | null][] = [
    ['retention.ms', 'long'],
    ['retention.ms', '-2'],
    ['retention.ms', null],
    ['retention.ms', ''],
    ['no.such.config', '1'],
    ['cleanup.policy', 'burn'],
    ['cleanup.policy', 'compact,delete'],
    ['compression.type', 'brotli'],
    ['min.insync.replicas', '0'],
    ['min.insync.replicas', '2'],
    ['unclean.leader.election.enable', 'perhaps'],
    ['max.message.bytes', '-1'],
    ['segment.bytes', '99999999999'],
    ['message.timestamp.type', 'Never'],
  ];
  for (const [key, value] of wrong) {
    await create(session, `${key}=${value}`, [{ name, configs: [{ name: key, value }] }], {
      validateOnly: true,
    });
  }
  const duplicates = [
    { name: 'retention.ms', value: '1' },
    { name: 'retention.ms', value: '2' },
  ];
  await create(session, 'a duplicate config', [{ name, configs: duplicates }], { validateOnly: true });
}

async function partitions(session: Session): Promise<void> {
  const topic = session.name('growing');
  await createTopic(session, topic, { partitions: 2 });
  const grow = (
    step: string,
    count: number,
    brokers: number[][] | null = null,
    name = topic,
    validateOnly = false,
  ): Promise<unknown> =>
    session.request(step, apis.createPartitions, 3, {
      topics: [{ name, count, assignments: brokers?.map((brokerIds) => ({ brokerIds })) ?? null }],
      timeoutMs: 30_000,
      validateOnly,
    });
  await grow('the current partition count', 2);
  await grow('a lower partition count', 1);
  await grow('a partition count of zero', 0);
  await grow('a negative partition count', -1);
  await grow('an unknown topic', 3, null, session.name('unknown'));
  await grow('an invalid topic name', 3, null, 'a/b');
  await grow('too few assignments', 4, [[1]]);
  await grow('too many assignments', 3, [[1], [1]]);
  await grow('assigned to an unknown broker', 3, [[9]]);
  await grow('assigned to a broker twice', 3, [[1, 1]]);
  await grow('assigned to no broker', 3, [[]]);
  await grow('validate only', 3, null, topic, true);
  await grow('assigned to a broker', 3, [[1]]);
  await session.request('a duplicate topic', apis.createPartitions, 3, {
    topics: [
      { name: topic, count: 5, assignments: null },
      { name: topic, count: 6, assignments: null },
    ],
    timeoutMs: 30_000,
    validateOnly: false,
  });
  await session.requestEachVersion('add partitions', apis.createPartitions, (version) => ({
    topics: [{ name: topic, count: 10 + version, assignments: null }],
    timeoutMs: 30_000,
    validateOnly: false,
  }));
}

async function deletions(session: Session): Promise<void> {
  const remove = (step: string, topics: readonly { name?: string | null; topicId?: string }[]): Promise<unknown> =>
    session.request(step, apis.deleteTopics, 6, {
      topics: topics.map(({ name = null, topicId = ZERO_UUID }) => ({ name, topicId })),
      timeoutMs: 30_000,
    });
  const first = session.name('first');
  const second = session.name('second');
  const third = session.name('third');
  const id = await createTopic(session, first);
  const secondId = await createTopic(session, second);
  await createTopic(session, third);
  await remove('delete an unknown name', [{ name: session.name('unknown') }]);
  await remove('delete an unknown id', [{ topicId: 'AAAAAAAAAAAAAAAAAAAABA' }]);
  await remove('delete without name and id', [{}]);
  await remove('delete by name and id', [{ name: first, topicId: id }]);
  await remove('delete a duplicate name', [{ name: first }, { name: first }]);
  await remove('delete one topic by name and by id', [{ name: first }, { topicId: id }]);
  await remove('delete by id', [{ topicId: secondId }]);
  await remove('delete by name', [{ name: first }]);
  await remove('delete no topics', []);
  await session.requestUntil(
    'a deleted topic',
    apis.metadata,
    12,
    { topics: [{ name: first }], allowAutoTopicCreation: false },
    ({ topics }) => topics[0]?.errorCode !== 0,
  );
  await remove('delete a deleted topic', [{ name: first }]);
  await session.requestEachVersion(
    'delete names',
    apis.deleteTopics,
    () => ({ topics: [], topicNames: [session.name('unknown'), third], timeoutMs: 30_000 }),
    1,
  );
}

export const creatingTopics: Scenario = { name: 'creating-topics', run: createTopics };
export const assignedTopics: Scenario = { name: 'assigned-topics', run: createAssigned };
export const configuredTopics: Scenario = { name: 'configured-topics', run: createConfigured };
export const growingTopics: Scenario = { name: 'growing-topics', run: partitions };
export const deletingTopics: Scenario = { name: 'deleting-topics', run: deletions };
