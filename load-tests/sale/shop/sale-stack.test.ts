import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defaultSettings } from '../../run/plan/settings.ts';
import { ticketingLevel } from '../ticketing-level.ts';
import { brokerTimeouts, yieldsToGenerator } from './sale-stack.ts';

it.each([
  [{ crowd: 'on', rate: 3000 }, true],
  [{ crowd: 'on', rate: 300 }, false],
  [{ crowd: 'on', rate: 3000, profile: 'fans' }, false],
  [{ crowd: 'off', rate: 3000 }, false],
] as const)('lowers the priority of the shop only for a large spike: %o', (settings, isLowered) => {
  expect(yieldsToGenerator({ ...defaultSettings, ...settings })).toBe(isLowered);
});

it('the brokers of a temporary shop have the timeouts of Compose', () => {
  const compose = readFileSync(new URL('../../../docker-compose.yml', import.meta.url), 'utf8');
  const ofCompose = compose
    .matchAll(/KAFKA_(BROKER_\w+_MS): '(\d+)'/g)
    .map(([, name = '', ms]) => [name.toLowerCase().replaceAll('_', '.'), ms] as const);
  expect(brokerTimeouts(Number(ticketingLevel().defaults['session-timeout']))).toEqual(Object.fromEntries(ofCompose));
});
