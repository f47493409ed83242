import { expect, it } from 'vitest';
import { startSimulator } from './start-simulator.ts';
import { warmUpSimulator } from './warm-up.ts';

it('F73: the warm-up of the simulated provider leaves no payment or count in the one that serves the shop', async () => {
  await using serving = await startSimulator();
  const before = structuredClone(serving.state());
  expect(await warmUpSimulator(30)).toBe(30);
  expect(serving.state()).toEqual(before);
});
