import { expect, it } from 'vitest';
import { findPeak } from './find-peak.ts';

it('finds the most orders that a shop accepts', async () => {
  expect(await findPeak(100, async (rate) => Math.min(rate, 300))).toBe(300);
});

it('ends if the warm-up has accepted no order', async () => {
  const offered: number[] = [];
  const offer = async (rate: number) => {
    if (offered.push(rate) > 10) throw new Error('The search does not end');
    return 0;
  };
  expect(await findPeak(0, offer)).toBe(0);
});
