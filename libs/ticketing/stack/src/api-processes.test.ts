import { expect, it } from 'vitest';
import { checkApiCount } from './api-processes.ts';

it('refuses too many APIs, and names Compose where processes cannot share a port', () => {
  expect(() => checkApiCount(8, 'linux')).not.toThrow();
  expect(() => checkApiCount(9, 'linux')).toThrow('at most 8');
  expect(() => checkApiCount(1, 'darwin')).not.toThrow();
  expect(() => checkApiCount(3, 'darwin')).toThrow('--scale booking-api=3');
});
