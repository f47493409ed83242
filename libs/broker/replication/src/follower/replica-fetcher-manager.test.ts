import { describe, expect, test } from 'vitest';
import { FetchersHarness } from '../testing/fetchers-harness.ts';
import { sampleBatch } from '../testing/samples.ts';
import { fetcherIdOf, fetcherName } from './fetcher-assignment.ts';

const it = test.extend('harness', () => new FetchersHarness());

describe('R1: partitions are assigned to fetchers', () => {
  // The hash of 'polygenelubricants' is -2^31, which has no positive counterpart in 32 bits.
  it.each([
    ['rep', 0, 1, 0],
    ['rep', 0, 4, 3],
    ['rep', 5, 4, 0],
    ['polygenelubricants', 0, 3, 0],
    ['', 0, 3, 0],
    ['seat-events', 7, 5, 2],
  ])('%s-%i of %i fetchers is assigned to %i', (topic, partition, fetchers, id) => {
    expect(fetcherIdOf(topic, partition, fetchers)).toBe(id);
  });

  it('by leader and fetcher id, which are both in the name of the fetcher', () => {
    expect(fetcherName(2, 1)).toBe('ReplicaFetcherThread-2-1');
    const harness = new FetchersHarness({ numReplicaFetchers: 4 });
    harness.follow('rep', 0, 1);
    harness.follow('rep', 5, 1);
    harness.follow('rep', 0, 7, 'u');
    expect(harness.names).toEqual(['ReplicaFetcherThread-3-1', 'ReplicaFetcherThread-0-1', 'ReplicaFetcherThread-3-7']);
  });

  it('again when the leader changes, and a fetcher without partitions is closed', ({ harness }) => {
    const follower = harness.follow('rep', 0, 1);
    harness.respondToAll();
    harness.changeLeader(follower, 2, 1);
    expect(harness.names).toEqual(['ReplicaFetcherThread-0-2']);
    expect(harness.closed).toEqual(['ReplicaFetcherThread-0-1']);
    harness.changeLeader(follower, -1, 2);
    expect(harness.names).toEqual([]);
  });
});

describe('R1, R2: a fetch', () => {
  it('contains all partitions of a fetcher', () => {
    const harness = new FetchersHarness({ brokerEpoch: 31 });
    harness.addWhileInFlight(['rep', 0], ['rep', 1], ['other', 0]);
    harness.respondToAll();
    const last = harness.sent.at(-1);
    expect(last?.fetcher.name).toBe('ReplicaFetcherThread-0-1');
    expect(last?.request).toEqual({
      replicaState: { replicaId: 3, replicaEpoch: 31 },
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 10 * 1024 * 1024,
      sessionId: 0,
      sessionEpoch: 0,
      forgottenTopicsData: [],
      topics: [
        { topicId: 'rep', partitions: [harness.partitionRequest(0), harness.partitionRequest(1)] },
        { topicId: 'other', partitions: [harness.partitionRequest(0)] },
      ],
    });
  });

  it('is sent immediately after the previous response, one at a time', ({ harness }) => {
    harness.follow('rep', 0, 1);
    harness.follow('rep', 1, 1);
    expect(harness.sent).toHaveLength(1);
    harness.respondToAll();
    expect(harness.sent).toHaveLength(2);
    expect(harness.partitions()).toEqual(['rep-0', 'rep-1']);
  });

  it('waits until the records of the previous one are written, so that it can acknowledge them', ({ harness }) => {
    harness.addWhileInFlight(['rep', 0], ['rep', 1]);
    harness.respondToAll();
    const records = sampleBatch(['word']);
    harness.respondToAll({ 'rep-1': { records, highWatermark: 0, logStartOffset: 0 } });
    expect(harness.sent).toHaveLength(2);
    harness.completeWrite('rep-1');
    expect(harness.sent).toHaveLength(3);
  });

  it('starts with the partitions that received no records last time, so that none starves', ({ harness }) => {
    harness.addWhileInFlight(['rep', 0], ['rep', 1], ['rep', 2]);
    harness.respondToAll();
    harness.respondToAll({ 'rep-0': { records: sampleBatch(['word']), highWatermark: 0, logStartOffset: 0 } });
    harness.completeWrite('rep-0');
    expect(harness.partitions()).toEqual(['rep-1', 'rep-2', 'rep-0']);
  });

  it('omits a partition during its backoff and includes it afterwards', ({ harness }) => {
    harness.addWhileInFlight(['rep', 0], ['rep', 1]);
    harness.respondToAll();
    harness.respondToAll({ 'rep-0': { errorCode: 6 } });
    expect(harness.partitions()).toEqual(['rep-1']);
    harness.advance(1000);
    harness.respondToAll();
    expect(harness.partitions()).toEqual(['rep-1', 'rep-0']);
  });

  it('waits for the end of the backoff if no other partition is due', ({ harness }) => {
    harness.follow('rep', 0, 1);
    harness.fail('connection refused');
    expect([harness.sent.length, harness.timers]).toEqual([1, [50]]);
    harness.advance(50);
    harness.fireTimer();
    expect(harness.sent).toHaveLength(2);
  });

  it('counts as failed if the response has an error or lacks the partition', ({ harness }) => {
    harness.addWhileInFlight(['rep', 0], ['rep', 1]);
    harness.respondToAll();
    harness.respondTo(['rep-1']);
    expect(harness.partitions()).toEqual(['rep-1']);
    harness.respondToAll({}, 71);
    expect(harness.timers).toEqual([50]);
  });
});

describe('R31: a fetch in a session', () => {
  /** The fetch in flight is incremental, and adds `rep-1`. */
  function inSession() {
    const harness = new FetchersHarness();
    harness.sessionId = 7;
    const first = harness.follow('rep', 0, 1);
    harness.follow('rep', 1, 1);
    harness.respondToAll();
    return { harness, first, lastRequest: () => harness.sent.at(-1)?.request };
  }

  it('lists only the partitions whose position has changed', () => {
    const { harness, lastRequest } = inSession();
    harness.respondToAll({ 'rep-1': { records: sampleBatch(['word']) } });
    harness.completeWrite('rep-1');
    expect(harness.partitions()).toEqual(['rep-1']);
    harness.respondToAll({ 'rep-1': { highWatermark: 1 } });
    expect(lastRequest()).toMatchObject({ sessionId: 7, sessionEpoch: 3, topics: [], forgottenTopicsData: [] });
  });

  it('takes a partition out of the session during its backoff', () => {
    const { harness, lastRequest } = inSession();
    harness.respondToAll({ 'rep-1': { errorCode: 6 } });
    expect(lastRequest()?.forgottenTopicsData).toEqual([{ topicId: 'rep', partitions: [1] }]);
    harness.advance(1000);
    harness.respondToAll();
    expect(harness.partitions()).toEqual(['rep-1']);
  });

  it('is followed by a full one without a backoff if the leader has lost the session', () => {
    const { harness, lastRequest } = inSession();
    harness.respondToAll();
    harness.respondToAll({}, 70);
    expect(lastRequest()).toMatchObject({ sessionId: 0, sessionEpoch: 0 });
    expect(harness.partitions()).toEqual(['rep-0', 'rep-1']);
  });

  it('is followed by a full one after a new leader epoch', () => {
    const { harness, first, lastRequest } = inSession();
    harness.changeLeader(first, 1, 1);
    harness.respondToAll();
    expect(lastRequest()).toMatchObject({ sessionId: 7, sessionEpoch: 0 });
  });
});

describe('F23: a response only counts for its own request', () => {
  it('and is ignored if it is a duplicate or arrives after a failure', ({ harness }) => {
    harness.follow('rep', 0, 1);
    harness.respondToAll();
    const before = harness.sent.length;
    harness.respondToAll({}, 0, 1);
    harness.fail('disconnected', 1);
    expect(harness.sent).toHaveLength(before);
  });

  it('and is ignored if the partition has a new leader', ({ harness }) => {
    const follower = harness.follow('rep', 0, 1);
    harness.changeLeader(follower, 2, 1);
    harness.respondToAll({ 'rep-0': { records: sampleBatch(['word']), highWatermark: 1, logStartOffset: 0 } }, 0, 1);
    expect(follower.state.type).toBe('fetching');
    expect(harness.logOf('rep-0').logEndOffset).toBe(0);
  });

  it('and a partition with a new leader is not fetched from the old one', ({ harness }) => {
    const follower = harness.follow('rep', 0, 1);
    harness.respondToAll();
    follower.step({ type: 'follow', leaderId: 2, leaderEpoch: 1 }, harness.now);
    const before = harness.sent.length;
    harness.step({ type: 'fetch-state-changed', follower });
    harness.respondToAll();
    expect(harness.sent).toHaveLength(before);
  });
});

describe('R30: MaxLag', () => {
  it('is the largest lag of all followed partitions', ({ harness }) => {
    harness.addWhileInFlight(['rep', 0], ['rep', 1]);
    harness.respondToAll();
    harness.respondToAll({
      'rep-0': { highWatermark: 4, logStartOffset: 0 },
      'rep-1': { highWatermark: 9, logStartOffset: 0 },
    });
    expect(harness.fetchers.maxLag).toBe(9);
  });
});
