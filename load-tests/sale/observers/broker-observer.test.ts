import { expect, it } from 'vitest';
import { compareBrokers, type Probe } from './broker-observer.ts';

/** `change` says how the response of a broker differs from an immediate one with the complete log. */
function compare(change: (broker: number, round: number) => { ms?: number; missing?: number }) {
  const rounds = Array.from({ length: 20 }, (_, round) => {
    const at = 100 * round;
    const probes = [1, 2, 3].map((id): [number, Probe] => {
      const { ms = 1, missing = 0 } = change(id, round);
      return [id, { sentAt: at, endedAt: at + ms, sizes: new Map([[0, 1000 + at - missing]]) }];
    });
    return { at, probes: new Map(probes) };
  });
  const brokers = compareBrokers(rounds, 2000);
  return [brokers.map(({ response }) => response?.slowMs), brokers.map(({ behindShare }) => behindShare)];
}

it('tells a broker that pauses or lags from followers that lag together', () => {
  expect(compare((id, round) => ({ ms: id === 2 && round < 4 ? 600 : 1 }))).toEqual([
    [1, 600, 1],
    [0, 0, 0],
  ]);
  expect(compare((id, round) => ({ missing: id === 3 ? round % 2 : 0 }))).toEqual([
    [1, 1, 1],
    [0, 0, 0.5],
  ]);
  expect(compare((id, round) => ({ missing: id > 1 ? round % 2 : 0 }))).toEqual([
    [1, 1, 1],
    [0, 0, 0],
  ]);
  // Its retention has deleted a segment that the others still have.
  expect(compare((id) => ({ missing: id === 3 ? 500 : 0 }))).toEqual([
    [1, 1, 1],
    [0, 0, 0],
  ]);
});
