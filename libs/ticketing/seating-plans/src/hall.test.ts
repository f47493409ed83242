import { expect, it } from 'vitest';
import { describeTicketPlace, plainSeat } from './hall.ts';

it('E7: the tickets of standing places can be told apart', () => {
  const seat = (row: string, number: number) => plainSeat('summer-gala', { section: 'Floor', row, number, price: 1 });
  const places = [seat('1', 1), seat('1', 17), seat('2', 17)].map((each) => ({ ...each, standing: true }));
  expect([...places, seat('1', 17)].map(describeTicketPlace)).toEqual([
    'Floor, standing place 1',
    'Floor, standing place 17',
    'Floor, standing place 2-17',
    'Floor, row 1, seat 17',
  ]);
});
