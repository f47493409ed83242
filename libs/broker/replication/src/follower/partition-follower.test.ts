import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { BACKOFF_MS, FollowerHarness } from '../testing/follower-harness.ts';
import { MemoryLog } from '../testing/memory-log.ts';
import { sampleBatch } from '../testing/samples.ts';

const batch = (baseOffset: number, leaderEpoch = 0, ...words: string[]): Uint8Array =>
  sampleBatch(words.length > 0 ? words : ['word'], { baseOffset, leaderEpoch });

const it = test.extend('harness', () => new FollowerHarness());

describe('R1: a fetch of a follower', () => {
  it('contains its log end, its log start, the leader epoch and the epoch of its last batch', () => {
    const log = MemoryLog.of('0@0,2@4', 9, 6);
    log.raiseLogStart(3);
    expect(new FollowerHarness(log, 5).fetch()).toEqual({
      currentLeaderEpoch: 5,
      fetchOffset: 9,
      lastFetchedEpoch: 2,
      logStartOffset: 3,
    });
  });
});

describe('R3: a follower', () => {
  it('appends batches unchanged and records their epochs', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3), 2);
    const records = Buffer.concat([batch(3, 1, 'a', 'b'), batch(5, 2, 'c')]);
    const effects = harness.exchange({ records, highWatermark: 0, logStartOffset: 0 });
    expect(effects).toContainEqual({ type: 'append', records });
    expect(Buffer.concat(harness.log.batches.slice(-2).map((stored) => stored.bytes))).toEqual(records);
    expect(harness.log.epochCheckpoint).toBe('0 3 0 0 1 3 2 5');
  });

  it('fetches again only when the records are written, because the fetch offset acknowledges them', ({ harness }) => {
    harness.fetch();
    harness.respond({ records: batch(0), highWatermark: 0, logStartOffset: 0 });
    expect([harness.type, harness.isDue]).toEqual(['appending', false]);
    harness.completeWrites();
    expect(harness.fetch().fetchOffset).toBe(1);
  });

  it('appends complete batches and fetches a truncated last one again', ({ harness }) => {
    const records = Buffer.concat([batch(0), batch(1).subarray(0, 40)]);
    harness.exchange({ records, highWatermark: 0, logStartOffset: 0 });
    expect(harness.log.logEndOffset).toBe(1);
    expect(harness.type).toBe('ready');
  });

  it('F3: does not append a batch with an invalid checksum', ({ harness }) => {
    const damaged = batch(1);
    damaged[70] = (damaged[70] ?? 0) ^ 0xff;
    harness.exchange({ records: Buffer.concat([batch(0), damaged]), highWatermark: 0, logStartOffset: 0 });
    expect(harness.log.logEndOffset).toBe(1);
    harness.exchange({ records: damaged, highWatermark: 0, logStartOffset: 0 });
    expect(harness.log.logEndOffset).toBe(1);
    expect(harness.type).toBe('delayed');
    expect(harness.lines.at(-1)).toContain('checksum');
  });

  it('stops fetching after a log failure, because a fetch would imply that it keeps up', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3));
    harness.fetch();
    harness.log.failure = new Error('the disk has failed');
    harness.respond({ highWatermark: 3, logStartOffset: 0 });
    expect([harness.type, harness.isDue]).toEqual(['ready', false]);
  });

  it.each([
    ['records', { records: batch(3) }],
    ['no records', {}],
    ['an error', { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH }],
  ])('R2: backs off after a response with %s, while a slow disk writes its last batch as leader', (_, response) => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3), 1);
    const unwritten = harness.log.queue(['own'], 0);
    harness.exchange({ ...response, highWatermark: 3, logStartOffset: 0 });
    expect([harness.type, harness.isDue, harness.log.logEndOffset]).toEqual(['delayed', false, 3]);
    harness.advance(BACKOFF_MS);
    harness.fetch();
    harness.log.write(unwritten);
    harness.respond({ ...response, highWatermark: 3, logStartOffset: 0 });
    expect([harness.type, harness.fetch().fetchOffset]).toEqual(['ready', 4]);
  });

  it('retries or stops when the log cannot be written', ({ harness }) => {
    harness.fetch();
    harness.respond({ records: batch(0), highWatermark: 1, logStartOffset: 0 });
    harness.step({ type: 'appended', outcome: 'retry' });
    expect(harness.type).toBe('delayed');
    harness.advance(BACKOFF_MS);
    harness.fetch();
    harness.respond({ records: batch(0), highWatermark: 1, logStartOffset: 0 });
    harness.step({ type: 'appended', outcome: 'failed' });
    harness.advance(BACKOFF_MS * 10);
    expect([harness.type, harness.isDue, harness.log.highWatermark]).toEqual(['failed', false, 0]);
  });
});

describe('R4: the high watermark of a follower', () => {
  it("is the leader's, limited by its own log end, after the records are written", ({ harness }) => {
    harness.fetch();
    harness.respond({ records: batch(0, 0, 'a', 'b'), highWatermark: 9, logStartOffset: 0 });
    expect(harness.log.highWatermark).toBe(0);
    harness.completeWrites();
    expect(harness.effects).toContainEqual({ type: 'update-high-watermark', highWatermark: 2 });
    expect(harness.log.highWatermark).toBe(2);
    harness.exchange({ highWatermark: 1, logStartOffset: 0 });
    expect(harness.log.highWatermark).toBe(1);
  });

  it('is never below its log start', () => {
    const log = MemoryLog.of('0@0', 5, 5);
    log.raiseLogStart(4);
    const harness = new FollowerHarness(log);
    harness.exchange({ highWatermark: 2, logStartOffset: 0 });
    expect(log.highWatermark).toBe(4);
  });

  it('wakes its consumers when it advances', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 5, 2));
    const woken = { type: 'wake-fetches', scope: 'high-watermark' };
    expect(harness.exchange({ highWatermark: 5, logStartOffset: 0 })).toContainEqual(woken);
    expect(harness.exchange({ highWatermark: 5, logStartOffset: 0 })).not.toContainEqual(woken);
  });
});

describe('R2: a follower backs off', () => {
  const expectPause = (harness: FollowerHarness, pauseMs: number): void => {
    harness.advance(pauseMs - 1);
    expect(harness.isDue).toBe(false);
    harness.advance(1);
    expect(harness.isDue).toBe(true);
  };

  it.each(['KAFKA_STORAGE_ERROR', 'UNKNOWN_SERVER_ERROR'] as const)('after %s', (name) => {
    const harness = new FollowerHarness();
    harness.exchange({ errorCode: ErrorCode[name] });
    expectPause(harness, BACKOFF_MS);
  });

  it.each([
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_LEADER_EPOCH',
    'UNKNOWN_TOPIC_ID',
    'UNKNOWN_TOPIC_OR_PARTITION',
  ] as const)('for a shorter time at first after %s, because the leader may lack the latest metadata', (name) => {
    const harness = new FollowerHarness();
    for (const pauseMs of [50, 100, 200, 400, 800, BACKOFF_MS, BACKOFF_MS]) {
      harness.exchange({ errorCode: ErrorCode[name] });
      expectPause(harness, pauseMs);
    }
    harness.follow(2, 1);
    harness.exchange({ errorCode: ErrorCode[name] });
    expectPause(harness, 50);
  });

  it('and logs a single warning if the leader keeps rejecting fetches, but none for a short delay', ({ harness }) => {
    const levels = (): unknown[] => {
      const effects = harness.exchange({ errorCode: ErrorCode.UNKNOWN_TOPIC_ID });
      harness.advance(BACKOFF_MS);
      return effects.flatMap((effect) => (effect.type === 'log' ? [effect.level] : []));
    };
    const logLevels = Array.from({ length: 8 }, levels).flat();
    expect(logLevels).toEqual(['debug', 'debug', 'debug', 'debug', 'debug', 'warn', 'debug', 'debug']);
    harness.exchange({ highWatermark: 0, logStartOffset: 0 });
    expect(Array.from({ length: 8 }, levels).flat()).toEqual(logLevels);
  });

  it('for a shorter time at first after a failed request, and again after each response', ({ harness }) => {
    const expectPauseAfterFailure = (pauseMs: number): void => {
      harness.fetch();
      harness.step({ type: 'fetch-failed', requestId: harness.lastRequestId });
      expectPause(harness, pauseMs);
    };
    for (const pauseMs of [50, 100, 200, 400, 800, BACKOFF_MS, BACKOFF_MS]) expectPauseAfterFailure(pauseMs);
    harness.exchange({ highWatermark: 0, logStartOffset: 0 });
    expectPauseAfterFailure(50);
  });
});

describe('R24: a follower', () => {
  it('truncates a log without epochs to its high watermark before it fetches', () => {
    const log = new MemoryLog();
    log.appendAsFollower(batch(0, -1, 'a', 'b'));
    log.appendAsFollower(batch(2, -1, 'c'));
    log.updateHighWatermark(2);
    const harness = new FollowerHarness(log);
    expect(harness.type).toBe('truncating');
    harness.completeWrites();
    expect(harness.fetch()).toMatchObject({ fetchOffset: 2, lastFetchedEpoch: -1 });
    expect(harness.lines[0]).toContain('Truncating partition demo-0 to offset 2');
  });

  it("truncates to the leader's diverging offset, and lowers its high watermark", () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 15, 12), 1);
    harness.exchange({ divergingEpoch: { epoch: 0, endOffset: 10 } });
    expect([harness.log.logEndOffset, harness.log.highWatermark]).toEqual([10, 10]);
    expect(harness.lines[0]).toBe(
      'Truncating partition demo-0 to offset 10 due to leader epoch 0, which ends at offset 10 on the leader',
    );
  });

  it('KAFKA-14704: ignores the high watermark of a response that makes it truncate', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0,1@6,3@9', 15, 5), 5);
    harness.exchange({ divergingEpoch: { epoch: 2, endOffset: 14 }, highWatermark: 14, logStartOffset: 3 });
    expect([harness.log.logEndOffset, harness.log.highWatermark, harness.log.logStartOffset]).toEqual([9, 5, 0]);
  });

  it("restarts its log if the leader's history ends before its own log start", () => {
    const log = MemoryLog.of('3@0', 9, 8);
    log.raiseLogStart(7);
    const harness = new FollowerHarness(log, 4);
    const effects = harness.exchange({ divergingEpoch: { epoch: 1, endOffset: 5 } });
    expect(effects).toContainEqual({ type: 'reset-log', offset: 5 });
    expect(harness.fetch()).toMatchObject({ fetchOffset: 5, lastFetchedEpoch: -1 });
  });

  it("restarts its log if it diverges below the leader's log start, where nothing can be compared", () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 50, 16), 2);
    harness.exchange({ divergingEpoch: { epoch: 0, endOffset: 35 }, highWatermark: 35, logStartOffset: 35 });
    expect(harness.fetch()).toEqual({
      currentLeaderEpoch: 2,
      fetchOffset: 35,
      lastFetchedEpoch: -1,
      logStartOffset: 35,
    });
  });

  it('backs off if a truncation changed nothing', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 10));
    harness.exchange({ divergingEpoch: { epoch: 0, endOffset: 12 } });
    expect(harness.type).toBe('delayed');
  });

  it('starts again if the leader changes while its log is being written', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3), 0);
    harness.fetch();
    harness.respond({ records: batch(3), highWatermark: 4, logStartOffset: 0 });
    harness.follow(3, 1);
    expect(harness.isDue).toBe(false);
    harness.completeWrites();
    expect(harness.log.highWatermark).toBe(0);
    expect(harness.fetch()).toMatchObject({ currentLeaderEpoch: 1, fetchOffset: 4 });
  });
});

describe('R25: a follower that is fenced by a later leader epoch', () => {
  it('waits for the new metadata', ({ harness }) => {
    harness.exchange({ errorCode: ErrorCode.FENCED_LEADER_EPOCH });
    harness.advance(BACKOFF_MS * 100);
    expect(harness.isDue).toBe(false);
    harness.follow(2, 1);
    expect(harness.fetch().currentLeaderEpoch).toBe(1);
  });

  it('does not fetch while there is no leader', ({ harness }) => {
    harness.follow(-1, 1);
    expect([harness.type, harness.isDue]).toEqual(['leaderless', false]);
  });
});

describe("R26: a follower with an offset outside the leader's log", () => {
  const outOfRange = (log: MemoryLog): FollowerHarness => {
    const harness = new FollowerHarness(log);
    harness.exchange({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
    expect(harness.effects).toContainEqual({ type: 'list-offsets', leaderId: 2, listOffsetsId: 1 });
    return harness;
  };
  const returnOffsets = (
    harness: FollowerHarness,
    logStartOffset: number,
    logEndOffset: number,
    listOffsetsId = 1,
  ): void => {
    harness.step({ type: 'leader-offsets', listOffsetsId, logStartOffset, logEndOffset });
    harness.completeWrites();
  };

  it("truncates to the leader's log end if that is before its own", () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    returnOffsets(harness, 0, 6);
    expect([harness.log.logEndOffset, harness.log.highWatermark, harness.type]).toEqual([6, 6, 'ready']);
  });

  it("restarts its log at the leader's log start if that is after its own end", () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    returnOffsets(harness, 20, 30);
    expect(harness.fetch()).toEqual({
      currentLeaderEpoch: 0,
      fetchOffset: 20,
      lastFetchedEpoch: -1,
      logStartOffset: 20,
    });
  });

  it('otherwise backs off and fetches again from its own end', () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    returnOffsets(harness, 0, 30);
    expect(harness.type).toBe('delayed');
    harness.advance(BACKOFF_MS);
    expect(harness.fetch().fetchOffset).toBe(9);
  });

  it("appends the whole batch that contains the leader's log start, and starts its log with it", () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    returnOffsets(harness, 21, 30);
    const records = sampleBatch(['a', 'b', 'c'], { baseOffset: 20 });
    harness.exchange({ records, highWatermark: 22, logStartOffset: 21 });
    expect([harness.type, harness.log.logEndOffset]).toEqual(['appending', 20]);
    harness.completeWrites();
    expect(harness.type).toBe('ready');
    expect(harness.log.logEndOffset).toBe(23);
    expect(harness.log.highWatermark).toBe(22);
    expect(harness.log.logStartOffset).toBe(21);
  });

  it("replaces its own records with the batch that contains the leader's log start", () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 4, 3), 3);
    const records = sampleBatch(['a', 'b', 'c'], { baseOffset: 3, leaderEpoch: 3 });
    harness.exchange({ records, highWatermark: 6, logStartOffset: 4 });
    // The response buffer is reused while the log is being truncated.
    records.fill(0);
    harness.completeWrites();
    expect(harness.log.words()).toEqual(['a', 'b', 'c']);
    expect(harness.log.logStartOffset).toBe(4);
  });

  it('retries later if the leader does not return its offsets', () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    harness.step({ type: 'leader-offsets-failed', listOffsetsId: 1 });
    expect(harness.type).toBe('delayed');
  });

  it('F23: accepts only the response to its last request', () => {
    const harness = outOfRange(MemoryLog.of('0@0', 9, 7));
    harness.follow(3, 1);
    returnOffsets(harness, 20, 30);
    expect(harness.log.logEndOffset).toBe(9);
  });
});

describe('R27: the log start of a follower', () => {
  it("follows the leader's, limited by its own high watermark", () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 5, 2));
    harness.exchange({ highWatermark: 4, logStartOffset: 3 });
    expect(harness.log.logStartOffset).toBe(3);
    harness.exchange({ highWatermark: 4, logStartOffset: 9 });
    expect(harness.effects).toContainEqual({ type: 'raise-log-start', logStartOffset: 4 });
    expect(harness.log.logStartOffset).toBe(4);
    harness.exchange({ highWatermark: 5, logStartOffset: 0 });
    expect(harness.log.logStartOffset).toBe(4);
  });
});

describe('R28: a follower', () => {
  it('KAFKA-18723: appends no batch with a later epoch than that of its fetch, and nothing after it', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3), 1);
    const records = Buffer.concat([batch(3, 1), batch(4, 2), batch(5, 1)]);
    harness.exchange({ records, highWatermark: 6, logStartOffset: 2 });
    expect(harness.log.logEndOffset).toBe(4);
    expect([harness.log.highWatermark, harness.log.logStartOffset]).toEqual([0, 0]);
  });

  it('waits for metadata if the first batch has a later epoch', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3), 1);
    harness.exchange({ records: batch(3, 2), highWatermark: 4, logStartOffset: 0 });
    expect([harness.log.logEndOffset, harness.log.highWatermark, harness.type]).toEqual([3, 0, 'delayed']);
  });

  it('ignores responses to other requests', ({ harness }) => {
    harness.fetch();
    const first = harness.lastRequestId;
    harness.follow(3, 1);
    harness.fetch();
    expect(harness.respond({ records: batch(0), highWatermark: 1, logStartOffset: 0 }, first)).toEqual([]);
    expect(harness.type).toBe('fetching');
    harness.respond({ records: batch(0), highWatermark: 1, logStartOffset: 0 });
    harness.completeWrites();
    expect(harness.log.logEndOffset).toBe(1);
    expect(harness.respond({ records: batch(1), highWatermark: 2, logStartOffset: 0 })).toEqual([]);
  });

  it('ignores a response if a batch from its time as leader was appended in the meantime', () => {
    const log = MemoryLog.of('0@0', 3);
    const harness = new FollowerHarness(log, 1);
    const left = log.queue(['left over'], 0);
    harness.fetch();
    log.write(left);
    // The size limit left no room for records, so the high watermark may be beyond the compared part of the log.
    harness.respond({ highWatermark: 9, logStartOffset: 0 });
    expect([log.highWatermark, harness.type]).toEqual([0, 'ready']);
    expect(harness.fetch()).toMatchObject({ fetchOffset: 4, lastFetchedEpoch: 0 });
  });
});

describe('R30: a follower reports', () => {
  it('its lag behind the committed records', () => {
    const harness = new FollowerHarness(MemoryLog.of('0@0', 3));
    harness.exchange({ highWatermark: 10, logStartOffset: 0 });
    expect(harness.follower.lag).toBe(7);
  });
});
