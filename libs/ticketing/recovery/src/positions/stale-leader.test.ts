import { expect, it } from 'vitest';
import { refuseStaleEnds } from './stale-leader.ts';

const log = { topicId: 'id', partitions: [{ partition: 0, start: 0, end: 5, committed: 5 }] };

/** `ends` has the end of each broker's log. A follower reports none, and `silent` does not respond. */
function compare(ends: readonly (number | string)[], position = {}) {
  const admin = {
    describeTopics: async () => [{ partitions: [{ partition: 0, isr: [0, 1, 2] }] }],
    async listLogEndOffsets(id: number) {
      if (ends[id] === 'silent') throw new Error('timed out');
      return ends[id] === 'follower' ? [] : [{ topic: 't', partition: 0, offset: ends[id] }];
    },
  };
  return refuseStaleEnds(admin as never, 't', [{ partition: 0, topicId: 'id', offset: 9, ...position }], log);
}

it.each([
  ['its successor has the records', [5, 9, 'follower'], /disagree about the end of t-0/],
  ['it reaches no other broker', [5, 'silent', 'silent'], /timed out/],
])('T17: a leader that was cut off shows no loss of records if %s', async (_, ends, error) => {
  await expect(compare(ends)).rejects.toThrow(error);
});

it.each([
  ['no replica has the records', [5, 8, 'follower'], {}],
  ['the position is within the log', [5, 'silent', 'silent'], { offset: 5 }],
  ['the topic is a new one', [5, 'silent', 'silent'], { topicId: 'former' }],
])('T17: the end of the log counts if %s', async (_, ends, position) => {
  await expect(compare(ends, position)).resolves.toBeUndefined();
});
