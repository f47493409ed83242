import { apis, ErrorCode, type RequestInput } from '@seatlog/kafka-protocol';
import { describe, expect, it, vi } from 'vitest';
import { GroupBroker } from '../groups/testing/group-broker.ts';
import { offsetFetch } from './09-offset-fetch.ts';
import { consumerGroupHeartbeat } from './68-consumer-group-heartbeat.ts';
import { consumerGroupDescribe } from './69-consumer-group-describe.ts';
import { compilePattern } from './client-pattern.ts';
import { RegexResolver } from './regex-resolver.ts';

const JOIN = { rebalanceTimeoutMs: 1000, subscribedTopicNames: ['seats'], topicPartitions: [] };

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new GroupBroker(overrides);
  broker.createTopic('seats');
  broker.createOffsetsTopic();
  const client = broker.client(apis.consumerGroupHeartbeat, consumerGroupHeartbeat);
  const heartbeat = (version: number, fields: Partial<RequestInput<typeof apis.consumerGroupHeartbeat>>) => {
    const responses = client.send(version, { groupId: 'g', memberId: 'm', memberEpoch: 0, ...fields });
    return vi.waitUntil(() => {
      broker.endTurns();
      return responses[0];
    }, 60_000);
  };
  const describeGroup = (version: number, groupId = 'g') =>
    broker
      .client(apis.consumerGroupDescribe, consumerGroupDescribe)
      .call(version, { groupIds: [groupId], includeAuthorizedOperations: false }).groups[0];
  return { broker, heartbeat, describeGroup };
}

describe('ConsumerGroupHeartbeat', () => {
  it('M1: generates the member id only in version 0', async () => {
    const { heartbeat } = setUp();
    expect((await heartbeat(0, { ...JOIN, memberId: '' })).memberId).toHaveLength(22);
    expect((await heartbeat(1, { ...JOIN, memberId: '' })).errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });

  it.each([0, 1])('M1: creates a group that can be described in version %i', async (version) => {
    const { heartbeat, describeGroup } = setUp();
    expect(await heartbeat(version, JOIN)).toMatchObject({ memberId: 'm', memberEpoch: 1, heartbeatIntervalMs: 5000 });
    const assignment = { topicPartitions: [{ topicName: 'seats', partitions: [0, 1, 2] }] };
    expect(describeGroup(version)).toMatchObject({
      groupState: 'Stable',
      assignorName: 'uniform',
      members: [{ clientId: 'test', assignment, targetAssignment: assignment, memberType: version === 0 ? -1 : 1 }],
    });
    expect(describeGroup(version, 'other')?.errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  });

  it('M1: returns the epoch that OffsetFetch requires from members', async () => {
    const { broker, heartbeat } = setUp();
    await heartbeat(1, JOIN);
    const fetch = (memberId: string | null, memberEpoch: number) =>
      broker
        .client(apis.offsetFetch, offsetFetch)
        .call(9, { groups: [{ groupId: 'g', memberId, memberEpoch, topics: null }] }).groups[0]?.errorCode;
    expect([fetch('m', 1), fetch(null, -1), fetch('m', 2), fetch('other', 1)]).toEqual([
      0,
      0,
      ErrorCode.STALE_MEMBER_EPOCH,
      ErrorCode.UNKNOWN_MEMBER_ID,
    ]);
  });

  it('M1: matches a regular expression against whole names, also of later topics', async () => {
    const { broker, heartbeat, describeGroup } = setUp();
    const targets = () =>
      describeGroup(1)?.members[0]?.targetAssignment.topicPartitions.map(({ topicName }) => topicName);
    await heartbeat(1, { ...JOIN, subscribedTopicNames: null, subscribedTopicRegex: 'sea.s' });
    expect(targets()).toEqual(['seats']);
    broker.createTopic('seats-2');
    expect(await heartbeat(1, { memberEpoch: 1 })).toMatchObject({ memberEpoch: 1, assignment: null });
    broker.createTopic('seals');
    await heartbeat(1, { memberEpoch: 1 });
    expect(targets()).toEqual(['seats', 'seals']);
    expect((await heartbeat(1, { memberEpoch: 2, subscribedTopicRegex: '(' })).errorCode).toBe(
      ErrorCode.INVALID_REGULAR_EXPRESSION,
    );
    await heartbeat(1, { memberEpoch: 2, subscribedTopicRegex: '' });
    expect(targets()).toEqual([]);
  });

  it('fails if the protocol is disabled', async () => {
    const { heartbeat } = setUp({ 'group.coordinator.rebalance.protocols': 'classic' });
    expect((await heartbeat(1, JOIN)).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });
});

describe('M1: a regular expression', () => {
  it('does not backtrack, and may have ordinary counted repetitions', async () => {
    expect((await compilePattern('(a+)+b'))('a'.repeat(249))).toBe(false);
    expect((await compilePattern('(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-.{1,200}'))('0123ABCD-0000-1111-2222-x')).toBe(true);
  });

  it.each([
    ['long', 'a'.repeat(1001)],
    ['a repeated group', `(${'a?'.repeat(400)}){1000}`],
    ['a repeated group behind a quotation', `(${'a?'.repeat(400)})\\Q\\E{1000}`],
    ['a large program', '.{0,1000}'],
    ['a Unicode class', '\\pL'],
    ['a large range without case', '(?i)[b-\\x{1e000}]'],
  ])('is rejected if it is %s', async (_, pattern) => {
    await expect(compilePattern(pattern)).rejects.toThrow(RangeError);
  });

  it('must be simple to match a very long transactional id', async () => {
    const [simple, complex] = [await compilePattern('a.*'), await compilePattern('(.*a){50}')];
    expect(simple('a'.repeat(32_000))).toBe(true);
    expect(() => complex('a'.repeat(32_000))).toThrow(RangeError);
  });

  it('takes turns with others, and stops when its client has disconnected', async () => {
    let now = 0;
    const resolver = new RegexResolver({ monotonic: () => now++ }, { defer: (action) => void setImmediate(action) });
    function* endless() {
      for (;;) yield 'a';
    }
    let isConnected = true;
    const slow = resolver.resolve('b', endless(), () => isConnected);
    expect(await resolver.resolve('a|c', ['a', 'b', 'c'], () => true)).toEqual(['a', 'c']);
    isConnected = false;
    expect(await slow).toBeNull();
  });
});
