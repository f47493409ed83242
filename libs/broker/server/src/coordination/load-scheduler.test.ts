import { ManualTurns } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { LoadScheduler } from './load-scheduler.ts';

describe('LoadingTurns', () => {
  it('F28: runs one action per turn, round-robin over the partitions', () => {
    const turns = new ManualTurns();
    const loading = new LoadScheduler(turns);
    const done: string[] = [];
    const read = (partition: string, slices: number): void => {
      done.push(partition);
      if (slices > 1) loading.defer(() => read(partition, slices - 1));
    };
    loading.defer(() => read('a', 3));
    loading.defer(() => read('b', 2));
    const seen: string[] = [];
    while (turns.pending > 0) {
      turns.end();
      seen.push(done.join(''));
    }
    expect(seen).toEqual(['a', 'ab', 'aba', 'abab', 'ababa']);
  });

  it('continues after an action that throws', () => {
    const turns = new ManualTurns();
    const loading = new LoadScheduler(turns);
    let isDone = false;
    loading.defer(() => {
      throw new Error('broken');
    });
    loading.defer(() => {
      isDone = true;
    });
    expect(() => turns.end()).toThrow('broken');
    turns.end();
    expect(isDone).toBe(true);
  });
});
