import { expect, it } from 'vitest';
import { defaultSettings } from '../../../engine/plan/settings.ts';
import { yieldsToGenerator } from './sale-stack.ts';

it.each([
  [{ crowd: 'on', rate: 3000 }, true],
  [{ crowd: 'on', rate: 300 }, false],
  [{ crowd: 'on', rate: 'auto' }, false],
  [{ crowd: 'on', rate: 3000, profile: 'fans' }, false],
  [{ crowd: 'off', rate: 3000 }, false],
] as const)('lowers the priority of the shop only for a large spike: %o', (settings, isLowered) => {
  expect(yieldsToGenerator({ ...defaultSettings, ...settings })).toBe(isLowered);
});
