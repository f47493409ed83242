import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import type { PartitionRegistration } from './cluster-view.ts';
import type { FetchValidation } from './fetch-params.ts';
import { PartitionReplica, type ReplicaEffect, type ReplicaEvent } from './partition-replica.ts';
import { MemoryLog } from './testing/memory-log.ts';
import { consumerFetch, fetchedPartition, sampleBatch, type SampleFetch, TOPIC_ID } from './testing/samples.ts';

const now = { wallClockMs: 1_700_000_000_000, monotonicMs: 5000 };
const config = { minInsyncReplicas: 1, replicaLagTimeMaxMs: 30_000 };

function metadata(
  leader: number,
  leaderEpoch: number,
  more: Partial<PartitionRegistration> = {},
): PartitionRegistration {
  return {
    leader,
    leaderEpoch,
    partitionEpoch: leaderEpoch,
    replicas: [1, 2],
    isr: [1, 2],
    leaderRecoveryState: 0,
    ...more,
  };
}

/** The replica of broker 1. Its log effects are not executed. */
class Harness {
  readonly log: MemoryLog;
  readonly replica: PartitionReplica;
  readonly effects: ReplicaEffect[] = [];

  constructor(log: MemoryLog = MemoryLog.of('0@0', 3)) {
    this.log = log;
    this.replica = new PartitionReplica({
      brokerId: 1,
      identity: { topic: 'demo', topicId: TOPIC_ID, partition: 0 },
      log,
      cluster: {
        brokerEpoch: 11,
        broker: (id) => ({ epoch: id + 10, fenced: false, inControlledShutdown: false }),
      },
      config,
      fetchBackoffMs: 1000,
    });
  }

  step(event: ReplicaEvent): readonly ReplicaEffect[] {
    const effects = this.replica.step(event, now);
    this.effects.push(...effects);
    return effects;
  }

  applyMetadata(leader: number, leaderEpoch: number, more: Partial<PartitionRegistration> = {}): readonly string[] {
    return this.step({ type: 'metadata', metadata: metadata(leader, leaderEpoch, more) }).map(({ type }) => type);
  }

  fetchOne(): readonly ReplicaEffect[] {
    this.replica.follower?.startFetch(1);
    const records = sampleBatch(['word'], { baseOffset: this.log.logEndOffset });
    const response = fetchedPartition({ records, highWatermark: 4, logStartOffset: 0 });
    return this.step({ type: 'follower-event', event: { type: 'fetched', requestId: 1, response } });
  }

  validateFetch(change: Partial<SampleFetch>, attempt: 'first' | 'again' = 'first') {
    const fetch = { ...consumerFetch, ...change };
    return this.replica.validateFetch(fetch, fetch, attempt, now);
  }

  validation(params: Partial<SampleFetch>): FetchValidation {
    return this.validateFetch(params).validation;
  }
}

const it = test.extend('harness', () => new Harness());

/** All metadata wakes the fetches of followers and of consumers. */
const WAKE_SESSIONS = ['wake-fetches', 'wake-fetches'];

describe('a replica', () => {
  it('becomes leader and follower according to the metadata', ({ harness }) => {
    harness.applyMetadata(1, 0);
    expect(harness.replica.role).toBe('leading');
    expect(harness.applyMetadata(2, 1)).toEqual([
      'wake-fetches',
      'role',
      'follow',
      'fetch-state-changed',
      ...WAKE_SESSIONS,
    ]);
    expect(harness.replica.follower).toMatchObject({ leaderId: 2, leaderEpoch: 1 });
    harness.applyMetadata(-1, 2);
    expect(harness.replica.follower?.state.type).toBe('leaderless');
    const effects = harness.applyMetadata(1, 3);
    expect(effects).toContain('unfollow');
    expect(effects.slice(-5)).toEqual(['role', 'assign-leader-epoch', 'wake-fetches', ...WAKE_SESSIONS]);
    expect(harness.replica.leader?.leaderEpoch).toBe(3);
  });

  it('ignores outdated metadata', ({ harness }) => {
    harness.applyMetadata(2, 5);
    expect(harness.applyMetadata(1, 4)).toEqual(WAKE_SESSIONS);
    expect([harness.replica.role, harness.replica.leaderId, harness.replica.leaderEpoch]).toEqual(['following', 2, 5]);
  });

  it('continues to fetch when only the ISR changes', ({ harness }) => {
    harness.applyMetadata(2, 1);
    harness.replica.follower?.startFetch(1);
    expect(harness.applyMetadata(2, 1, { partitionEpoch: 2, isr: [2] })).toEqual([
      ...WAKE_SESSIONS,
      'fetch-state-changed',
    ]);
    expect(harness.replica.follower?.state.type).toBe('fetching');
  });

  it('R21: becomes leader only after its writes as a follower have completed', ({ harness }) => {
    harness.applyMetadata(2, 1);
    harness.fetchOne();
    harness.applyMetadata(1, 2);
    expect(harness.replica.role).toBe('electing');
    expect(harness.replica.appendError(1)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    harness.log.appendAsFollower(sampleBatch(['word'], { baseOffset: 3 }));
    const effects = harness.step({ type: 'follower-event', event: { type: 'appended', outcome: 'done' } });
    expect(effects).toContainEqual({ type: 'assign-leader-epoch', epoch: 2, startOffset: 4 });
    expect(harness.replica.role).toBe('leading');
  });

  it('F8, R21: becomes leader with a failed log, even if writes are incomplete', ({ harness }) => {
    harness.log.queue(['is never committed'], 0);
    harness.applyMetadata(1, 2);
    expect(harness.replica.role).toBe('electing');
    harness.log.failure = new Error('the disk has failed');
    harness.step({ type: 'leader-event', event: { type: 'log-end-advanced' } });
    expect(harness.replica.role).toBe('leading');
    expect(harness.applyMetadata(1, 3)).toContain('assign-leader-epoch');
    expect([harness.replica.role, harness.replica.leader?.leaderEpoch]).toEqual(['leading', 3]);
    expect(harness.validation({ fetchOffset: 3 })).toMatchObject({ type: 'read' });
  });

  it('R21: becomes leader only after its writes as an earlier leader have completed', ({ harness }) => {
    const queued = harness.log.queue(['left over'], 0);
    harness.applyMetadata(1, 2);
    expect(harness.replica.role).toBe('electing');
    harness.log.write(queued);
    harness.step({ type: 'leader-event', event: { type: 'log-end-advanced' } });
    expect(harness.replica.role).toBe('leading');
  });

  it('R21: starts a new epoch only after its writes in the previous epoch have completed', ({ harness }) => {
    harness.applyMetadata(1, 1);
    const queued = harness.log.queue(['word'], 1);
    harness.applyMetadata(1, 3);
    expect(harness.replica.role).toBe('electing');
    expect(harness.replica.appendError(1)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    harness.log.write(queued);
    harness.step({ type: 'leader-event', event: { type: 'log-end-advanced' } });
    expect(harness.replica.role).toBe('leading');
    expect(harness.effects).toContainEqual({ type: 'assign-leader-epoch', epoch: 3, startOffset: 4 });
  });

  it('R21: resets the state of its followers if another broker may have led in a skipped epoch', ({ harness }) => {
    harness.applyMetadata(1, 1);
    harness.validateFetch({ replicaId: 2, brokerEpoch: 12, fetchOffset: 3, lastFetchedEpoch: 0 });
    const endOf = (): number | undefined => [...(harness.replica.leader?.followers ?? [])][0]?.logEndOffset;
    expect(endOf()).toBe(3);
    harness.applyMetadata(1, 2);
    expect(endOf()).toBe(3);
    harness.applyMetadata(1, 4);
    expect([harness.replica.role, endOf()]).toEqual(['leading', -1]);
  });

  it('R28: ignores a response to an earlier fetch after it became leader', ({ harness }) => {
    harness.applyMetadata(2, 1);
    const follower = harness.replica.follower;
    follower?.startFetch(7);
    harness.applyMetadata(1, 2);
    const response = fetchedPartition({ records: sampleBatch(['word'], { baseOffset: 3 }), highWatermark: 4 });
    expect(follower?.step({ type: 'fetched', requestId: 7, response }, now)).toEqual([]);
    expect(harness.step({ type: 'follower-event', event: { type: 'fetched', requestId: 7, response } })).toEqual([]);
  });

  it('becomes a follower again if another broker is elected while it waits to lead', ({ harness }) => {
    harness.applyMetadata(2, 1);
    harness.fetchOne();
    harness.applyMetadata(1, 2);
    harness.applyMetadata(2, 3);
    expect([harness.replica.role, harness.replica.follower?.leaderEpoch]).toEqual(['following', 3]);
    harness.step({ type: 'follower-event', event: { type: 'appended', outcome: 'done' } });
    expect(harness.replica.follower?.state.type).toBe('ready');
  });

  it('KIP-966: shrinks the ISR only with the metadata that contains the matching minimum', ({ harness }) => {
    harness.applyMetadata(1, 1);
    harness.log.append(['word'], 1);
    harness.step({ type: 'leader-event', event: { type: 'log-end-advanced' } });
    const late = { wallClockMs: now.wallClockMs, monotonicMs: now.monotonicMs + 60_000 };
    const effects = harness.replica.step({ type: 'leader-event', event: { type: 'lag-check' } }, late);
    const proposal = effects.find((effect) => effect.type === 'propose-isr')?.proposal;
    if (proposal === undefined) throw new Error('no pending proposal');
    const result = { type: 'accepted', leaderEpoch: 1, partitionEpoch: 2, isr: [1] } as const;
    harness.step({ type: 'leader-event', event: { type: 'isr-response', proposal, result } });
    expect(harness.replica.leader?.maximalIsr).toEqual([1, 2]);
    harness.step({
      type: 'metadata',
      metadata: metadata(1, 1, { partitionEpoch: 2, isr: [1] }),
      config: { ...config, minInsyncReplicas: 2 },
    });
    expect(harness.replica.leader?.isr).toEqual([1]);
    expect(harness.replica.leader?.highWatermark).toBe(0);
  });

  it('applies a lower minimum and the loss of leadership together, and commits nothing in between', ({ harness }) => {
    harness.step({ type: 'configured', config: { ...config, minInsyncReplicas: 2 } });
    harness.applyMetadata(1, 1, { isr: [1] });
    harness.log.append(['word'], 1);
    harness.step({ type: 'leader-event', event: { type: 'log-end-advanced' } });
    const effects = harness.step({ type: 'metadata', metadata: metadata(2, 2), config });
    expect(effects.some((effect) => effect.type === 'update-high-watermark')).toBe(false);
  });

  it('leads with the latest config', ({ harness }) => {
    harness.step({ type: 'configured', config: { ...config, minInsyncReplicas: 2 } });
    harness.applyMetadata(1, 0, { isr: [1] });
    expect(harness.replica.appendError(-1)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  });
});

describe('R20, R25: a replica that is not the leader', () => {
  const follower = (): Harness => {
    const harness = new Harness(MemoryLog.of('0@0', 5, 3));
    harness.applyMetadata(2, 1);
    return harness;
  };

  it('rejects produce requests and fetches', () => {
    const harness = follower();
    expect(harness.replica.appendError(-1)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const rejection = { type: 'rejected', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    expect(harness.validation({})).toEqual(rejection);
    expect(harness.validation({ replicaId: 3, canReadFromFollower: true })).toEqual(rejection);
  });

  it('does so even if there is no leader', ({ harness }) => {
    harness.applyMetadata(-1, 1);
    expect(harness.replica.appendError(1)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(harness.validation({})).toEqual({ type: 'rejected', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  });

  it.each([
    [0, ErrorCode.FENCED_LEADER_EPOCH],
    [2, ErrorCode.UNKNOWN_LEADER_EPOCH],
  ])('compares epoch %i with its own', (currentLeaderEpoch, errorCode) => {
    const rejection = { type: 'rejected', errorCode };
    expect(follower().validation({ currentLeaderEpoch, canReadFromFollower: true })).toEqual(rejection);
  });

  it('serves consumers that support it, up to its own high watermark', () => {
    const harness = follower();
    const read = { type: 'read', isolation: 'high-watermark' };
    expect(harness.validation({ fetchOffset: 3, canReadFromFollower: true, currentLeaderEpoch: 1 })).toEqual(read);
    // KIP-392: an offset that this follower has not reached yet is not out of range.
    expect(harness.validation({ fetchOffset: 4, canReadFromFollower: true })).toMatchObject({
      errorCode: ErrorCode.OFFSET_NOT_AVAILABLE,
    });
    harness.log.raiseLogStart(2);
    expect(harness.validation({ fetchOffset: 1, canReadFromFollower: true })).toMatchObject({
      errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
    });
  });
});

describe('R29: a wait', () => {
  it('completes immediately on a replica that is not the leader', async ({ harness }) => {
    harness.applyMetadata(2, 1);
    const event = { type: 'await-replication', token: 4, requiredOffset: 1 } as const;
    expect(harness.step({ type: 'leader-event', event })).toEqual([
      { type: 'end-wait', token: 4, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, lowWatermark: -1 },
    ]);
  });

  it.each<[string, ReplicaEvent]>([
    ['another broker leads', { type: 'metadata', metadata: metadata(2, 1) }],
    ['no broker leads', { type: 'metadata', metadata: metadata(-1, 1) }],
    ['the replica is stopped', { type: 'stopped' }],
  ])('completes when %s', (_why, event) => {
    const harness = new Harness();
    harness.applyMetadata(1, 0);
    harness.step({ type: 'leader-event', event: { type: 'await-replication', token: 4, requiredOffset: 9 } });
    const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const effects = harness.step(event);
    expect(effects).toContainEqual({ type: 'end-wait', token: 4, errorCode, lowWatermark: -1 });
    expect(effects).toContainEqual({ type: 'wake-fetches', scope: 'all' });
  });

  it('a stopped follower is no longer fetched', ({ harness }) => {
    harness.applyMetadata(2, 1);
    expect(harness.step({ type: 'stopped' }).map(({ type }) => type)).toContain('unfollow');
    expect(harness.replica.role).toBe('idle');
  });
});

describe('R6, R23: a fetch of a follower', () => {
  const fetch = { replicaId: 2, brokerEpoch: 12, currentLeaderEpoch: 4, logStartOffset: 0 };
  const known = (harness: Harness): readonly number[] =>
    Array.from(harness.replica.leader?.followers ?? [], (follower) => follower.logEndOffset);
  const leading = (): Harness => {
    const harness = new Harness(MemoryLog.of('0@0,1@5', 8));
    harness.applyMetadata(1, 4);
    return harness;
  };

  it('counts as progress when it arrives', () => {
    const harness = leading();
    const { validation, effects } = harness.validateFetch({ ...fetch, fetchOffset: 8, lastFetchedEpoch: 1 });
    expect(validation).toEqual({ type: 'read', isolation: 'log-end' });
    expect(known(harness)).toEqual([8]);
    expect(effects).toContainEqual({ type: 'update-high-watermark', highWatermark: 8 });
  });

  it('does not count again after it was delayed', () => {
    const harness = leading();
    expect(harness.validateFetch({ ...fetch, fetchOffset: 8, lastFetchedEpoch: 1 }, 'again').effects).toEqual([]);
    expect(known(harness)).toEqual([-1]);
  });

  it.each<[string, Partial<SampleFetch>]>([
    ['KAFKA-13141: the log diverges', { fetchOffset: 7, lastFetchedEpoch: 0 }],
    ['the leader epoch is different', { fetchOffset: 8, lastFetchedEpoch: 1, currentLeaderEpoch: 3 }],
    ['the offset is out of range', { fetchOffset: 9, lastFetchedEpoch: -1 }],
    ['it comes from an earlier incarnation', { fetchOffset: 8, lastFetchedEpoch: 1, brokerEpoch: 11 }],
  ])('does not count if %s', (_why, params) => {
    const harness = leading();
    const { validation, effects } = harness.validateFetch({ ...fetch, ...params });
    expect(validation.type).not.toBe('read');
    expect(effects).toEqual([]);
    expect(known(harness)).toEqual([-1]);
  });
});
