import { expect, it } from 'vitest';
import type { Action, AnomalyType, PolledRecord } from './history.ts';
import { checkHistory } from './check-history.ts';
import { HistoryRecorder } from './history-recorder.ts';

type Step = (recorder: HistoryRecorder) => void;

const send = (partition: string, value: number, offset: number | null): Action => ({
  type: 'send',
  partition,
  value,
  offset,
});
/** A record is its offset and its value. */
const poll = (partition: string, ...records: PolledRecord[]): Action => ({ type: 'poll', partition, records });

function committed(process: string, ...actions: Action[]): Step {
  const offsets = actions.flatMap((action) => (action.type === 'send' ? [action.offset] : []));
  return (recorder) => recorder.begin(process, actions).succeeded(offsets);
}

function ended(outcome: 'failed' | 'unknown', ...actions: Action[]): Step {
  return (recorder) => recorder.begin('producer', actions)[outcome]();
}

function moved(process: string, partitions: string[] | null = null): Step {
  return (recorder) => recorder.repositioned(process, partitions);
}

const sent = (value: number, offset: number, process = 'producer') => committed(process, send('a', value, offset));
const failed = (value: number) => ended('failed', send('a', value, null));
const unknown = (value: number) => ended('unknown', send('a', value, null));
const read = (...records: PolledRecord[]) => committed('reader', poll('a', ...records));
const readByOther = (...records: PolledRecord[]) => committed('other', poll('a', ...records));
const readFromB = (...records: PolledRecord[]) => committed('reader', poll('b', ...records));

function check(steps: readonly Step[], committedOffsets?: Map<string, number>) {
  const recorder = new HistoryRecorder();
  for (const step of steps) step(recorder);
  return checkHistory(recorder.history, committedOffsets);
}

const typesOf = (...parameters: Parameters<typeof check>) => check(...parameters).map(({ type }) => type);

const three = [sent(1, 0), sent(2, 1), sent(3, 2)];
const sound = [...three, read([0, 1], [1, 2]), read([2, 3])];
const first = committed('one', send('a', 1, 0), send('b', 2, 1));

it.each<[string, Step[]]>([
  ['records that are all acknowledged and read', sound],
  ['failed sends, and unknown ones', [...sound, failed(4), unknown(5), unknown(6), sent(7, 4), read([3, 5], [4, 7])]],
  ['gaps at offsets that were never reported', [sent(1, 0), sent(2, 5), read([0, 1], [5, 2])]],
  ['sends of two processes in any order', [sent(1, 1), sent(2, 0, 'other'), read([0, 2], [1, 1])]],
  ['a poll at any offset after a rebalance', [...sound, moved('reader'), read([0, 1], [1, 2])]],
  ['a poll at any offset after a seek', [...sound, moved('reader', ['a']), read([1, 2])]],
  [
    'transactions that depend on each other without a cycle',
    [
      committed('one', send('a', 1, 0), send('b', 2, 0)),
      committed('two', poll('a', [0, 1]), send('a', 3, 1), send('b', 4, 1)),
      committed('three', poll('a', [1, 3]), poll('b', [0, 2], [1, 4])),
    ],
  ],
])('a valid history may have %s', (_, steps) => {
  expect(check(steps)).toEqual([]);
});

it.each<[AnomalyType, string, Step[]]>([
  ['lost-write', 'acknowledged, but skipped by all readers', [...three, read([2, 3]), readByOther([0, 1])]],
  ['unseen', 'acknowledged, but no reader got that far', [...sound, sent(4, 3)]],
  ['duplicate', 'one value at two offsets', [...sound, read([3, 2])]],
  ['duplicate', 'one value in two partitions', [...sound, readFromB([0, 2])]],
  ['inconsistent-offsets', 'two readers disagree', [sent(1, 0), unknown(2), read([0, 1]), readByOther([0, 2])]],
  ['nonmonotonic-send', 'a later send gets a lower offset', [sent(1, 1), sent(2, 0), read([0, 2], [1, 1])]],
  ['aborted-read', 'a record whose send failed', [...sound, failed(4), read([3, 4])]],
  ['unsent-read', 'a record that was never sent', [...sound, read([3, 4])]],
  ['nonmonotonic-poll', 'backwards across polls', [...sound, read([2, 3])]],
  ['nonmonotonic-poll', 'backwards within a poll', [sent(1, 0), sent(2, 1), read([1, 2], [0, 1])]],
  ['nonmonotonic-poll', 'after a seek in another partition', [...sound, moved('reader', ['b']), read([1, 2])]],
  ['nonmonotonic-poll', 'after a seek of another reader', [...sound, moved('other'), read([1, 2])]],
  ['poll-skip', 'past an acknowledged record', [...three, read([0, 1]), read([2, 3]), readByOther([1, 2])]],
  [
    'poll-skip',
    'past a record that only another reader has seen',
    [sent(1, 0), unknown(2), sent(3, 2), read([0, 1]), read([2, 3]), readByOther([1, 2])],
  ],
  [
    'G0',
    'transactions overwrite each other in a cycle',
    [first, committed('two', send('a', 3, 1), send('b', 4, 0)), read([0, 1], [1, 3]), readFromB([0, 4], [1, 2])],
  ],
  [
    'G1c',
    'transactions read each other’s writes',
    [committed('one', send('a', 1, 0), poll('b', [0, 2])), committed('two', send('b', 2, 0), poll('a', [0, 1]))],
  ],
  [
    'G1c',
    'a plain send closes the cycle',
    [first, sent(3, 1), committed('two', poll('a', [0, 1], [1, 3]), send('b', 4, 0)), readFromB([0, 4], [1, 2])],
  ],
])('%s: %s', (type, _, steps) => {
  expect(typesOf(steps)).toEqual([type]);
});

it('inconsistent-offsets: two producers get the same offset', () => {
  expect(typesOf([sent(1, 0), sent(2, 0, 'other'), read([0, 2])])).toContain('inconsistent-offsets');
});

it('reports process, value and offset', () => {
  expect(check([...sound, sent(4, 3)])[0]?.message).toBe(
    'producer got an acknowledgement for 4 at offset 3, but it was never read; a was read up to 2',
  );
});

it('F30: a transaction is torn if only a part is read, even if its outcome is unknown', () => {
  const steps = [ended('unknown', send('a', 1, 0), send('b', 2, 0)), read([0, 1]), readFromB([0, 2])];
  expect([1, 2, 3].map((count) => typesOf(steps.slice(0, count)))).toEqual([[], ['torn-transaction'], []]);
});

it.each([
  [0, 0, []],
  [1, 1, []],
  [0, 1, ['offsets-apart']],
  [1, 0, ['offsets-apart']],
  [2, 1, ['offsets-apart']],
])('F30: %i outputs of an input with the committed offset %i have the anomalies %j', (count, offset, expected) => {
  const outputs = Array.from({ length: count }).flatMap((_, index) => [
    committed(`worker-${index}`, poll('a', [0, 1]), send('b', 2 + index, index)),
    readFromB([index, 2 + index]),
  ]);
  expect(typesOf([sent(1, 0), read([0, 1]), ...outputs], new Map([['a', offset]]))).toEqual(expected);
});
