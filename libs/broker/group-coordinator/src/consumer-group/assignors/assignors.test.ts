import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Assignment } from './assignor.ts';
import { rangeAssignor } from './range.ts';
import { uniformAssignor } from './uniform.ts';

const ALL = ['a', 'b', 'c'];
const topicsOf = (counts: readonly number[]) =>
  counts.map((numPartitions, index) => ({ topicId: ALL[index]!, topicName: '', numPartitions }));
const membersOf = (subscriptions: readonly string[][], previous: readonly Assignment[] = []) =>
  subscriptions.map((ids, index) => ({ topicIds: new Set(ids), previous: previous[index] ?? new Map() }));
const names = (assignment: Assignment) =>
  [...assignment].flatMap(([id, indexes]) => indexes.map((index) => id + index)).sort();
const anyTopics = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 3, maxLength: 3 }).map(topicsOf);
const anySubscriptions = fc.array(fc.subarray(ALL), { maxLength: 6 });

describe.each([
  ['uniform', uniformAssignor],
  ['range', rangeAssignor],
])('M7: the %s assignor', (_, assign) => {
  it('assigns each partition to one subscriber, and changes nothing in a second run', async () => {
    await fc.assert(
      fc.property(anyTopics, anySubscriptions, anySubscriptions, (topics, earlier, subscriptions) => {
        const result = assign(membersOf(subscriptions, assign(membersOf(earlier), topics)), topics);
        const expected = topics
          .filter(({ topicId }) => subscriptions.flat().includes(topicId))
          .flatMap(({ topicId, numPartitions }) =>
            Array.from({ length: numPartitions }, (_, index) => topicId + index),
          );
        expect(result.flatMap(names).sort()).toEqual(expected);
        expect(result.every((own, index) => names(own).every((name) => subscriptions[index]?.includes(name[0]!)))).toBe(
          true,
        );
        expect(assign(membersOf(subscriptions, result), topics).map(names)).toEqual(result.map(names));
      }),
    );
  });

  it('moves partitions only to a joining member', async () => {
    await fc.assert(
      fc.property(anyTopics, fc.array(fc.constant(ALL), { minLength: 1, maxLength: 8 }), (topics, subscriptions) => {
        const before = assign(membersOf(subscriptions), topics);
        const after = assign(membersOf([...subscriptions, ALL], before), topics).map(names);
        before.forEach((own, index) => expect(names(own)).toEqual(expect.arrayContaining(after[index]!)));
        const sizes = after.map(({ length }) => length);
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(
          assign === uniformAssignor ? 1 : topics.length,
        );
      }),
    );
  });
});

it('M7: the uniform assignor balances different subscriptions', () => {
  expect(uniformAssignor(membersOf([['a', 'b'], ['a']]), topicsOf([2, 2])).map(names)).toEqual([
    ['b0', 'b1'],
    ['a0', 'a1'],
  ]);
});

it('M7: the range assignor co-partitions a new topic with an assigned one', () => {
  const previous = [new Map([['b', [1]]]), new Map([['b', [0, 2]]])];
  expect(rangeAssignor(membersOf([ALL, ALL], previous), topicsOf([3, 3])).map(names)).toEqual([
    ['a1', 'b1'],
    ['a0', 'a2', 'b0', 'b2'],
  ]);
});
