import { describe, expect, it } from 'vitest';
import { until } from './until.ts';

describe('until', () => {
  it('polls until there is a value, even if polls fail', async () => {
    const results = [null, undefined, false, new Error('down'), 0];
    const poll = (): unknown => {
      const result = results.shift();
      if (result instanceof Error) throw result;
      return result;
    };
    expect(await until('a value', poll, { intervalMs: 1 })).toBe(0);
  });

  it('reports the last error and the state after a timeout', async () => {
    const poll = () => Promise.reject(new Error('down'));
    const waiting = until('a leader', poll, { timeoutMs: 5, intervalMs: 1, describeState: () => 'ISR: 1' });
    await expect(waiting).rejects.toThrow(
      /^Condition not met: a leader \(timed out after 5 ms: Error: down\)\nISR: 1$/,
    );
  });

  it('ends early if the condition can no longer become true, or if the signal aborts', async () => {
    const impossible = until('a leader', () => false, { abortReason: () => 'the cluster has stopped' });
    await expect(impossible).rejects.toThrow('Condition not met: a leader (the cluster has stopped)');
    const signal = AbortSignal.abort(new Error('not needed'));
    await expect(until('a leader', () => false, { signal })).rejects.toThrow('not needed');
  });
});
