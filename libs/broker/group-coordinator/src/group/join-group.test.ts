import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { stabilize } from '../testing/group-actor.ts';
import { GroupHarness } from '../testing/group-harness.ts';

const it = test.extend('harness', () => new GroupHarness());

describe('joining a group', () => {
  it('uses the session timeout as the rebalance timeout for JoinGroup 0', ({ harness }) => {
    const old = harness.member('old', { version: 0, sessionTimeoutMs: 10_000 });
    const ada = harness.member('ada', { rebalanceTimeoutMs: 5000 });
    stabilize(harness, ada, old);

    ada.join();
    harness.advance(8000);
    ada.heartbeat();
    old.heartbeat();
    harness.advance(1999);
    expect(ada.lastJoin?.response).toBeUndefined();
    harness.advance(1);
    expect(ada.lastJoin?.response).toMatchObject({ generationId: 2 });
    expect(ada.lastJoin?.response?.members).toHaveLength(1);
  });

  it('F46: truncates a client id of maximum length so that the member id is not too long', ({ harness }) => {
    const ada = harness.member('🎫'.repeat(8000));
    stabilize(harness, ada);
    expect(ada.memberId.length).toBeLessThan(1100);
    expect(ada.memberId.isWellFormed()).toBe(true);
    harness.failOver();
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it.each(['spaces and / slashes', 'ünï-çødé 🎫', '.', '..', '__proto__', 'constructor', 'a\u0000b'])(
    'F46: accepts the unusual group id %j, and keeps its offsets after a failover',
    (groupId) => {
      const harness = new GroupHarness();
      const ada = harness.member('ada', { groupId });
      stabilize(harness, ada);
      ada.commit(0, 7);
      harness.failOver();
      expect(ada.committed(0)).toBe(7);
      expect(harness.shard.list().map((group) => group.groupId)).toEqual([groupId]);
    },
  );

  it.each([5999, 1_800_001])('rejects a session timeout of %i ms', (sessionTimeoutMs) => {
    const harness = new GroupHarness();
    const ada = harness.member('ada', { sessionTimeoutMs });
    expect(ada.sendJoin().response?.errorCode).toBe(ErrorCode.INVALID_SESSION_TIMEOUT);
    expect(harness.shard.list()).toEqual([]);
  });

  it('rejects a member id for a group that does not exist', ({ harness }) => {
    const ada = harness.member('ada');
    ada.memberId = 'ada-from-before';
    expect(ada.sendJoin().response?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(harness.shard.list()).toEqual([]);
  });

  it('rejects a member without a common protocol, with another protocol type, or without protocols', ({ harness }) => {
    stabilize(harness, harness.member('ada', { protocols: ['range', 'sticky'] }));
    const rejection = (protocols: readonly string[], protocolType = 'consumer') =>
      harness.member('bob', { protocols, protocolType, version: 3 }).sendJoin().response?.errorCode;

    expect(rejection(['roundrobin'])).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    expect(rejection(['range'], 'connect')).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    expect(rejection([])).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    expect(harness.member('eve', { groupId: 'other', protocols: [] }).sendJoin().response?.errorCode).toBe(
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
    );
    expect(harness.shard.list().map(({ groupId }) => groupId)).toEqual(['db-writer']);
  });

  it('removes a member id that does not join, and its empty group', ({ harness }) => {
    const ada = harness.member('ada', { sessionTimeoutMs: 10_000 });
    ada.memberId = ada.sendJoin().response?.memberId ?? '';
    harness.advance(10_000);
    expect(ada.sendJoin().response?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(harness.shard.list()).toEqual([]);
    expect(harness.armedTimers).toBe(0);
  });

  it('waits for a pending member until its id expires', ({ harness }) => {
    const ada = harness.member('ada');
    stabilize(harness, ada);
    harness.member('bob', { sessionTimeoutMs: 6000 }).sendJoin();

    ada.join();
    expect(ada.lastJoin?.response).toBeUndefined();
    harness.advance(6000);
    expect(ada.lastJoin?.response).toMatchObject({ generationId: 2 });
  });

  it('limits the number of pending member ids', () => {
    const harness = new GroupHarness({ maxPendingMembers: 2 });
    const codes = ['ada', 'bob', 'eve'].map((name) => harness.member(name).sendJoin().response?.errorCode);
    expect(codes).toEqual([
      ErrorCode.MEMBER_ID_REQUIRED,
      ErrorCode.MEMBER_ID_REQUIRED,
      ErrorCode.GROUP_MAX_SIZE_REACHED,
    ]);
  });

  it('rejects a member beyond group.max.size in each state of the group', () => {
    const harness = new GroupHarness({ maxSize: 2 });
    const [ada, bob, eve] = [harness.member('ada'), harness.member('bob'), harness.member('eve')];
    ada.join();
    bob.join();
    expect(eve.join().response?.errorCode).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
    stabilize(harness, ada, bob);
    eve.memberId = '';
    expect(eve.join().response?.errorCode).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
    expect(ada.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('completes an earlier join of the same member when a later one arrives', ({ harness }) => {
    const ada = harness.member('ada');
    const earlier = ada.join();
    const later = ada.sendJoin();
    expect(earlier.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(later.response).toBeUndefined();
  });

  it('copies the bytes that it stores, because the memory of a request is reused', ({ harness }) => {
    const metadata = Buffer.from('000000000000ffffffff', 'hex');
    const sentRequest = harness.sendRequest({
      type: 'join',
      clusterTopics: new Map(),
      groupId: 'db-writer',
      memberId: '',
      groupInstanceId: null,
      clientId: 'ada',
      clientHost: '/127.0.0.1',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata }],
      reason: null,
      uuid: 'u',
      requiresKnownMemberId: false,
      supportsSkippingAssignment: false,
    });
    const sent = new Uint8Array(metadata);
    metadata.fill(9);
    harness.advance(3000);
    expect(sentRequest.response?.members[0]?.metadata).toEqual(sent);
  });
});
