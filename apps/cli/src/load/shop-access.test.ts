import { expect, it } from 'vitest';
import { accessTo } from './shop-access.ts';

it.each([
  ['http://booking-api:8080', { STAGE_FOLDER: '/stage' }, true],
  ['https://shop.example.com', { STAGE_FOLDER: '/stage' }, false],
  ['http://booking-api:8080', {}, false],
])('L8 the shop at %s with %j shares the cores of the load test: %s', (target, env, expected) => {
  expect(accessTo(target, 'outside', env).sharesMachine).toBe(expected);
});
