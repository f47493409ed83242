import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { contentBatch, MemoryQuorumLog } from './testing/memory-quorum-log.ts';
import { CLUSTER_ID, ReplicaHarness } from './testing/replica-harness.ts';

const types = (harness: ReplicaHarness) =>
  harness.effects.map(({ type }) => type).filter((type) => type !== 'log' && type !== 'leader-changed');
const preVotes = (harness: ReplicaHarness) =>
  harness.sent('vote').map(({ to, body }) => [to, body.topics?.[0]?.partitions?.[0]?.preVote]);

const it = test.extend('harness', () => new ReplicaHarness());

describe('a voter without a leader', () => {
  it('requests pre-votes after its election timeout, in the current epoch and without persisting anything', () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([1, 1, 3]) });
    expect(harness.replica.nextDueAtMs).toBe(1000 + 1500);
    expect(harness.advance(1499)).toEqual([]);
    harness.advance(1);
    expect(harness.role).toBe('prospective');
    expect(types(harness)).toEqual(['send', 'send']);
    expect(harness.sent('vote')[0]).toMatchObject({
      to: 2,
      body: {
        clusterId: CLUSTER_ID,
        voterId: 2,
        topics: [
          {
            partitions: [{ replicaEpoch: 3, replicaId: 1, lastOffset: 3, lastOffsetEpoch: 3, preVote: true }],
          },
        ],
      },
    });
  });

  it('F26: persists its epoch and its own vote before it requests votes', ({ harness }) => {
    harness.startElection();
    for (const { requestId } of harness.sent('vote')) harness.respondToVote(requestId, 0, true);
    expect(types(harness)).toEqual(['persist-state', 'send', 'send']);
    expect(harness.ofType('persist-state')[0]?.state).toEqual({ leaderId: -1, leaderEpoch: 1, votedId: 1 });
    expect(preVotes(harness)).toEqual([
      [2, false],
      [3, false],
    ]);
    expect(harness.role).toBe('candidate');
  });

  it('becomes leader with a majority, appends a LeaderChange record and notifies the voters', () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([4]) });
    harness.startElection();
    harness.winElection();
    expect(types(harness)).toEqual(['persist-state', 'append-leader-change', 'send', 'send']);
    expect(harness.ofType('persist-state')[0]?.state).toEqual({ leaderId: 1, leaderEpoch: 5, votedId: 1 });
    expect(harness.ofType('append-leader-change')[0]).toMatchObject({
      baseOffset: 1,
      epoch: 5,
      record: { leaderId: 1, voters: [1, 2, 3], grantingVoters: [1, 2] },
    });
    expect(harness.sent('beginQuorumEpoch').map(({ to }) => to)).toEqual([2, 3]);
    expect(harness.replica.leaderAndEpoch).toEqual({ leaderId: 1, epoch: 5 });
  });

  it('F23: counts a response once, and ignores responses to unknown requests', () => {
    const harness = new ReplicaHarness({ voters: [1, 2, 3, 4, 5] });
    harness.startElection();
    const [first] = harness.sent('vote');
    for (let times = 0; times < 3; times += 1) harness.respondToVote(first?.requestId ?? -1, 0, true);
    harness.respondToVote(12_345, 0, true);
    expect(harness.role).toBe('prospective');
  });

  it('F26, F23: ignores votes of an earlier epoch and responses to an earlier run of its process', ({ harness }) => {
    harness.startElection();
    expect(harness.sent('vote').every(({ requestId }) => requestId >= 7 * 2 ** 20)).toBe(true);
    for (const { requestId } of harness.sent('vote')) harness.respondToVote(requestId, 0, true);
    const [toSecond] = harness.sent('vote');
    harness.respondToVote(toSecond?.requestId ?? -1, 0, true);
    expect(harness.role).toBe('candidate');
    harness.advance(20);
    harness.respondToVote(harness.sent('vote')[0]?.requestId ?? -1, 1, true);
    expect(harness.role).toBe('leader');
  });

  it('counts a pre-vote of a voter that lost its leader, and does not follow that leader', ({ harness }) => {
    harness.startElection();
    for (const { requestId } of harness.sent('vote')) harness.respondToVote(requestId, 0, true, 3);
    expect(harness.role).toBe('candidate');
  });

  it.for([
    ['grants its pre-vote', 'candidate'],
    ['rejects it', 'unattached'],
    ['is down', 'unattached'],
    ['is silent', 'unattached'],
  ])('F24: with an empty log and a majority, waits for the third voter, which %s', ([third, role], { harness }) => {
    harness.startElection();
    const [second, last] = harness.sent('vote').map(({ requestId }) => requestId);
    harness.respondToVote(second!, 0, true);
    expect(harness.role).toBe('prospective');
    if (third === 'is down') harness.step({ type: 'request-failed', requestId: last!, closed: true });
    if (third === 'is down' || third === 'is silent') harness.advance(1500);
    else harness.respondToVote(last!, 0, third === 'grants its pre-vote');
    expect(harness.role).toBe(role);
  });

  it('follows the leader in a rejection', ({ harness }) => {
    harness.startElection();
    harness.respondToVote(harness.sent('vote')[0]?.requestId ?? -1, 0, false, 3);
    expect(harness.replica.leaderAndEpoch).toEqual({ leaderId: 3, epoch: 0 });
  });

  it('retries failed and timed out requests', () => {
    const harness = new ReplicaHarness({
      settings: { timing: { ...new ReplicaHarness().settings.timing, electionTimeoutMs: 9000 } },
    });
    harness.advanceUntil('send', 20_000);
    const [toSecond] = harness.sent('vote');
    harness.step({ type: 'request-failed', requestId: toSecond?.requestId ?? -1 });
    expect(harness.effects).toEqual([]);
    harness.advance(20);
    expect(harness.sent('vote').map(({ to }) => to)).toEqual([2]);
    harness.advance(1980);
    expect(harness.sent('vote').map(({ to }) => to)).toEqual([3]);
  });

  it('waits for a random backoff after a lost election, which grows up to a limit', ({ harness }) => {
    const pauses: number[] = [];
    for (let election = 0; election < 8; election += 1) {
      harness.advanceUntil('send', 20_000);
      for (const { requestId } of harness.sent('vote')) harness.respondToVote(requestId, 0, false);
      expect(harness.role).toBe('unattached');
      pauses.push(harness.replica.nextDueAtMs - harness.now);
    }
    expect(pauses).toEqual([100, 200, 400, 500, 500, 500, 500, 500]);
    expect(harness.replica.leaderAndEpoch.epoch).toBe(0);
  });

  it('loses immediately if one voter rejects the request and the other is unreachable', ({ harness }) => {
    harness.startElection();
    const [toSecond, toThird] = harness.sent('vote');
    harness.step({ type: 'request-failed', requestId: toThird?.requestId ?? -1, closed: true });
    expect(harness.role).toBe('prospective');
    harness.respondToVote(toSecond?.requestId ?? -1, 0, false);
    expect(harness.role).toBe('unattached');
    expect(harness.replica.nextDueAtMs).toBe(harness.now + 100);
  });

  it('waits for a silent voter even if another one rejects the request', () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([1]) });
    harness.startElection();
    const [toSecond, toThird] = harness.sent('vote');
    harness.respondToVote(toSecond?.requestId ?? -1, 1, false);
    harness.step({ type: 'request-failed', requestId: toThird?.requestId ?? -1 });
    expect(harness.role).toBe('prospective');
    harness.advance(20);
    harness.respondToVote(harness.sent('vote')[0]?.requestId ?? -1, 1, true);
    expect(harness.role).toBe('candidate');
  });

  it('waits for unreachable voters, which may still be starting, while none has rejected the request', ({
    harness,
  }) => {
    harness.startElection();
    for (const { requestId } of harness.sent('vote')) harness.step({ type: 'request-failed', requestId, closed: true });
    expect(harness.role).toBe('prospective');
    harness.advance(20);
    for (const { requestId } of harness.sent('vote')) harness.respondToVote(requestId, 0, true);
    expect(harness.role).toBe('candidate');
  });

  it('abandons an election without responses', ({ harness }) => {
    harness.startElection();
    harness.advance(1500);
    expect(harness.role).toBe('unattached');
  });

  it('F9: extends the timeout after lost elections, because the voters may be slow', ({ harness }) => {
    const lengths: number[] = [];
    for (let election = 0; election < 5; election += 1) {
      harness.startElection();
      const began = harness.now;
      while (harness.role === 'prospective') harness.advance(harness.replica.nextDueAtMs - harness.now);
      lengths.push(harness.now - began);
    }
    expect(lengths).toEqual([1500, 3000, 6000, 12_000, 12_000]);
  });

  it('does not start an election while its log is being written', () => {
    const harness = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 1, votedId: -1 } });
    const { requestId } = harness.sent('fetch')[0] ?? { requestId: -1 };
    harness.respondToFetch(requestId, { epoch: 1, leaderId: 2 }, [contentBatch(0, 1, 'a')]);
    harness.advance(10_000);
    expect(harness.role).toBe('follower');
    harness.sync();
    expect(harness.role).toBe('follower');
    harness.advance(2000);
    expect(harness.role).toBe('prospective');
  });
});

describe('a voter whose log is being written', () => {
  it('starts its election when the write completes, if the timeout has already expired', () => {
    const harness = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 1, votedId: -1 } });
    const [fetch] = harness.sent('fetch');
    harness.respondToFetch(fetch?.requestId ?? -1, { epoch: 1, leaderId: 2 }, [contentBatch(0, 1, 'a')]);
    harness.endEpoch(2, 1, [1, 3]);
    expect(harness.role).toBe('unattached');
    expect(harness.replica.nextDueAtMs).toBe(Infinity);
    harness.sync();
    expect(harness.role).toBe('prospective');
    expect(harness.sent('vote')[0]?.body.topics?.[0]?.partitions?.[0]).toMatchObject({
      lastOffset: 1,
      lastOffsetEpoch: 1,
    });
  });
});

describe('a voter that receives a vote request', () => {
  it('F26: persists its vote before it responds', ({ harness }) => {
    expect(harness.vote(2, 1, { epoch: 0, offset: 0 })).toMatchObject({ errorCode: 0, granted: true });
    expect(types(harness)).toEqual(['persist-state', 'respond']);
    expect(harness.ofType('persist-state')[0]?.state).toEqual({ leaderId: -1, leaderEpoch: 1, votedId: 2 });
  });

  it('F26: remembers its vote after a restart', () => {
    const storedState = { leaderId: -1, leaderEpoch: 4, votedId: 2 };
    const harness = new ReplicaHarness({ storedState });
    expect(harness.vote(3, 4, { epoch: 3, offset: 9 })).toMatchObject({ granted: false });
    expect(harness.vote(2, 4, { epoch: 3, offset: 9 })).toMatchObject({ granted: true });
    expect(harness.vote(3, 5, { epoch: 3, offset: 9 })).toMatchObject({ granted: true });
  });

  it('waits for a full election timeout after it voted', ({ harness }) => {
    harness.advance(1400);
    harness.vote(2, 1, { epoch: 0, offset: 0 });
    expect(harness.replica.nextDueAtMs).toBe(harness.now + 1500);
  });

  it('keeps its election deadline when epochs pass in which it does not vote', () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([3]) });
    const dueAtMs = harness.replica.nextDueAtMs;
    for (const epoch of [4, 5, 6]) {
      harness.advance(100);
      expect(harness.vote(2, epoch, { epoch: 2, offset: 7 }).granted).toBe(false);
    }
    expect(harness.replica.nextDueAtMs).toBe(dueAtMs);
  });

  it('compares the synced parts of the logs', () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([1, 1]) });
    expect(harness.vote(2, 2, { epoch: 1, offset: 1 }).granted).toBe(false);
    expect(harness.vote(2, 3, { epoch: 1, offset: 2 }).granted).toBe(true);
  });

  it('grants a pre-vote only if its leader does not respond', () => {
    const harness = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 1, votedId: -1 } });
    expect(harness.vote(3, 1, { epoch: 0, offset: 0 }, true).granted).toBe(true);
    harness.step({ type: 'tick' });
    const again = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 1, votedId: -1 } });
    again.respondToFetch(again.sent('fetch')[0]?.requestId ?? -1, { epoch: 1, leaderId: 2 });
    expect(again.vote(3, 1, { epoch: 0, offset: 0 }, true)).toMatchObject({ granted: false, leaderId: 2 });
    again.advance(2000);
    expect(again.role).toBe('prospective');
    expect(again.vote(3, 1, { epoch: 0, offset: 0 }, true).granted).toBe(true);
    expect(types(again)).toEqual(['respond']);
  });

  it('adopts any higher epoch and never returns to a lower one', () => {
    const harness = ReplicaHarness.leader();
    expect(harness.vote(3, 7, { epoch: 0, offset: 0 })).toMatchObject({ errorCode: 0, granted: false });
    expect(harness.role).toBe('unattached');
    expect(harness.ofType('persist-state')[0]?.state).toEqual({ leaderId: -1, leaderEpoch: 7, votedId: -1 });
    expect(harness.vote(2, 6, { epoch: 5, offset: 9 })).toMatchObject({
      errorCode: ErrorCode.FENCED_LEADER_EPOCH,
    });
    expect(harness.effects.some(({ type }) => type === 'persist-state')).toBe(false);
  });

  it('does not vote in an epoch with a known leader', () => {
    const harness = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 3, votedId: -1 } });
    expect(harness.vote(3, 3, { epoch: 2, offset: 9 }).granted).toBe(false);
    harness.advance(2000);
    expect(harness.role).toBe('prospective');
    expect(harness.vote(3, 3, { epoch: 2, offset: 9 }).granted).toBe(false);
  });
});

describe('an invalid vote request', () => {
  const partition = {
    partitionIndex: 0,
    replicaEpoch: 5,
    replicaId: 2,
    replicaDirectoryId: ZERO_UUID,
    voterDirectoryId: ZERO_UUID,
    lastOffsetEpoch: 1,
    lastOffset: 3,
    preVote: false,
  };
  const ask = (body: object, fields: object = {}, options = {}) => {
    const harness = new ReplicaHarness(options);
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ ...partition, ...fields }] }];
    const whole = { clusterId: CLUSTER_ID, voterId: 1, topics, ...body };
    harness.step({ type: 'request', token: 1, api: 'vote', body: whole });
    const [response] = harness.responses('vote');
    expect(harness.ofType('persist-state')).toEqual([]);
    return response?.body.errorCode || response?.body.topics?.[0]?.partitions?.[0]?.errorCode;
  };

  it.each([
    ['with another cluster id', { clusterId: 'other' }, {}, ErrorCode.INCONSISTENT_CLUSTER_ID],
    [
      'for another topic',
      { topics: [{ topicName: 'orders', partitions: [partition] }] },
      {},
      ErrorCode.INVALID_REQUEST,
    ],
    ['without a topic', { topics: [] }, {}, ErrorCode.INVALID_REQUEST],
    ['for another partition', {}, { partitionIndex: 1 }, ErrorCode.INVALID_REQUEST],
    ['for another voter', { voterId: 3 }, {}, ErrorCode.INVALID_VOTER_KEY],
    ['for another directory', {}, { voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAAw' }, ErrorCode.INVALID_VOTER_KEY],
    ['from a node that is not a voter', {}, { replicaId: 9 }, ErrorCode.INCONSISTENT_VOTER_SET],
    ['from itself', {}, { replicaId: 1 }, ErrorCode.INVALID_REQUEST],
    ['with a log of the epoch that it asks for', {}, { lastOffsetEpoch: 5 }, ErrorCode.INVALID_REQUEST],
    ['with an impossible end', {}, { lastOffset: -1 }, ErrorCode.INVALID_REQUEST],
  ])('%s is rejected and changes nothing', (_, body, fields, errorCode) => {
    expect(ask(body, fields)).toBe(errorCode);
  });

  it('is rejected by an observer', () => {
    expect(ask({ voterId: 9 }, {}, { nodeId: 9 })).toBe(ErrorCode.INCONSISTENT_VOTER_SET);
  });

  it('is accepted without a cluster id and a recipient', ({ harness }) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [partition] }];
    harness.step({ type: 'request', token: 1, api: 'vote', body: { clusterId: null, voterId: -1, topics } });
    expect(harness.responses('vote')[0]?.body.topics?.[0]?.partitions?.[0]?.voteGranted).toBe(true);
  });
});
