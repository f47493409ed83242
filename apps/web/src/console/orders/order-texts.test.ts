import type { OperatorOrder } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { countSeats, totalOf } from './order-texts.ts';

it('P14: an order has the seats and the total that remain after a return', () => {
  const describe = (status: string, ...states: string[]) => {
    const tickets = states.map((state) => ({ state, amount: 8000 }));
    const order = { status, currency: 'EUR', tickets } as unknown as OperatorOrder;
    return [countSeats(order), totalOf(order)];
  };
  expect(describe('CONFIRMED', 'valid', 'admitted', 'cancelled')).toEqual(['2 (1 returned)', '€160']);
  expect(describe('CANCELLED', 'cancelled', 'cancelled')).toEqual(['2', '€160']);
});
