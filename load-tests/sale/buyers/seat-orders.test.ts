import { setImmediate as turn } from 'node:timers/promises';
import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { KnownSeats, type SeatAnswer } from './known-seats.ts';
import { type PlaceOrder, SeatOrders, type SeatOrdersOptions } from './seat-orders.ts';

function hallOf(seatIds: readonly string[], change: Partial<SeatOrdersOptions> = {}) {
  const clock = new ManualClock();
  const defaults = { patienceMs: 60_000, triesOtherSeats: true, mayRejectLater: false, isCalledOff: () => false };
  const orders = new SeatOrders({ clock, timers: clock, seats: new KnownSeats(seatIds), ...defaults, ...change });
  const asked: string[] = [];
  /** The buyer gets the answers in turn. */
  const buy = (wanted: readonly string[], ...answers: (SeatAnswer | Promise<SeatAnswer>)[]): Promise<boolean> => {
    const order: PlaceOrder = async (seats, round) => {
      asked.push(seats.join('+'));
      return answers[round - 1] ?? 'taken';
    };
    return orders.place(clock.monotonic(), wanted, order);
  };
  return { clock, orders, asked, buy };
}

it('sells the seat of a declined card to a buyer who has found it taken', async () => {
  const { clock, orders, asked, buy } = hallOf(['a']);
  const payment = Promise.withResolvers<SeatAnswer>();
  const buying = [buy(['a'], payment.promise), buy(['a'], 'taken', 'sold')];
  await turn();
  payment.resolve('free');
  await turn();
  clock.advance(250);
  expect(await Promise.all(buying)).toEqual([true, true]);
  expect([asked, orders.soldOutBuyers, orders.endSecond()]).toEqual([['a', 'a', 'a'], 0, 1]);
  expect(orders.result()).toEqual({ seats: 1, unsoldSeats: 0, buyersByRequests: { 1: 1, 2: 1 } });
});

it('counts a refusal as sold out only from the order that filled the hall', async () => {
  const { clock, orders, buy } = hallOf(['a', 'b'], { triesOtherSeats: false });
  await buy(['a'], 'sold');
  await buy(['a'], 'taken');
  clock.advance(10);
  const last = Promise.withResolvers<SeatAnswer>();
  const buying = buy(['b'], last.promise);
  await buy(['b'], 'taken');
  expect(orders.soldOutBuyers).toBe(0);
  clock.advance(10);
  last.resolve('sold');
  await buying;
  expect(orders.soldOutBuyers).toBe(1);
});

it('asks once for each seat of a seller who refuses them all, and does not call that sold out', async () => {
  const { orders, asked, buy } = hallOf(['a', 'b', 'c']);
  await buy(['a', 'b']);
  expect([asked.toSorted(), orders.soldOutBuyers]).toEqual([['a', 'a+b', 'b', 'c'], 0]);
});

it('gives up if the patience ends while seats are free', async () => {
  const { clock, buy } = hallOf(['a', 'b']);
  const slow = Promise.withResolvers<SeatAnswer>();
  const buying = buy(['a'], slow.promise);
  clock.advance(60_000);
  slow.resolve('taken');
  expect(await buying).toBe(false);
});

it('counts an order for a full hall as sold out if the service rejects it only later', async () => {
  const { orders, buy } = hallOf(['a'], { mayRejectLater: true });
  await buy(['a'], 'sold');
  await buy(['a'], 'sold');
  expect(orders.soldOutBuyers).toBe(1);
});
