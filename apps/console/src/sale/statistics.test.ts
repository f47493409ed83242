import { plainSeat } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { statisticsOf } from './sale.service.ts';

it('E21: counts the issued blocked seats apart from those on sale, and not the cancelled ones', () => {
  const onSale = [1, 2].map((number) => plainSeat('gala', { section: 'A', row: '1', number, price: 100 }));
  const seats = [1, 3, 4].map((number) => ({ seatId: `gala:A-1-${number}`, isSold: number < 4, paid: 0, ageMs: 0 }));
  const statistics = statisticsOf({ seats, orders: new Map(), pendingOrders: [], minutes: [] }, onSale);
  expect(statistics).toMatchObject({ issuedBlocked: 1, sections: [{ sold: 1, seats: 2 }] });
});
