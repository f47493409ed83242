import { expect, it } from 'vitest';
import { canContinue, correctedPositions, gapsBetween, hasLostRecords } from './gaps.ts';

const logOf = (start: number, committed: number | null, end: number) => ({
  topicId: 'id',
  lostRecordIds: ['lost'],
  partitions: [{ partition: 0, start, committed, end }],
});
const at = (offset: number, topicId: string | null = 'id', partition = 0) => [{ partition, topicId, offset }];
const named = (offset: number, recordId: string) => [{ partition: 0, topicId: 'id', offset, recordId }];

it.each([
  ['is at the committed offset', at(5), logOf(0, 5, 9), 5, null],
  ['has stored more than is committed', at(7), logOf(0, 5, 9), 7, null],
  ['was restored', at(2), logOf(0, 5, 9), 2, [2, 5, 0]],
  ['was restored, and the log does not reach back', at(2), logOf(4, 5, 9), 2, [2, 5, 2]],
  ['was restored after the offsets and the records expired', at(2), logOf(4, null, 9), 2, [2, 4, 2]],
  ['never had the records that retention has deleted', at(2), logOf(4, 2, 9), 4, null],
  ['is new, as is the group', [], logOf(4, null, 9), 4, null],
  ['is new, but the group is not', [], logOf(4, 5, 9), 0, [0, 5, 4]],
  ['was backed up before the partition was added', at(3, 'id', 1), logOf(0, 5, 9), 0, [0, 5, 0]],
  ['is of an earlier release', at(5, null), logOf(0, 5, 9), 5, null],
  ['is a backup of an earlier release', at(2, null), logOf(0, 5, 9), 2, [2, 5, 0]],
  ['is of an earlier release, whose last order has left the log', at(2, null), logOf(5, 5, 9), 5, null],
  ['is of an earlier release, and had no order in the partition', at(2, null, 1), logOf(5, 5, 9), 5, null],
  ['has outlived the topic', at(70, 'former'), logOf(0, null, 9), 0, null],
  ['has outlived the topic, whose successor the group has read', at(70, 'former'), logOf(0, 5, 9), 0, [0, 5, 0]],
  ['is at the end of a log that is shorter than the committed offset', at(9), logOf(0, 12, 9), 9, null],
  ['names a record of the log', named(5, 'kept'), logOf(0, 5, 9), 5, null],
  ['names a record whose offset was used again', named(5, 'lost'), logOf(1, 5, 9), 1, [1, 5, 0]],
  ['names a record beyond the end of the log', named(12, 'lost'), logOf(0, 7, 9), 0, [0, 7, 0]],
])('T15: finds the position and the gap of a database that %s', (_, positions, log, offset, gap) => {
  const expected = gap === null ? [] : [{ partition: 0, from: gap[0], until: gap[1], deleted: gap[2] }];
  expect(gapsBetween(positions, log)).toEqual(expected);
  const [corrected = positions[0]] = correctedPositions(positions, log);
  expect(corrected).toMatchObject({ partition: 0, topicId: 'id', offset });
  expect(gapsBetween([corrected!], log)).toEqual(expected);
});

it.each([
  ['a new topic, however long it is', at(5, 'former'), true],
  ['an older copy of the topic', at(10), true],
  ['a log that is shorter than an earlier release has read', at(10, null), true],
  ['an older copy that has grown again', named(5, 'lost'), true],
  ['a record that is still there', named(5, 'kept'), false],
  ['the end of the log', at(9), false],
  ['a new database', [], false],
])('T17: knows whether the log has lost records: %s', (_, positions, isLost) => {
  expect(hasLostRecords(positions, logOf(4, 5, 9))).toBe(isLost);
});

it.each([
  ['is beyond its end', at(12)],
  ['is at its start, and names a lost record', named(2, 'lost')],
])('T17: reads the whole log again, and forgets the record, if a position %s', (_, positions) => {
  expect(correctedPositions(positions, logOf(2, 7, 9))).toEqual([{ partition: 0, topicId: 'id', offset: 2 }]);
});

it.each([
  ['follows a record that it has seen', named(5, 'seen'), 5, 5, true],
  ['repeats records', named(5, 'seen'), 3, 3, true],
  ['follows a position of release 0.4.0', at(5), 5, 5, true],
  ['follows a record that it has not seen', named(5, 'other'), 5, 5, false],
  ['follows a record that the log has lost', named(5, 'lost'), 0, 0, false],
  ['would skip a record', named(5, 'seen'), 6, 5, false],
  ['is of another topic', at(5, 'former'), 0, 0, false],
  ['has no position', [], 0, 0, false],
  ['is before the committed offset of a restored database', named(5, 'seen'), 5, 6, false],
])('T15: decides whether a consumer can apply a batch that %s', (_, positions, first, committed, expected) => {
  const known = [{ recordId: 'seen' }, { recordId: 'lost' }];
  expect(canContinue(positions, logOf(0, committed, 9), new Map([[0, first]]), known)).toBe(expected);
});

it('T15, T17: judges each partition by its own position', () => {
  const log = logOf(0, 5, 9);
  log.partitions.push({ partition: 1, start: 0, committed: 2, end: 3 });
  const both = (offset: number, topicId = 'id') => [...at(5), ...at(offset, topicId, 1)];
  expect([both(3), both(4), both(3, 'former'), at(99, 'id', 2)].map((each) => hasLostRecords(each, log))).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect([2, 3].map((first) => canContinue(both(2), log, new Map([5, first].entries()), []))).toEqual([true, false]);
  expect(correctedPositions(both(3), log)).toEqual([]);
  expect(gapsBetween([...at(2, null, 1), ...at(2, 'id', 2)], logOf(5, 5, 9))).toEqual([]);
});
