// @module-tag long
/** PostgreSQL is restored from a backup while the shop runs. */
import { waitUntilIdle } from '@seatlog/audit';
import { backUp } from '@seatlog/booking-database/testing';
import { until } from '@seatlog/local-stack';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { CardBuyers } from './card-buyers.ts';
import { SaleStack } from './sale-stack.ts';

let stack: SaleStack;
beforeAll(async () => {
  stack = await SaleStack.start({ paymentSimulator: {} });
});
afterAll(() => stack?.[Symbol.asyncDispose]());
beforeEach(() => reportLogTails(() => stack.processes.values()));

it('T15: is closed after a restore, and then has every order and refund once, although the keys have expired', async () => {
  const eventId = await stack.putOnSale();
  const buyers = new CardBuyers(stack.endpoints.bookingApiUrl, eventId);
  onTestFinished(() => buyers.close());
  const seats = [1, 2, 3].map((number) => `${eventId}:A-1-${number}`);
  const restore = await backUp(stack.endpoints.databaseUrl);
  const { statusUrl, orderId } = (await buyers.order(seats, 'tok_ok')).body;
  for (const seat of seats.slice(0, 2)) {
    await waitUntilIdle(stack.endpoints);
    const refunds = () => stack.queryNumber('SELECT refunded FROM payments WHERE order_id = $1', [orderId]);
    const before = await refunds();
    await buyers.returnSeats(String(statusUrl), [seat]);
    await until('the refund', async () => (await refunds()) > before);
  }
  await waitUntilIdle(stack.endpoints);
  await stack.configureProvider({ keyLifetimeMs: 0 });
  onTestFinished(() => stack.configureProvider({ keyLifetimeMs: 86_400_000 }));
  stack.process('reservation-worker').kill('SIGSTOP');
  onTestFinished(() => void stack.process('reservation-worker').kill('SIGCONT'));
  await restore();
  const anyOrder = async () =>
    (await fetch(`${stack.endpoints.bookingApiUrl}/events/x/reservations`, { method: 'POST' })).text();
  await expect.poll(anyOrder).toContain('closed until its database has caught up with the log: 5 records');
  expect(await stack.seatlog('recover', '--dry-run')).toContain('the database lacks 5 records of reservation-events');
  stack.process('reservation-worker').kill('SIGCONT');
  expect(await stack.seatlog('recover')).toContain('✓ no violations');
  await buyers.returnSeats(String(statusUrl), seats.slice(2));
  await until('the last refund', async () => (await stack.queryNumber('SELECT amount - refunded FROM payments')) === 0);
  expect(await stack.seatlog('audit')).toContain('✓ no violations');
});

it('T15, E21, E22: issued tickets and undone admissions pass the audit, also after a restore', {
  tags: 'long',
}, async () => {
  const { bookingApiUrl, databaseUrl, operatorSecret, doorSecret } = stack.endpoints;
  const eventId = await stack.putOnSale();
  const seat = (number: number) => `${eventId}:A-1-${number}`;
  await stack.queryNumber("UPDATE seats SET status = 'BLOCKED' WHERE id = $1 RETURNING 1", [seat(1)]);
  const restore = await backUp(databaseUrl);
  const call = async (path: string, secret = '', body?: object) => {
    const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json' };
    const post = body && { method: 'POST', body: JSON.stringify(body) };
    return JSON.parse(await (await fetch(`${bookingApiUrl}${path}`, { headers, ...post })).text());
  };
  const issue = (kind: string, number: number) =>
    call(`/events/${eventId}/issued-orders`, operatorSecret, {
      kind,
      seats: [seat(number)],
      key: `the-key-${number}`,
    });
  const [guest, sold] = [await issue('guest', 1), await issue('box-office', 2)];
  await waitUntilIdle(stack.endpoints);
  const [{ code }] = (await call(`${guest.statusUrl}/tickets`)).tickets;
  const scan = (scanId: string) => call(`/door/events/${eventId}/scans`, doorSecret, { code, scanId });
  const { admittedAt } = (await scan('first-scan')).ticket;
  expect(await call(`/door/events/${eventId}/undone-admissions`, doorSecret, { code, admittedAt })).toEqual({
    undone: true,
  });
  expect(await stack.seatlog('audit')).toContain('✓ no violations');

  await restore();
  expect(await stack.seatlog('recover')).toContain('✓ no violations');
  expect(await call(sold.statusUrl)).toMatchObject({ status: 'CONFIRMED', issuedAs: 'box-office' });
  expect((await scan('second-scan')).result).toBe('ADMITTED');
});
