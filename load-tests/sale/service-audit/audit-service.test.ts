/** Audits a small service in memory, which is sound or has one mistake. It does all its work within the request. */
import { type BookedPayment, type CardKind, testCardOf } from '@seatlog/payments';
import { expect, it } from 'vitest';
import { defaultSettings } from '../../run/plan/settings.ts';
import type { OrderResult } from '../buyers/driver-calls.ts';
import { type Purchase, purchaseOf, Purchases } from '../buyers/purchases.ts';
import { WRONG_REFUSALS } from '../outcomes/failures.ts';
import { auditService } from './audit-service.ts';
import type { Service } from './check.ts';
import { Sale } from './sale.ts';

const PRICE = 100;

function createShop(mistake: string) {
  const [owners, statuses, books] = [new Map<number, string>(), new Map<string, string>(), [] as BookedPayment[]];
  const book = (cardToken: string, status: string, amount: number, capturedAmount = 0) => {
    const reason = status === 'declined' ? status : null;
    const payment = { reference: `pi_${books.length}`, cardToken, status, reason, amount, capturedAmount, refunds: [] };
    books.push(payment as unknown as BookedPayment);
  };
  function order({ seats, card, key }: Purchase): string {
    const { kind } = testCardOf(card);
    const amount = PRICE * (mistake === 'charges one seat' ? 1 : seats.length);
    if (statuses.has(key) && mistake === 'authorizes a retry') book(card, 'authorized', amount);
    if (statuses.has(key) && mistake === 'charges a retry') book(card, 'captured', amount, amount);
    if (statuses.has(key)) return mistake === 'refuses a retry' ? 'taken' : key;
    if (mistake === 'refuses free seats' && seats[0]! > 10) return 'taken';
    const take = () => seats.forEach((seat) => owners.getOrInsert(seat, key));
    if (kind === 'declined' || (mistake === 'declines a good card' && seats[0] === 1)) {
      if (kind === 'declined') book(card, 'declined', amount);
      if (mistake === 'locks for a declined card') take();
      return 'declined';
    }
    decide({ seats, card, key }, amount, take);
    return key;
  }
  function decide({ seats, card, key }: Omit<Purchase, 'buyer'>, amount: number, take: () => void) {
    const { kind } = testCardOf(card);
    const guarded = mistake === 'guards the first seat' ? seats.slice(0, 1) : seats;
    if (guarded.some((seat) => owners.has(seat))) {
      statuses.set(key, 'REJECTED');
      if (mistake === 'keeps a part') take();
      if (mistake === 'charges a loser') book(card, 'captured', amount, amount);
      else book(card, mistake === 'keeps a hold' ? 'authorized' : 'cancelled', amount);
    } else if (kind === 'capture_fails' || (mistake === 'cancels a good order' && seats[0] === 1)) {
      book(card, 'cancelled', amount);
      statuses.set(key, mistake === 'never compensates' ? 'CONFIRMED' : 'CANCELLED');
      if (mistake === 'never compensates' || mistake === 'keeps cancelled seats') take();
    } else {
      take();
      statuses.set(key, 'CONFIRMED');
      book(card, 'captured', amount, mistake === 'captures a part' ? amount - 1 : amount);
    }
  }
  return { order, statuses, books };
}

async function audit(mistake: string, parts: Partial<Service> = {}, lastCard: CardKind = 'capture_fails') {
  const [shop, purchases, clock] = [createShop(mistake), new Purchases(), { monotonic: () => 0 }];
  const { signal } = new AbortController();
  const order = async (purchase: Purchase): Promise<OrderResult> => {
    const sent = purchases.asked(purchase, PRICE * purchase.seats.length);
    const response = shop.order(purchase);
    if (response !== 'taken' && response !== 'declined')
      return (purchases.accepted(sent), { type: 'accepted', id: response });
    const wrong = purchases.refused(sent, response);
    return wrong
      ? { type: 'failed', cause: WRONG_REFUSALS[wrong], problem: '', hasResponse: true }
      : { type: response };
  };
  const hall = Array.from({ length: 100 }, (_, index) => index + 11);
  const sale = new Sale([], hall, 'load', {
    ...{ order, clock, signal, purchases: async () => [...purchases.sent.values()] },
    async readStatus({ orderId, seatIds }) {
      const status = shop.statuses.get(orderId)!;
      return { status, seats: seatIds.map((seatId) => ({ seatId, status })) };
    },
  });
  const buyers: [string, number[], CardKind][] = [
    ['ann', [1, 2], 'ok'],
    ['bob', [3, 2], 'ok'],
    ['cy', [4], 'declined'],
    ['di', [5, 6], lastCard],
  ];
  for (const buyer of buyers) await sale.place(purchaseOf(...buyer));
  sale.orders = sale.ownOrders.splice(0);
  await sale.readAll(sale.orders, 0, 0);
  const settings = { ...defaultSettings, mix: 'pairs=0.5', service: 'api' };
  const started = { databaseUrl: '', workers: [] };
  const service = { settings, sale, signal, settleMs: 0, log: null, started, readBooks: async () => shop.books };
  const { verdict, violations, unchecked } = await auditService({ ...service, ...parts }, clock, () => {});
  return { problems: [...verdict.oversold!.examples, ...violations], unchecked: unchecked!.join('\n'), shop };
}

it('L29 passes a sound service, and buys the seats of its declined, cancelled and rejected orders', async () => {
  const { problems, shop } = await audit('none');
  expect(problems).toEqual([]);
  expect(shop.order(purchaseOf('eve', [3, 4, 5, 6], 'ok'))).toSatisfy((id) => shop.statuses.get(id) === 'REJECTED');
});

it.each([
  ['charges a retry', /^5 buyers paid more than once\. .* is confirmed, .* pi_\d+ \(100 of 100 captured\) and pi_/],
  ['authorizes a retry', /^5 buyers ended with an open hold/],
  ['keeps a hold', /^1 buyer ended with an open hold .* for seat 3 and 2 of bob is rejected, .* \(200 authorized\)/],
  ['charges a loser', /^1 buyer paid and got no ticket\. .* of bob/],
  ['never compensates', /^1 buyer got a ticket without paying .* of di is confirmed/],
  ['captures a part', /^1 buyer paid another amount .* the price is 200, .*199 of 200 captured/],
  ['charges one seat', /^1 buyer paid another amount .* the price is 200, .*100 of 100 captured/],
  ['cancels a good order', /^1 buyer had an order cancelled, .* of ann/],
  ['declines a good card', /^1 buyer heard that the card was declined, .* ann ordered seat 1 and 2/],
  ['keeps cancelled seats', /^1 buyer got no ticket, but left a seat blocked\. .* of di is cancelled/],
  ['locks for a declined card', /^1 buyer got no ticket, .* cy ordered seat 4 and got a decline/],
  ['keeps a part', /left a seat blocked\. .* of bob is rejected, and nobody could buy seat 3/],
  ['guards the first seat', /^seat 2 is in 3 confirmed orders/],
  ['refuses free seats', /sent simultaneous requests for a free seat, and none got it/],
])('L29 fails a service that %s, and names a buyer', async (mistake, sentence) => {
  expect((await audit(mistake)).problems[0]).toMatch(sentence);
});

it('L29 lets a service refuse the second click, but not a request that is repeated after a fault', async () => {
  expect((await audit('refuses a retry')).problems).toEqual([]);
  const settings = { ...defaultSettings, service: 'api', fault: 'kill:api' };
  expect((await audit('refuses a retry', { settings })).problems).toEqual([
    expect.stringMatching(/refused a repeated request, .* ann ordered seat 1 and 2/),
  ]);
});

it('L29 names what it could not check', async () => {
  const { problems, unchecked } = await audit('keeps a hold', { started: null, readBooks: null });
  expect(problems).toEqual([]);
  expect(unchecked).toMatch(
    /"topic".*\n.*the outbox.*\n.*the money, and the reason for 1 cancellation.*\n.*"group".*\n.*simultaneous.*\n.*free again/,
  );
});

it('L29 names the compensation as not checked only if no capture failed', async () => {
  expect((await audit('never compensates', {}, 'ok')).unchecked).toContain('the compensation');
  for (const mistake of ['none', 'never compensates'])
    expect((await audit(mistake)).unchecked).not.toContain('the compensation');
});

it('L29 names the mistakes of an outbox that the test cannot provoke', async () => {
  const parts = { resultsTopic: 'results' };
  expect((await audit('none', parts)).unchecked).toMatch(/a relay that skips a row.*\n.*share one transaction/);
  expect((await audit('none')).unchecked).not.toMatch(/a relay that skips a row|share one transaction/);
});
