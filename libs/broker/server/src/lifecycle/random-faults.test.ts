import { expect, it } from 'vitest';
import { simulate } from './testing/simulation.ts';

it('F2, F20, F21, F22, F26: whole nodes keep all invariants under random faults', async () => {
  const { failure, acknowledged, elections } = await simulate({ seed: 1 });
  expect(failure).toBeNull();
  expect(acknowledged).toBeGreaterThan(20);
  expect(elections).toBeGreaterThan(0);
});

it('a seed repeats its run', { tags: 'long' }, async () => {
  expect(await simulate({ seed: 2 })).toEqual(await simulate({ seed: 2 }));
});
