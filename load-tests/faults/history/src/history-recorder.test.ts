import { describe, expect, it } from 'vitest';
import { HistoryRecorder } from './history-recorder.ts';

const sending = (value: number) => [{ type: 'send', partition: 'seats-0', value, offset: null }] as const;

describe('HistoryRecorder', () => {
  it('orders starts and ends', () => {
    const recorder = new HistoryRecorder();
    const first = recorder.begin('one', sending(1));
    const second = recorder.begin('two', sending(2));
    second.succeeded([0]);
    first.succeeded([1]);
    expect(recorder.history).toMatchObject([
      { process: 'one', began: 1, ended: 4, outcome: 'ok', actions: [{ value: 1, offset: 1 }] },
      { process: 'two', began: 2, ended: 3, outcome: 'ok', actions: [{ value: 2, offset: 0 }] },
    ]);
  });

  it('keeps the first reported outcome, and leaves unfinished operations open', () => {
    const recorder = new HistoryRecorder();
    const one = recorder.begin('one', sending(1));
    one.failed();
    one.succeeded([7]);
    recorder.begin('two', sending(2));
    expect(recorder.history).toMatchObject([
      { outcome: 'failed', actions: [{ offset: null }] },
      { outcome: 'unknown', ended: Number.POSITIVE_INFINITY },
    ]);
  });
});
