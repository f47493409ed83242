// @module-tag long
import * as fc from 'fast-check';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { BasketModel, type BasketStep } from './testing/basket-model.ts';
import { seatLockFixture, topologies } from './testing/seat-lock-fixture.ts';

const steps: fc.Arbitrary<BasketStep> = fc.record({
  type: fc.constantFrom(
    'put',
    'put',
    'put',
    'extend',
    'expire',
    'pay',
    'pay',
    'pay-without-basket',
    'sell',
    'decline',
    'cancel',
  ),
  buyer: fc.nat(2),
  seats: fc.array(fc.nat(3), { minLength: 1, maxLength: 3 }),
});
const sales = fc.array(steps, { minLength: 10, maxLength: 40, size: 'max' });

describe.each(topologies)(
  'any order of baskets, payments, extensions and expiries of several buyers (%s)',
  (topology) => {
    const fixture = fixtureOfSuite(() => seatLockFixture(topology));
    afterEach(() => vi.restoreAllMocks());

    const sale = fc.property(sales, async (taken) => {
      await fixture.reset();
      const model = new BasketModel(fixture.lock, fixture.redis);
      for (const step of taken) expect(await model.take(step)).toEqual([]);
    });

    it('T8: every seat belongs to the buyer who held it first, until it is released, expired or cancelled', async () => {
      await fc.assert(sale, { numRuns: 100 });
    });

    const ownerChecks = ['and seat.basket == basket_token and seat.session == session', 'and not owned[label]'];
    it.each(topology === 'cluster' ? [] : ownerChecks)(
      'negative control: fails without the owner check "%s"',
      async (ownerCheck) => {
        const execute = Redis.prototype.eval as (this: Redis, script: string, ...rest: unknown[]) => Promise<unknown>;
        let wasRemoved = false;
        vi.spyOn(Redis.prototype, 'evalsha').mockRejectedValue(new Error('NOSCRIPT'));
        vi.spyOn(Redis.prototype, 'eval').mockImplementation(function withoutCheck(this: Redis, script, ...rest) {
          const [before = '', after] = String(script).split(ownerCheck);
          wasRemoved ||= after !== undefined;
          return execute.call(this, before + (after ?? ''), ...rest);
        });
        await expect(fc.assert(sale, { numRuns: 1000, endOnFailure: true })).rejects.toThrow('Property failed');
        expect(wasRemoved).toBe(true);
      },
    );
  },
);
