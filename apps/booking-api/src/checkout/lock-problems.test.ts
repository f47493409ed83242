import { expect, it, vi } from 'vitest';
import { CheckStep } from './1-check.ts';
import { LockStep } from './2-lock.ts';
import { holdLimitProblem, lockProblem, refusalOf } from './lock-problems.ts';
import { BuyerQueue } from './ports.ts';
import { StepTimer } from './step-timer.ts';

const [SEAT, PARKED] = ['gala:A-1-1', 'gala:A-1-2'];
const [PAST, FUTURE] = [new Date('2001'), new Date('2999')];

function check(command: object, event: object = {}) {
  const entry = {
    event: { startsAt: FUTURE, saleStartsAt: null, saleEndsAt: FUTURE, maxSeatsPerOrder: 1, ...event },
    prices: new Map([SEAT, PARKED].map((seatId) => [seatId, 0])),
    parkedSeats: new Set([PARKED]),
  };
  const step = new CheckStep({ find: () => entry } as never, new BuyerQueue());
  return step.check({ sessionId: 's', eventId: 'gala', idempotencyKey: 'k', seats: [SEAT], ...command } as never);
}

it.each([
  ['a valid order', {}, {}, true, undefined, 'BASKET_GONE'],
  ['a late order', {}, { saleEndsAt: PAST }, true, 'SALE_ENDED', 'BASKET_GONE'],
  ['a parked seat', { seats: [PARKED] }, {}, true, 'SEAT_TAKEN', 'BASKET_GONE'],
  ['too many seats', { seats: [SEAT, PARKED] }, {}, false, 'VALIDATION', 'VALIDATION'],
  ['a missing contact', { name: 'Ann' }, { requireContact: true }, false, 'VALIDATION', 'VALIDATION'],
  ['a whole contact', { name: 'Ann', email: 'a@b.test' }, { requireContact: true }, true, undefined, 'BASKET_GONE'],
  ['an order after 3-D Secure', { resumption: 'complete' }, { requireContact: true }, false, undefined, 'BASKET_GONE'],
])('T10, F68: refuses only a new attempt, and no retry: %s', (_, command, event, mayStart, refusal, withoutAttempt) => {
  const request = check(command, event);
  expect([request.mayStart, refusalOf(request, [], true)?.code]).toEqual([mayStart, refusal]);
  expect(refusalOf(request, [], false)).toBeNull();
  expect(lockProblem({ type: mayStart ? 'basket-gone' : 'not-started' }, request).code).toBe(withoutAttempt);
});

it('T10: locks nothing before the sale starts', () => {
  expect(() => check({}, { saleStartsAt: FUTURE })).toThrow(expect.objectContaining({ code: 'SALE_NOT_STARTED' }));
});

it.each([
  ['not-loaded', 'SEAT_MAP_WARMING', 1],
  ['in-flight', 'IDEMPOTENCY_IN_FLIGHT', 0],
])('T1, F60: refreshes the catalogue only if Redis lacks the seats: %s', async (type, code, refreshes) => {
  const [refresh, none] = [vi.fn(async () => {}), {} as never];
  const step = new LockStep({ acquire: async () => ({ type }) } as never, none, { refresh } as never, none, none, none);
  await expect(step.lock(check({ timer: new StepTimer() }))).rejects.toMatchObject({ code });
  expect(refresh).toHaveBeenCalledTimes(refreshes);
});

it('P9: refuses the expected amount in another currency', () => {
  const request = check({ expectedTotal: { amount: 0, currency: 'USD' } }, { currency: 'EUR' });
  expect(refusalOf(request, [], false)?.code).toBe('TOTAL_CHANGED');
});

it("asks for a place if it is not the buyer's turn", () => {
  expect(lockProblem({ type: 'not-started' }, { ...check({}), mayStart: false }).code).toBe('PLACE_REQUIRED');
});

it('names the field or the seat that is refused', () => {
  const membersOf = (command: object, amount = 0) =>
    refusalOf(check(command), [{ seatId: SEAT, amount }], true)?.members;
  expect(membersOf({ seats: [SEAT, PARKED] })).toMatchObject({ issues: [{ field: 'seats' }] });
  expect(membersOf({}, 1)).toMatchObject({ issues: [{ field: 'payment' }] });
  expect(membersOf({ seats: [PARKED], isSessionDerived: true })).toEqual({ seats: [PARKED] });
  expect(check({}, { requireContact: true }).refusal?.message).toBe('name, email: required for this event');
});

it.each([
  ['address', true, 'PURCHASE_LIMIT_REACHED', '3 free seats per network address'],
  ['card', true, 'PURCHASE_LIMIT_REACHED', '3 seats per card'],
  ['session', false, 'HOLD_LIMIT_REACHED', '3 unpaid seats per session'],
])('T9, T31: names the limit per %s', (type, includesBought, code, text) => {
  const problem = holdLimitProblem({ holder: { type, includesBought, maxSeats: 3 } } as never);
  expect(problem).toMatchObject({
    code,
    message: expect.stringContaining(text),
    members: { holder: type, maxSeats: 3 },
  });
});
