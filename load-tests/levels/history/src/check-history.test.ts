import { describe, expect, it } from 'vitest';
import { checkHistory } from './check-history.ts';
import { poll, send, HistoryBuilder } from './testing/history-builder.ts';

/** Three records, all acknowledged and read. */
const sound = (): HistoryBuilder =>
  new HistoryBuilder()
    .sent(1, 0)
    .sent(2, 1)
    .sent(3, 2)
    .polled([
      [0, 1],
      [1, 2],
    ])
    .polled([[2, 3]]);

describe('a valid history', () => {
  it('has no anomalies', () => {
    expect(sound().anomalies()).toEqual([]);
  });

  it('may contain failed sends, and sends of unknown outcome whether they were written or not', () => {
    const scenario = sound().failed(4).unacknowledged(5).unacknowledged(6).sent(7, 4);
    expect(
      scenario
        .polled([
          [3, 5],
          [4, 7],
        ])
        .anomalies(),
    ).toEqual([]);
  });

  it('may have gaps at offsets that were never reported', () => {
    expect(
      new HistoryBuilder()
        .sent(1, 0)
        .sent(2, 5)
        .polled([
          [0, 1],
          [5, 2],
        ])
        .anomalies(),
    ).toEqual([]);
  });
});

describe('writes', () => {
  it('lost: acknowledged, but skipped by all readers', () => {
    const scenario = new HistoryBuilder()
      .sent(1, 0)
      .sent(2, 1)
      .sent(3, 2)
      .polled([[2, 3]])
      .polled([[0, 1]], 'other');
    expect(scenario.anomalies()).toEqual(['lost-write']);
  });

  it('unseen: acknowledged, but no reader got that far', () => {
    expect(sound().sent(4, 3).anomalies()).toEqual(['unseen']);
  });

  it('duplicate: one value at two offsets, or in two partitions', () => {
    expect(
      sound()
        .polled([[3, 2]])
        .anomalies(),
    ).toEqual(['duplicate']);
    expect(
      sound()
        .polled([[0, 2]], 'reader', 'seats-1')
        .anomalies(),
    ).toEqual(['duplicate']);
  });

  it('inconsistent offsets: two readers get different values at one offset', () => {
    const scenario = new HistoryBuilder()
      .sent(1, 0)
      .unacknowledged(2)
      .polled([[0, 1]])
      .polled([[0, 2]], 'other');
    expect(scenario.anomalies()).toEqual(['inconsistent-offsets']);
  });

  it('inconsistent offsets: two producers get the same offset', () => {
    const types = new HistoryBuilder()
      .sent(1, 0)
      .sent(2, 0, 'other')
      .polled([[0, 2]])
      .anomalies();
    expect(types).toContain('inconsistent-offsets');
  });

  it('nonmonotonic send: a later send of the process gets a lower offset', () => {
    const scenario = new HistoryBuilder().sent(1, 1).sent(2, 0);
    scenario.polled([
      [0, 2],
      [1, 1],
    ]);
    expect(scenario.anomalies()).toEqual(['nonmonotonic-send']);
    expect(
      new HistoryBuilder()
        .sent(1, 1)
        .sent(2, 0, 'other')
        .polled([
          [0, 2],
          [1, 1],
        ])
        .anomalies(),
    ).toEqual([]);
  });
});

describe('reads', () => {
  it('aborted: a record whose send failed', () => {
    expect(
      sound()
        .failed(4)
        .polled([[3, 4]])
        .anomalies(),
    ).toEqual(['aborted-read']);
  });

  it('unsent: a record that was never sent', () => {
    expect(
      sound()
        .polled([[3, 4]])
        .anomalies(),
    ).toEqual(['unsent-read']);
  });

  it('nonmonotonic poll: backwards without a seek or a rebalance, across polls and within one', () => {
    expect(
      sound()
        .polled([[2, 3]])
        .anomalies(),
    ).toEqual(['nonmonotonic-poll']);
    const within = new HistoryBuilder()
      .sent(1, 0)
      .sent(2, 1)
      .polled([
        [1, 2],
        [0, 1],
      ]);
    expect(within.anomalies()).toEqual(['nonmonotonic-poll']);
  });

  it('poll skip: past an existing record', () => {
    const scenario = new HistoryBuilder()
      .sent(1, 0)
      .sent(2, 1)
      .sent(3, 2)
      .polled([[0, 1]])
      .polled([[2, 3]]);
    expect(scenario.polled([[1, 2]], 'other').anomalies()).toEqual(['poll-skip']);
  });

  it('poll skip: past a record that only another reader has seen', () => {
    const scenario = new HistoryBuilder()
      .sent(1, 0)
      .unacknowledged(2)
      .sent(3, 2)
      .polled([[0, 1]])
      .polled([[2, 3]]);
    expect(scenario.polled([[1, 2]], 'other').anomalies()).toEqual(['poll-skip']);
  });

  it('may continue at any offset after a seek or a rebalance, but only in the affected partitions', () => {
    expect(
      sound()
        .moved()
        .polled([
          [0, 1],
          [1, 2],
        ])
        .anomalies(),
    ).toEqual([]);
    expect(
      sound()
        .moved('reader', ['seats-0'])
        .polled([[1, 2]])
        .anomalies(),
    ).toEqual([]);
    expect(
      sound()
        .moved('reader', ['seats-1'])
        .polled([[1, 2]])
        .anomalies(),
    ).toEqual(['nonmonotonic-poll']);
    expect(
      sound()
        .moved('other')
        .polled([[1, 2]])
        .anomalies(),
    ).toEqual(['nonmonotonic-poll']);
  });
});

describe('transactions', () => {
  it('G0: overwrite each other in a cycle', () => {
    const scenario = new HistoryBuilder()
      .committed('one', [send('a', 1, 0), send('b', 2, 1)])
      .committed('two', [send('a', 3, 1), send('b', 4, 0)])
      .polled(
        [
          [0, 1],
          [1, 3],
        ],
        'reader',
        'a',
      )
      .polled(
        [
          [0, 4],
          [1, 2],
        ],
        'reader',
        'b',
      );
    expect(scenario.anomalies()).toEqual(['G0']);
  });

  it('G1c: read each other’s writes', () => {
    const scenario = new HistoryBuilder()
      .committed('one', [send('a', 1, 0), poll('b', [0, 2])])
      .committed('two', [send('b', 2, 0), poll('a', [0, 1])]);
    expect(scenario.anomalies()).toEqual(['G1c']);
  });

  it('G1c: a plain send closes the cycle', () => {
    const scenario = new HistoryBuilder()
      .committed('one', [send('a', 1, 0), send('b', 2, 1)])
      .sent(3, 1, 'plain', 'a')
      .committed('two', [poll('a', [0, 1], [1, 3]), send('b', 4, 0)])
      .polled(
        [
          [0, 4],
          [1, 2],
        ],
        'reader',
        'b',
      );
    expect(scenario.anomalies()).toEqual(['G1c']);
  });

  it('may depend on each other without a cycle', () => {
    const scenario = new HistoryBuilder()
      .committed('one', [send('a', 1, 0), send('b', 2, 0)])
      .committed('two', [poll('a', [0, 1]), send('a', 3, 1), send('b', 4, 1)])
      .committed('three', [poll('a', [1, 3]), poll('b', [0, 2], [1, 4])]);
    expect(scenario.anomalies()).toEqual([]);
  });
});

it('reports process, value and offset', () => {
  const [anomaly] = checkHistory(sound().sent(4, 3).recorder.history);
  expect(anomaly?.message).toBe(
    'producer got an acknowledgement for 4 at offset 3, but it was never read; seats-0 was read up to 2',
  );
});

describe('the atomicity of transactions', () => {
  it('F30: is violated if only a part is read, even if the outcome is unknown', () => {
    const history = new HistoryBuilder();
    history.recorder.begin('worker', [send('a-0', 1, 0), send('b-0', 2, 0)]).unknown();
    expect(history.anomalies()).toEqual([]);
    expect(history.polled([[0, 1]], 'reader', 'a-0').anomalies()).toEqual(['torn-transaction']);
    expect(history.polled([[0, 2]], 'reader', 'b-0').anomalies()).toEqual([]);
  });

  it.each([
    [0, 0, []],
    [1, 1, []],
    [0, 1, ['offsets-apart']],
    [1, 0, ['offsets-apart']],
    [2, 1, ['offsets-apart']],
  ])(
    'F30: with %i outputs of an input and the committed offset %i has the anomalies %j',
    (outputs, committed, expected) => {
      const history = new HistoryBuilder().sent(1, 0).polled([[0, 1]]);
      for (let offset = 0; offset < outputs; offset += 1) {
        history.committed(`worker-${offset}`, [poll('seats-0', [0, 1]), send('out-0', 2 + offset, offset)]);
        history.polled([[offset, 2 + offset]], 'reader', 'out-0');
      }
      const anomalies = checkHistory(history.recorder.history, new Map([['seats-0', committed]]));
      expect(anomalies.map(({ type }) => type)).toEqual(expected);
    },
  );
});
