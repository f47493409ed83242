import type { OperatorOrder } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { buyerOf, countSeats, totalOf } from './order-texts.ts';

it('P14: an order has the seats and the total that remain after a return', () => {
  const describe = (status: string, ...states: string[]) => {
    const tickets = states.map((state) => ({ state, amount: 8000 }));
    const order = { status, currency: 'EUR', tickets } as unknown as OperatorOrder;
    return [countSeats(order), totalOf(order)];
  };
  expect(describe('CONFIRMED', 'valid', 'admitted', 'cancelled')).toEqual(['2 (1 returned)', '€160']);
  expect(describe('CANCELLED', 'cancelled', 'cancelled')).toEqual(['2', '€160']);
});

it('calls an issued order without a name by its kind, and not by its user id', () => {
  const order = { name: null, userId: 'box-office', issuedAs: 'box-office' } as OperatorOrder;
  expect([buyerOf(order), buyerOf({ ...order, name: 'Ann' })]).toEqual(['A buyer at the box office', 'Ann']);
});
