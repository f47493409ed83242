import { describe, expect, it } from 'vitest';
import { RefusalCheck } from './refusal-check.ts';

const seat = (number: number) => `gala:A-1-${number}`;

interface Order {
  readonly taken?: number[];
  readonly status?: number;
  readonly basketToken?: string;
  readonly key?: string;
  readonly tookMs?: number;
}

/** Each step takes a second, unless it says otherwise. */
function sale() {
  const check = new RefusalCheck();
  let now = 0;
  const send = (
    userId: string,
    route: string,
    sent: object,
    status: number,
    body: Record<string, unknown>,
    { key, tookMs = 10 }: Order = {},
  ) => {
    const headers = key === undefined ? {} : { 'idempotency-key': key };
    const request = { method: 'POST', path: `/events/gala/${route}`, headers, body: JSON.stringify(sent) } as const;
    check.observe(userId, request, { status, body, tookMs, retryAfterMs: null }, (now += 1000));
  };
  return {
    order(
      userId: string,
      numbers: number[],
      { taken = [], status = 202, basketToken, key = userId, tookMs = 10 }: Order = {},
    ) {
      const refusal = taken.length > 0 && { code: 'SEAT_TAKEN', seats: taken.map(seat) };
      const sent = { seats: numbers.map(seat), basketToken };
      send(userId, 'reservations', sent, refusal ? 409 : status, refusal || {}, { key, tookMs });
    },
    basket: (userId: string, numbers: number[], refused: number[] = []) =>
      send(userId, 'basket', { seats: numbers.map(seat) }, 200, {
        refused: refused.map((number) => ({ seatId: seat(number) })),
      }),
    best: (userId: string, number: number) =>
      send(userId, 'basket/best', { count: 1 }, 200, { seats: [{ seatId: seat(number) }] }),
    list: (states: string) => check.listed('gala', [{ section: 'A', row: '1', from: 1, states }], (now += 1000)),
    wrong: () => check.freeSeatsRefused(),
  };
}

describe('L3 the check of refusals', () => {
  it('finds a free seat that is refused to an order, to a basket, or to the basket that holds it', () => {
    const { order, basket, list, wrong } = sale();
    order('ann', [1], { taken: [1] });
    basket('bob', [2], [2]);
    basket('cem', [3]);
    order('cem', [3], { taken: [3], basketToken: 't', key: 'cem-1' });
    list('..h');
    list('...');
    expect(wrong()).toEqual([seat(1), seat(2), seat(3)]);
  });

  it('does not excuse a refusal because a later buyer got the seat', () => {
    const { order, list, wrong } = sale();
    order('ann', [1], { taken: [1] });
    order('bob', [1]);
    list('s');
    expect(wrong()).toEqual([seat(1)]);
  });

  it.each<[string, (steps: ReturnType<typeof sale>) => void]>([
    ['an accepted order', ({ order }) => order('bob', [1])],
    ['a declined order', ({ order }) => order('bob', [1], { status: 402 })],
    ['an order with an unknown outcome', ({ order }) => order('bob', [1], { status: 503 })],
    ['a basket', ({ basket }) => basket('bob', [1])],
    ['the best seats', ({ best }) => best('bob', 1)],
    ['another order of the same buyer', ({ order }) => order('ann', [1], { key: 'other' })],
    ['an earlier try of the same order', ({ order }) => order('ann', [1], { status: 503 })],
  ])('believes the refusal of a seat that %s may have', (_, rival) => {
    const steps = sale();
    rival(steps);
    steps.order('ann', [1, 2], { taken: [1, 2] });
    steps.order('cem', [1], { taken: [1] });
    expect(steps.wrong()).toEqual([]);
  });

  it('believes a refusal that arrives before the response to the rival', () => {
    const { order, wrong } = sale();
    order('ann', [1], { taken: [1] });
    order('bob', [1], { tookMs: 5000 });
    expect(wrong()).toEqual([]);
  });

  it('believes the refusal of seats that people outside the test hold, or that are blocked', () => {
    const { order, basket, list, wrong } = sale();
    basket('bob', [2]);
    order('ann', [1], { taken: [1] });
    order('bob', [2], { taken: [2], basketToken: 't' });
    list('hh.');
    list('.h.');
    order('cem', [1]);
    expect(wrong()).toEqual([]);
    order('dan', [3], { taken: [3] });
    expect(wrong()).toEqual([seat(3)]);
  });

  it('allows for one unseen hold for each seat that others take during the test', () => {
    const { order, list, wrong } = sale();
    list('...');
    order('ann', [1], { taken: [1] });
    list('..s');
    expect(wrong()).toEqual([]);
    order('bob', [2], { taken: [2] });
    expect(wrong()).toEqual([seat(1), seat(2)]);
  });
});
