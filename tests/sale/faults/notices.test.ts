// @module-tag long
/** `MOVED_ORDERS=5000` moves an event of that size. */
import { setTimeout as sleep } from 'node:timers/promises';
import { CatalogueRepository, openDatabase } from '@seatlog/booking-database';
import { until } from '@seatlog/local-stack';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { CardBuyers } from './card-buyers.ts';
import { startMailServer } from './mail-server.ts';
import { SaleStack } from './sale-stack.ts';
import { kill, restartVictim, type Victim } from './victims.ts';

const orders = Number(process.env['MOVED_ORDERS'] ?? 200);
const faults: readonly (Victim | 'mail-server')[] = [
  'fulfilment',
  'outbox-relay',
  'mail-server',
  'reservation-worker',
  'postgres',
  'broker',
  'fulfilment',
];
/** Their orders are in the log when the event moves. */
const UNREAD_ORDERS = 20;
const OUTAGE_MS = 5000;
const WAIT = { timeoutMs: 120_000 + 100 * orders, intervalMs: 50 };

it(`E19: each of ${orders} buyers gets one notice of a move despite kills and an outage, and new tickets pass the notices`, {
  tags: 'long',
  timeout: 3 * WAIT.timeoutMs,
}, async () => {
  await using mailServer = await startMailServer();
  const { state: mail, variables: mailSettings } = mailServer;
  const stack = await SaleStack.start({ appEnvironment: { ...mailSettings, GROUP_INSTANCE_ID: 'only' } });
  onTestFinished(() => stack[Symbol.asyncDispose]());
  reportLogTails(() => stack.processes.values());
  const eventId = await stack.putOnSale([
    { name: 'A', rows: Math.ceil(orders / 100) + 1, seatsPerRow: 100, price: 4500 },
  ]);
  await stack.rows('UPDATE events SET test = false, revision = revision + 1 WHERE id = $1', [eventId]);
  const buyers = new CardBuyers(stack.endpoints.bookingApiUrl, eventId);
  onTestFinished(() => buyers.close());
  const emailOf = (order: number) => `buyer-${order}@example.org`;
  const buy = async (order: number) => {
    const seat = `${eventId}:A-${Math.floor(order / 100) + 1}-${(order % 100) + 1}`;
    expect((await buyers.order([seat], 'tok_ok', undefined, { email: emailOf(order) })).status).toBe(202);
  };
  const numbers = Array.from({ length: orders - UNREAD_ORDERS }).keys();
  await Promise.all(
    Array.from({ length: 8 }, async () => {
      for (const order of numbers) await buy(order);
    }),
  );
  await until('all tickets', () => mail.tickets.size === orders - UNREAD_ORDERS, WAIT);
  await kill(stack, 'outbox-relay');
  for (let order = orders - UNREAD_ORDERS; order < orders; order++) {
    if (order === orders - UNREAD_ORDERS / 2) await kill(stack, 'reservation-worker');
    await buy(order);
  }

  const database = openDatabase({ url: stack.endpoints.databaseUrl, applicationName: 'test' });
  const catalogue = new CatalogueRepository(database);
  const details = { ...(await catalogue.readEvent(eventId))!, startsAt: new Date('2999-05-05T19:30:00Z') };
  await applyEventDefinitions(database, [{ details, hall: await catalogue.readHall(eventId) }]);
  await database.destroy();
  const movedAt = performance.now();
  await Promise.all([restartVictim(stack, 'outbox-relay'), restartVictim(stack, 'reservation-worker')]);

  const probes: { seconds: number; waiting: number }[] = [];
  for (const [index, fault] of faults.entries()) {
    await until('progress', () => mail.notices.size > (index * orders) / (faults.length + 1), WAIT);
    const [order, orderedAt] = [orders + index, performance.now()];
    await buy(order);
    await until('the ticket of a new order', () => mail.tickets.has(emailOf(order)), WAIT);
    probes.push({
      seconds: Math.round((performance.now() - orderedAt) / 100) / 10,
      waiting: orders - mail.notices.size,
    });
    if (fault === 'mail-server') {
      mail.isDown = true;
      await sleep(OUTAGE_MS);
      mail.isDown = false;
    } else {
      await kill(stack, fault);
      await restartVictim(stack, fault);
    }
  }
  await until('all notices', () => mail.notices.size >= orders, WAIT);
  await until(
    'no due mail',
    async () => (await stack.queryNumber(`SELECT count(*) FROM mails WHERE status <> 'SENT'`)) === 0,
    WAIT,
  );
  const seconds = ((performance.now() - movedAt) / 1000).toFixed(0);
  console.log(`${mail.copies} copies of ${orders} notices in ${seconds} s; new tickets: ${JSON.stringify(probes)}`);

  const counts = Array.from({ length: orders + faults.length }, (_, order) => mail.notices.get(emailOf(order))?.size);
  expect(counts).toEqual(counts.map((_, order) => (order < orders ? 1 : undefined)));
  expect([...mail.tickets.values()].filter(({ size }) => size !== 1)).toEqual([]);
  // In the order of their arrival, the first new ticket would have followed all notices.
  if (orders >= 5000) expect(probes[0]?.waiting).toBeGreaterThan(UNREAD_ORDERS);
});
