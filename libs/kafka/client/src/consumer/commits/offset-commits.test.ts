/** The decisions about commits, without a broker. `commits` has the offsets that were sent, with their times. */
import { describe, expect, it } from 'vitest';
import { KafkaClientError } from '../../errors.ts';
import { MockTime } from '../../testing/mock-time.ts';
import { Committer } from './committer.ts';
import { consumerSettings } from '../consumer-options.ts';
import { OffsetCommits } from './offset-commits.ts';
import { PolledOffsets } from './polled-offsets.ts';
import { TakenBatch } from '../loop/taken-batch.ts';

const at = (offset: number, partition = 0) => ({ topic: 't', partition, offset, leaderEpoch: -1 });
const AUTOMATIC = { autoCommitIntervalMs: 5000 };

/** The loop has received the records 10, 12 and 14. A commit takes 100 ms. */
function consumerWith(options: object) {
  const time = new MockTime();
  const [commits, failures, reported] = [[] as string[], [] as Error[], [] as Error[]];
  const offsets = new OffsetCommits(
    { settings: { ports: { timers: time } } } as never,
    consumerSettings({ groupId: 'g', topics: ['t'], ...options }),
    {
      onError: (error) => void reported.push(error),
      async send([first]) {
        commits.push(`${first?.offset} at ${time.monotonic() - begin}`);
        await new Promise<void>((resolve) => void time.schedule(100, resolve));
        if (failures.length > 0) throw failures.shift() as Error;
      },
    },
  );
  const begin = time.monotonic();
  const state = { position: 15, recordsEnd: 15, firstTakenOffset: 10, committedOffset: 10, lastSeek: null };
  const fields = { topic: 't', partition: 0, key: 't-0', abort: new AbortController(), ...state };
  const reader = fields as unknown as TakenBatch['reader'];
  const records = [10, 12, 14].map((offset) => ({ offset }));
  const batch = new TakenBatch(reader, { records, nextOffset: 15, leaderEpoch: 3 } as never);
  const steps = {
    finish: () => offsets.onProcessed(batch),
    mark: (count: number) => ((batch.processedCount = count), count > 0 && offsets.onProgress(batch)),
    seek: (offset: number | null, inProgress?: TakenBatch) => (
      (reader.lastSeek = { offset }), offsets.onSeek(reader, inProgress)
    ),
    commit: (offset: number) => void offsets.commit([at(offset)], [reader]).catch(() => {}),
    markers: (more = {}) => offsets.skipGap(Object.assign(reader, { position: 17, ...more })),
  };
  return { time, offsets, reader, batch, commits, failures, reported, ...steps };
}
type Consumer = ReturnType<typeof consumerWith>;

describe('a consumer', () => {
  it.each<[string, object, (consumer: Consumer) => unknown, string]>([
    ['a finished batch', AUTOMATIC, (c) => c.finish(), '15 at 5000'],
    ['nothing without automatic commits', {}, (c) => (c.finish(), c.seek(12)), ''],
    ['the processed part of a batch', AUTOMATIC, (c) => (c.mark(1), c.mark(2)), '14 at 5000'],
    ['no batch that was not begun', AUTOMATIC, (c) => ((c.reader.committedOffset = null), c.mark(0), c.finish()), ''],
    ['progress within a second', AUTOMATIC, (c) => (c.offsets.commitProgress(), c.mark(1)), '12 at 1000'],
    [
      'progress before a poll is overdue',
      { maxPollIntervalMs: 600 },
      (c) => (c.offsets.commitProgress(), c.mark(1)),
      '12 at 300',
    ],
    ['no lost partition', AUTOMATIC, (c) => (c.reader.abort.abort(), c.finish()), ''],
    ['no forgotten partition', AUTOMATIC, (c) => (c.finish(), c.offsets.forget(c.reader)), ''],
    ['nothing after its end', AUTOMATIC, (c) => (c.finish(), c.offsets.close()), ''],
    ['a seek between batches', AUTOMATIC, (c) => (c.finish(), c.seek(30)), '30 at 5000'],
    ['no seek to the committed offset', AUTOMATIC, (c) => (c.finish(), c.seek(10)), ''],
    ['nothing after a seek to an unknown offset', AUTOMATIC, (c) => (c.finish(), c.seek(null)), ''],
    ['a seek back at once', AUTOMATIC, (c) => ((c.reader.committedOffset = 5), c.seek(10, c.batch)), '10 at 5000'],
    ['no seek past a batch in progress', AUTOMATIC, (c) => c.seek(30, c.batch), ''],
    ['that seek after the batch', AUTOMATIC, (c) => (c.seek(30, c.batch), c.finish()), '30 at 5000'],
    ['no progress past a seek', AUTOMATIC, (c) => (c.mark(3), c.seek(12, c.batch)), '12 at 5000'],
    ['markers after committed records', {}, (c) => (c.markers(), c.commit(15)), '15 at 0, 17 at 1100'],
    ['markers after due records', AUTOMATIC, (c) => (c.markers(), c.finish()), '17 at 5000'],
    ['markers before the first record', AUTOMATIC, (c) => c.markers({ firstTakenOffset: null }), '17 at 5000'],
    ['no such markers without automatic commits', {}, (c) => c.markers({ firstTakenOffset: null }), ''],
    ['no markers after uncommitted records', AUTOMATIC, (c) => (c.markers(), c.mark(2), c.markers()), '14 at 5000'],
    ['no markers during a batch', {}, (c) => c.markers({ committedOffset: 15, isInProgress: true }), ''],
    ['no markers before the committed offset', {}, (c) => c.markers({ committedOffset: 18 }), ''],
    ['no markers if the offset is in doubt', {}, (c) => c.markers({ committedOffset: null, recordsEnd: 0 }), ''],
    ['no markers for a group that it only reads', { topics: [] }, (c) => c.markers({ committedOffset: 15 }), ''],
    ['markers once it has committed', { topics: [] }, (c) => (c.markers(), c.commit(15)), '15 at 0, 17 at 1100'],
    ['no due offset that it has committed', AUTOMATIC, (c) => (c.mark(1), c.commit(14)), '14 at 0'],
    ['a due offset beyond its commit', AUTOMATIC, (c) => (c.finish(), c.commit(12)), '12 at 0, 15 at 5000'],
    ['no markers after it has gone back', {}, (c) => (c.markers({ committedOffset: 15 }), c.commit(12)), '12 at 0'],
    [
      'what becomes due during a commit',
      AUTOMATIC,
      (c) => (c.finish(), c.commit(15), c.seek(10)),
      '15 at 0, 10 at 5000',
    ],
    [
      'in the background after its own commit',
      AUTOMATIC,
      (c) => (c.finish(), c.commit(12), c.offsets.flush()),
      '12 at 0, 15 at 100',
    ],
    [
      'after a commit in the background',
      AUTOMATIC,
      (c) => (c.mark(1), void c.offsets.flush(), c.time.schedule(10, () => c.commit(15))),
      '12 at 0, 15 at 100',
    ],
    [
      'a later offset only after a commit that has waited for the background',
      AUTOMATIC,
      (c) => (c.commit(11), void c.offsets.flush(), c.commit(12), c.finish()),
      '11 at 0, 12 at 100, 15 at 5100',
    ],
    [
      'a seek back after a commit that has waited for the background',
      AUTOMATIC,
      (c) => (c.mark(1), void c.offsets.flush(), c.time.schedule(10, () => (c.commit(15), c.seek(3)))),
      '12 at 0, 15 at 100, 3 at 5000',
    ],
    [
      'a seek to the committed offset after a commit that was still waiting',
      AUTOMATIC,
      (c) => (void c.offsets.flush(), c.commit(15), c.seek(10)),
      '15 at 0, 10 at 5000',
    ],
    [
      'nothing that a transaction commits',
      AUTOMATIC,
      (c) => (c.finish(), c.offsets.yieldToTransaction([c.reader])),
      '',
    ],
  ])('K21: commits %s', async (_, options, act, expected) => {
    const consumer = consumerWith(options);
    void act(consumer);
    await consumer.time.advance(60_000);
    expect(consumer.commits.join(', ')).toBe(expected);
  });

  it.each([
    ['REQUEST_TIMEOUT', true, 2],
    ['REBALANCE_IN_PROGRESS', false, 2],
    ['UNKNOWN_TOPIC_OR_PARTITION', true, 1],
    ['GROUP_AUTHORIZATION_FAILED', false, 1],
  ] as const)(
    'reports a commit that fails with %s, and repeats it if that can help',
    async (code, retriable, count) => {
      const { time, failures, reported, commits, finish } = consumerWith(AUTOMATIC);
      failures.push(new KafkaClientError(code, '', { retriable, hint: '' }));
      finish();
      await time.advance(60_000);
      expect([commits.length, reported]).toMatchObject([count, [{ code }]]);
    },
  );

  it('lets a transaction wait for a commit in the background', async () => {
    const { time, offsets, reader, finish } = consumerWith(AUTOMATIC);
    finish();
    await time.advance(5050);
    await time.until(offsets.yieldToTransaction([reader]));
    expect(reader.committedOffset).toBe(15);
  });

  it('sends the leader epoch only with the end of a batch', () => {
    const { batch, mark, seek } = consumerWith({});
    const offsets = [() => {}, () => mark(2), () => seek(null)].map((step) => (step(), batch.offsetToCommit));
    expect(offsets).toEqual([{ ...at(15), leaderEpoch: 3 }, at(14), at(10)]);
  });
});

it('gives a transaction the polled offsets that are not committed, and refuses those of a lost partition', () => {
  const [polled, kept, lost] = [new PolledOffsets(), new AbortController(), new AbortController()];
  for (const partition of [0, 1, 2]) polled.onPolled(at(5, partition), (partition === 2 ? lost : kept).signal);
  polled.onCommitted([at(5, 0), at(4, 1), at(1, 9)]);
  for (const partition of [0, 1]) polled.onSeek(at(3, partition));
  lost.abort();
  polled.onPolled(at(9, 2), kept.signal);
  expect(polled.all).toMatchObject([at(3, 1), at(5, 2)]);
  polled.assertOwned([at(0, 0), at(0, 1)]);
  expect(() => polled.assertOwned(polled.all)).toThrow('t-2 is not assigned');
  polled.clear();
  expect(polled.all).toEqual([]);
});

it.each([
  ['owns the partition', {}, { memberId: 'm', generation: 0, groupInstanceId: 'i' }],
  ['has no session', null, { memberId: '', generation: -1, groupInstanceId: null }],
  ['has lost a partition', { owns: ({ partition }: { partition: number }) => partition === 0 }, 'NOT_ASSIGNED'],
  ['has left its group', { generation: -1 }, 'NOT_ASSIGNED'],
])('checks before each attempt of a commit whether the consumer %s', async (_, change, expected) => {
  const member = { memberId: 'm', generation: 0, owns: () => true };
  const attempts: unknown[] = [];
  const commit = async (_offsets: unknown, membership: () => unknown) => {
    Object.assign(member, change);
    attempts.push(membership());
  };
  const settings = { ports: { clock: new MockTime() }, requestTimeoutMs: 1 };
  const committer = new Committer({ commit } as never, change && ({ member } as never), 'i', settings as never);
  await committer.commit([]);
  await committer
    .commit([at(1, 0), at(1, 1)], undefined, () => attempts.push('validated'))
    .catch(({ code }) => attempts.push(code));
  expect(attempts).toEqual(['validated', expected]);
});
