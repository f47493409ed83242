import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { contentBatch, MemoryQuorumLog } from './testing/memory-quorum-log.ts';
import { ReplicaHarness } from './testing/replica-harness.ts';
import { DEFAULT_QUORUM_LIMITS } from './quorum-settings.ts';

/**
 * Voter 1 is the leader in epoch 3. Its log contains offsets 0 and 1 of epoch 2, and its own first record at offset 2.
 */
const leading = () => ReplicaHarness.leader({ log: MemoryQuorumLog.of([2, 2]) });

const own = (offset: number) => ({ epoch: 3, offset });

function appended(harness: ReplicaHarness, content = 'a'): void {
  const { nextAppendOffset } = harness.log;
  harness.step({ type: 'append', batch: contentBatch(nextAppendOffset, 3, content) });
}

const partitionOf = (harness: ReplicaHarness) => harness.responses('fetch')[0]?.body.responses?.[0]?.partitions?.[0];
const tokens = (harness: ReplicaHarness) => harness.responses('fetch').map(({ token }) => token);

const it = test.extend('harness', () => leading());

describe('the high watermark of a leader', () => {
  it('is the offset that a majority of voters has synced, once that includes a record of its own epoch', ({
    harness,
  }) => {
    harness.fetch(2, { epoch: 2, offset: 2 });
    expect(harness.replica.highWatermark).toBe(0);
    harness.fetch(2, own(3));
    expect(harness.ofType('high-watermark')).toEqual([{ type: 'high-watermark', offset: 3 }]);
    expect(harness.ofType('leader-epoch-started')).toEqual([{ type: 'leader-epoch-started', epoch: 3, offset: 3 }]);
  });

  it('does not count records of earlier epochs on a majority, which another leader could overwrite', ({ harness }) => {
    harness.fetch(2, { epoch: 2, offset: 2 });
    harness.fetch(3, { epoch: 2, offset: 2 });
    expect(harness.replica.highWatermark).toBe(0);
    expect(harness.replica.description.voters.map(({ logEndOffset }) => logEndOffset)).toEqual([3, 2, 2]);
  });

  it("does not count the leader's own unsynced records", () => {
    const harness = new ReplicaHarness({ log: MemoryQuorumLog.of([2, 2]) });
    harness.startElection();
    harness.winElection();
    harness.fetch(2, { epoch: 2, offset: 2 });
    expect(harness.replica.description.voters.map(({ logEndOffset }) => logEndOffset)).toEqual([2, 2, -1]);
    harness.sync();
    expect(harness.replica.highWatermark).toBe(0);
    harness.fetch(2, own(3));
    appended(harness);
    expect(harness.replica.highWatermark).toBe(3);
    harness.sync();
    expect(harness.replica.highWatermark).toBe(3);
    harness.fetch(3, own(4));
    expect(harness.replica.highWatermark).toBe(4);
  });

  it('does not count observers', ({ harness }) => {
    harness.fetch(11, own(3));
    harness.fetch(12, own(3));
    expect(harness.replica.highWatermark).toBe(0);
  });

  it('R23, KAFKA-13141: does not count a fetch from a diverging log', ({ harness }) => {
    harness.fetch(2, { epoch: 2, offset: 3 });
    expect(partitionOf(harness)).toMatchObject({ errorCode: 0, divergingEpoch: { epoch: 2, endOffset: 2 } });
    expect(harness.replica.highWatermark).toBe(0);
    expect(harness.replica.description.voters[1]?.logEndOffset).toBe(-1);
  });

  it('never decreases, even if a voter has lost records', ({ harness }) => {
    harness.fetch(2, own(3));
    harness.fetch(2, { epoch: 2, offset: 1 });
    harness.fetch(3, { epoch: 2, offset: 1 });
    expect(harness.replica.highWatermark).toBe(3);
  });

  it('needs three of five voters', () => {
    const harness = new ReplicaHarness({ voters: [1, 2, 3, 4, 5] });
    harness.startElection();
    for (const to of [2, 3, 4, 5]) {
      const role = harness.replica.description.role;
      harness.respondToVote(idOfVote(harness, to), 0, true);
      expect(role).toBe('prospective');
    }
    for (const to of [2, 3]) harness.respondToVote(idOfVote(harness, to), 1, true);
    harness.sync();
    harness.fetch(4, { epoch: 1, offset: 1 });
    expect(harness.replica.highWatermark).toBe(0);
    harness.fetch(5, { epoch: 1, offset: 1 });
    expect(harness.replica.highWatermark).toBe(1);
  });
});

function idOfVote(harness: ReplicaHarness, to: number): number {
  const sent = harness.sent('vote');
  if (sent.length > 0) lastVotes = sent;
  return lastVotes.find((send) => send.to === to)?.requestId ?? -1;
}
let lastVotes: ReturnType<ReplicaHarness['sent']> = [];

describe('appends of the controller', () => {
  it('are accepted only in the epoch of the leader and at the end of its log', ({ harness }) => {
    const wrong = [contentBatch(3, 2, 'elder'), contentBatch(4, 3, 'gap'), contentBatch(2, 3, 'twice')];
    for (const batch of wrong) {
      expect(harness.step({ type: 'append', batch })).toEqual([{ type: 'append-rejected', batch }]);
    }
    const batch = contentBatch(3, 3, 'a', 2);
    expect(harness.step({ type: 'append', batch })).toEqual([{ type: 'append', batches: [batch] }]);
    expect(harness.log.nextAppendOffset).toBe(5);
  });

  it('are rejected by other nodes', () => {
    const harness = new ReplicaHarness();
    const batch = contentBatch(0, 1, 'a');
    expect(harness.step({ type: 'append', batch })).toEqual([{ type: 'append-rejected', batch }]);
  });
});

describe('a fetch at the leader', () => {
  it('returns synced records beyond the high watermark', ({ harness }) => {
    const token = harness.fetch(2, { epoch: 2, offset: 1 });
    expect(harness.responses('fetch')).toMatchObject([
      { token, read: { from: 'log', fromOffset: 1, toOffset: 3, maxBytes: 1_000_000 } },
    ]);
    expect(partitionOf(harness)).toMatchObject({
      errorCode: 0,
      highWatermark: 0,
      currentLeader: { leaderId: 1, leaderEpoch: 3 },
    });
    appended(harness);
    harness.fetch(3, { epoch: 2, offset: 1 });
    expect(harness.responses('fetch')[0]?.read).toMatchObject({ toOffset: 3 });
  });

  it('waits if there is nothing new, and completes after an append', ({ harness }) => {
    harness.fetch(2, own(3));
    expect(partitionOf(harness)).toMatchObject({ highWatermark: 3 });
    const token = harness.fetch(2, own(3));
    expect(harness.responses('fetch')).toEqual([]);
    appended(harness);
    expect(harness.responses('fetch')).toEqual([]);
    harness.sync();
    expect(harness.responses('fetch')).toMatchObject([{ token, read: { fromOffset: 3, toOffset: 4 } }]);
  });

  it('completes when the high watermark passes the one last sent to the replica', ({ harness }) => {
    harness.fetch(11, own(3));
    harness.fetch(3, own(2));
    const observer = harness.fetch(11, own(3));
    expect(tokens(harness)).toEqual([]);
    const voter = harness.fetch(2, own(3));
    expect(new Set(tokens(harness))).toEqual(new Set([observer, voter]));
    for (const { body } of harness.responses('fetch')) {
      expect(body.responses?.[0]?.partitions?.[0]).toMatchObject({ highWatermark: 3 });
    }
  });

  it('KAFKA-14704: does not count the high watermark as sent if the log diverges', ({ harness }) => {
    harness.fetch(2, own(3));
    harness.fetch(3, { epoch: 2, offset: 3 });
    const token = harness.fetch(3, own(3));
    expect(tokens(harness)).toEqual([token]);
  });

  it('returns an empty response after the maximum wait time', ({ harness }) => {
    harness.fetch(2, own(3));
    const token = harness.fetch(2, own(3));
    harness.advance(499);
    expect(tokens(harness)).toEqual([]);
    expect(harness.replica.nextDueAtMs).toBeLessThanOrEqual(harness.now + 1);
    harness.advance(1);
    expect(harness.responses('fetch')).toMatchObject([{ token, read: null }]);
  });

  it('does not wait if the maximum wait time is 0', ({ harness }) => {
    harness.fetch(2, own(3));
    const token = harness.fetch(2, own(3), { maxWaitMs: 0 });
    expect(tokens(harness)).toEqual([token]);
  });

  it('completes when the same replica sends the next one', ({ harness }) => {
    harness.fetch(2, own(3));
    const first = harness.fetch(2, own(3));
    const second = harness.fetch(2, own(3));
    expect(tokens(harness)).toEqual([first]);
    appended(harness);
    harness.sync();
    expect(tokens(harness)).toEqual([second]);
  });

  it('of a consumer returns only committed records and never waits', ({ harness }) => {
    harness.fetch(-1, { epoch: 2, offset: 0 });
    expect(harness.responses('fetch')).toMatchObject([{ read: null }]);
    harness.fetch(2, own(3));
    appended(harness);
    harness.sync();
    harness.fetch(-1, { epoch: 2, offset: 0 });
    expect(harness.responses('fetch')[0]?.read).toMatchObject({ fromOffset: 0, toOffset: 3 });
    harness.fetch(-1, own(3));
    expect(harness.responses('fetch')).toMatchObject([{ read: null }]);
    expect(harness.replica.description.observers).toEqual([]);
  });

  it("returns at most the leader's maximum size", () => {
    const harness = ReplicaHarness.leader({
      settings: { limits: { ...DEFAULT_QUORUM_LIMITS, fetchMaxBytes: 500 } },
    });
    harness.fetch(2, { epoch: 0, offset: 0 });
    expect(harness.responses('fetch')[0]?.read).toMatchObject({ maxBytes: 500 });
  });

  it.each([
    ['with an earlier epoch', { leaderEpoch: 2 }, ErrorCode.FENCED_LEADER_EPOCH],
    ['with a later epoch', { leaderEpoch: 4 }, ErrorCode.UNKNOWN_LEADER_EPOCH],
    ['with another cluster id', { clusterId: 'other' }, ErrorCode.INCONSISTENT_CLUSTER_ID],
  ])('%s is rejected and does not count as progress', (_, options, errorCode) => {
    const harness = leading();
    harness.fetch(2, own(3), options);
    const [response] = harness.responses('fetch');
    expect(response?.body.errorCode || partitionOf(harness)?.errorCode).toBe(errorCode);
    expect(harness.replica.highWatermark).toBe(0);
  });

  it('is rejected if its position is invalid or if the sender is the leader itself', ({ harness }) => {
    for (const [from, at] of [
      [2, { epoch: -1, offset: 3 }],
      [2, own(-1)],
      [1, own(3)],
    ] as const) {
      harness.fetch(from, at);
      expect(partitionOf(harness)?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
    }
  });

  it('returns the id of the leader on other nodes', () => {
    const harness = new ReplicaHarness({ storedState: { leaderId: 2, leaderEpoch: 3, votedId: -1 } });
    harness.fetch(3, { epoch: 0, offset: 0 }, { leaderEpoch: 3 });
    expect(partitionOf(harness)).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      currentLeader: { leaderId: 2, leaderEpoch: 3 },
    });
  });

  it('evicts the observer that was silent the longest when there are too many', () => {
    const harness = ReplicaHarness.leader({
      settings: { limits: { ...DEFAULT_QUORUM_LIMITS, maxObservers: 2 } },
    });
    const at = { epoch: 1, offset: 1 };
    harness.fetch(11, at);
    const delayed = harness.fetch(11, at);
    harness.advance(1);
    harness.fetch(12, at);
    harness.advance(1);
    harness.fetch(13, at);
    expect(tokens(harness)).toContain(delayed);
    expect(harness.replica.description.observers.map(({ id }) => id)).toEqual([12, 13]);
  });
});

describe('snapshots at the leader', () => {
  const withSnapshot = () => {
    const log = MemoryQuorumLog.of([1, 1, 1, 2]);
    const id = log.takeSnapshot(3, 90);
    return {
      id,
      harness: ReplicaHarness.leader({
        log,
        settings: { limits: { ...DEFAULT_QUORUM_LIMITS, snapshotChunkBytes: 40 } },
      }),
    };
  };
  const responseOf = (harness: ReplicaHarness) => harness.responses('fetchSnapshot')[0];
  const errorOf = (harness: ReplicaHarness) => responseOf(harness)?.body.topics?.[0]?.partitions?.[0]?.errorCode;

  it('are offered to a follower whose log ends before the start of the log', () => {
    const { harness, id } = withSnapshot();
    harness.fetch(2, { epoch: 1, offset: 1 });
    expect(partitionOf(harness)).toMatchObject({ errorCode: 0, snapshotId: id });
    expect(harness.responses('fetch')[0]?.read).toBeNull();
    expect(harness.replica.description.voters[1]?.logEndOffset).toBe(-1);
  });

  it('are returned in bounded chunks', () => {
    const { harness, id } = withSnapshot();
    harness.fetchSnapshot(2, id, 40);
    expect(responseOf(harness)).toMatchObject({
      read: { from: 'snapshot', id, position: 40, maxBytes: 40 },
      body: { topics: [{ partitions: [{ errorCode: 0, snapshotId: id, size: 90, position: 40 }] }] },
    });
    harness.fetchSnapshot(2, id, 40, 7);
    expect(responseOf(harness)?.read).toMatchObject({ maxBytes: 7 });
  });

  it('return an error for an unknown id or an invalid position', () => {
    const { harness, id } = withSnapshot();
    harness.fetchSnapshot(2, { ...id, epoch: 9 }, 0);
    expect(errorOf(harness)).toBe(ErrorCode.SNAPSHOT_NOT_FOUND);
    for (const position of [-1, 90]) {
      harness.fetchSnapshot(2, id, position);
      expect(errorOf(harness)).toBe(ErrorCode.POSITION_OUT_OF_RANGE);
    }
    const none = ReplicaHarness.leader();
    none.fetchSnapshot(2, id, 0);
    expect(errorOf(none)).toBe(ErrorCode.SNAPSHOT_NOT_FOUND);
  });

  it('count as contact with the replica that fetches them', () => {
    const { harness, id } = withSnapshot();
    for (let passed = 0; passed < 10_000; passed += 1000) {
      harness.advance(1000);
      harness.fetchSnapshot(2, id, 0);
    }
    expect(harness.role).toBe('leader');
  });
});

describe('BeginQuorumEpoch', () => {
  it('is retried until the voter acknowledges it, and then repeated after each fetch timeout', () => {
    const harness = new ReplicaHarness();
    harness.startElection();
    harness.winElection();
    const [toSecond, toThird] = harness.sent('beginQuorumEpoch');
    harness.step({ type: 'request-failed', requestId: toSecond?.requestId ?? -1 });
    harness.step({ type: 'request-failed', requestId: toThird?.requestId ?? -1 });
    harness.advance(20);
    expect(harness.sent('beginQuorumEpoch').map(({ to }) => to)).toEqual([2, 3]);
    const [again] = harness.sent('beginQuorumEpoch');
    const partition = { partitionIndex: 0, errorCode: 0, leaderId: 1, leaderEpoch: 1 };
    const body = { errorCode: 0, topics: [{ topicName: '', partitions: [partition] }], nodeEndpoints: [] };
    harness.step({
      type: 'response',
      requestId: again?.requestId ?? -1,
      api: 'beginQuorumEpoch',
      body,
      batches: [],
    });
    harness.sync();
    harness.fetch(3, { epoch: 0, offset: 0 });
    harness.advance(1999);
    expect(harness.sent('beginQuorumEpoch')).toEqual([]);
    harness.advance(1);
    expect(harness.sent('beginQuorumEpoch').map(({ to }) => to)).toEqual([2, 3]);
  });
});
