import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { ProgressMonitor } from './progress-monitor.ts';

const TIMEOUT_MS = 1000;

function setUp() {
  const clock = new ManualClock();
  return { clock, monitor: new ProgressMonitor(clock, TIMEOUT_MS) };
}

describe('the progress monitor', () => {
  it('reports a batch that takes the whole timeout, but no consumer without work', () => {
    const { clock, monitor } = setUp();
    clock.advance(5000);
    expect(monitor.isStalled(true, true)).toBe(false);
    monitor.onBatch('a', 0);
    clock.advance(TIMEOUT_MS - 1);
    expect(monitor.isStalled(true, true)).toBe(false);
    clock.advance(1);
    expect([monitor.isStalled(true, false), monitor.isStalled(false, true), monitor.isStalled(false, false)]).toEqual([
      true,
      true,
      false,
    ]);
    monitor.onPaused();
    expect(monitor.isStalled(true, true)).toBe(false);
  });

  it('counts from the last processed record, and waits for the next batch for any time', () => {
    const { clock, monitor } = setUp();
    monitor.onBatch('a', 0);
    clock.advance(900);
    monitor.onProcessed('a', 1);
    clock.advance(900);
    monitor.onProcessed('a', 1);
    monitor.onProcessed('unknown', 5);
    expect(monitor.isStalled(true, true)).toBe(false);
    clock.advance(100);
    expect([monitor.isStalled(true, true), monitor.isStalled(false, true)]).toEqual([true, false]);
    monitor.onBatch('a', 1);
    expect(monitor.isStalled(true, true)).toBe(false);
  });

  /** Each step is a batch from one offset, processed up to another. Steps are 400 ms apart. */
  it.each<[string, boolean, [from: number, to: number][]]>([
    [
      'new records',
      false,
      [
        [0, 2],
        [2, 4],
        [4, 6],
        [6, 8],
        [8, 10],
        [10, 12],
      ],
    ],
    [
      'a batch that is never processed',
      true,
      [
        [0, 0],
        [0, 0],
        [0, 0],
      ],
    ],
    [
      'batches that are skipped',
      false,
      [
        [0, 0],
        [2, 2],
        [4, 4],
        [6, 6],
      ],
    ],
    [
      'one seek back',
      false,
      [
        [0, 9],
        [9, 20],
        [0, 2],
        [2, 4],
        [4, 6],
        [6, 8],
      ],
    ],
    [
      'the same batch again and again',
      true,
      [
        [0, 2],
        [0, 2],
        [0, 2],
        [0, 2],
        [0, 2],
        [0, 2],
      ],
    ],
    [
      'the same two batches again and again',
      true,
      [
        [0, 2],
        [2, 4],
        [0, 2],
        [2, 4],
        [0, 2],
        [2, 4],
        [0, 2],
      ],
    ],
    [
      'repetitions that get further each time',
      false,
      [
        [0, 2],
        [0, 3],
        [0, 4],
        [0, 5],
        [0, 6],
        [0, 7],
      ],
    ],
    [
      'seeks back to different offsets',
      false,
      [
        [5, 9],
        [4, 9],
        [3, 9],
        [2, 9],
        [1, 9],
        [0, 9],
      ],
    ],
  ])('with %s reports a stall: %s', (_, isStalled, steps) => {
    const { clock, monitor } = setUp();
    for (const [from, to] of steps) {
      monitor.onBatch('a', from);
      if (to > from) monitor.onProcessed('a', to);
      clock.advance(400);
    }
    expect(monitor.isStalled(true, true)).toBe(isStalled);
  });

  it('reports a callback that takes the whole timeout, until it ends', async () => {
    const { clock, monitor } = setUp();
    const callback = Promise.withResolvers<void>();
    const watched = monitor.watch(callback.promise);
    clock.advance(TIMEOUT_MS - 1);
    expect(monitor.isStalled(false, false)).toBe(false);
    clock.advance(1);
    expect(monitor.isStalled(false, false)).toBe(true);
    callback.reject(new Error('own'));
    await expect(watched).rejects.toThrow('own');
    expect(monitor.isStalled(false, false)).toBe(false);
  });

  it('reports three losses of the partitions within the timeout, unless a record is processed', () => {
    const { clock, monitor } = setUp();
    const afterLoss = (): boolean => {
      monitor.onLost();
      return monitor.isStalled(false, false);
    };
    expect([afterLoss(), afterLoss(), afterLoss(), afterLoss()]).toEqual([false, false, true, true]);
    clock.advance(TIMEOUT_MS);
    expect([afterLoss(), afterLoss(), afterLoss()]).toEqual([false, false, true]);
    monitor.onBatch('a', 0);
    monitor.onProcessed('a', 1);
    expect(afterLoss()).toBe(false);
  });
});
