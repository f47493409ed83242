import { type PlacedOrder, reservationCreatedEvents, seatReturnedEvents } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { expect, it } from 'vitest';
import { cancelled, created, databaseFixture, NOW, orderOf, seat } from '../testing/database-fixture.ts';
import { TicketRepository } from './ticket-repository.ts';

const stored = fixtureOfSuite(databaseFixture);
const time = (ms: number) => new Date(ms).toISOString();

async function read({ orderId }: PlacedOrder) {
  const tickets = new TicketRepository(stored.database);
  const [order] = await tickets.readOrders([orderId]);
  const timeline = await tickets.readTimeline(order!);
  return { order: order!, timeline, types: timeline.map(({ type }) => type) };
}

it('has the times of the buyer for an order that has waited in the log, and every later step', async () => {
  const placed = orderOf('ann', (NOW - 300) * 1000, 1, 2);
  await stored.apply(...created(placed));
  await sql`UPDATE orders SET settled_at = ${time(NOW + 30_000)}`.execute(stored.database);
  await stored.apply(...seatReturnedEvents(placed, [seat(2)], NOW + 60_000));
  const refunds = JSON.stringify([
    { status: 'SUCCEEDED', amount: 4500, since: NOW + 62_000 },
    { status: 'SUCCEEDED', amount: 0, since: NOW + 63_000 },
    { status: 'PENDING', amount: 4500 },
    { status: 'SUCCEEDED', amount: 100, credited: 100, since: NOW + 64_000 },
  ]);
  const atProvider = JSON.stringify([
    { refundId: null, status: 'succeeded', amount: 100, createdAt: NOW + 40_000 },
    { refundId: null, status: 'failed', amount: 100, createdAt: NOW + 41_000 },
    { refundId: 'own', status: 'succeeded', amount: 4500, createdAt: NOW + 62_000 },
  ]);
  await sql
    .raw(`
      UPDATE reservations SET ended_at = '${time(NOW + 61_000)}' WHERE reason IS NOT NULL;
      UPDATE reservations SET admitted_at = '${time(NOW + 90_000)}' WHERE reason IS NULL;
      INSERT INTO undone_admissions (reservation_id, admitted_at, gate, undone_at)
      SELECT id, '${time(NOW + 70_000)}', '', '${time(NOW + 80_000)}' FROM reservations WHERE reason IS NULL;
      INSERT INTO payments (order_id, reference, event_id, amount, currency, status, settled_at, refunds, provider_refunds)
      VALUES ('${placed.orderId}', 'pay-ann', 'gala', 9000, 'EUR', 'CAPTURED', '${time(NOW + 31_000)}', '${refunds}', '${atProvider}');
      INSERT INTO mails (message_id, order_id, request, status, next_attempt_at)
      SELECT gen_random_uuid(), '${placed.orderId}', '{"kind": "confirmation"}', status, '${time(NOW + 32_000)}'
      FROM unnest(ARRAY['SENT', 'DUE', 'FAILED']) AS status`)
    .execute(stored.database);

  const { order, timeline } = await read(placed);
  const [first, second] = order.tickets.map(({ place }) => ({ place }));
  expect(order.createdAt).toEqual(new Date(NOW - 300));
  expect(timeline).toEqual([
    { type: 'placed', at: time(NOW - 300) },
    { type: 'authorized', at: time(NOW) },
    {
      type: 'accepted',
      at: time(NOW),
      seats: [first, second].map((one, offset) => ({ ...one, partition: 0, offset })),
    },
    { type: 'confirmed', at: time(NOW + 30_000) },
    { type: 'captured', at: time(NOW + 31_000) },
    { type: 'mailed', at: time(NOW + 32_000), mail: 'confirmation' },
    { type: 'refunded', at: time(NOW + 40_000) },
    { type: 'returned', at: time(NOW + 61_000), seats: [second] },
    { type: 'refunded', at: time(NOW + 62_000) },
    { type: 'admitted', at: time(NOW + 70_000), seats: [first] },
    { type: 'admission-undone', at: time(NOW + 80_000), seats: [first] },
    { type: 'admitted', at: time(NOW + 90_000), seats: [first] },
  ]);
});

it('leaves out the steps that an order lacks', async () => {
  const [guest, rejected] = [orderOf('guest', 1, 3), orderOf('ben', 2, 3)];
  const [early, late] = [orderOf('cem', 1, 4), orderOf('dora', 1, 5)];
  await stored.apply(
    ...reservationCreatedEvents(guest, { paymentReference: 'guest', lockedUntil: NOW, occurredAt: NOW }),
    ...[rejected, early, late].flatMap((order) => created(order)),
    ...cancelled(early),
  );
  await sql`SELECT pg_sleep(0.002)`.execute(stored.database);
  await stored.apply(...cancelled(late));
  expect((await read(guest)).types).toEqual(['accepted', 'confirmed']);
  expect((await read(guest)).order.createdAt).toEqual(new Date(NOW));
  expect((await read(rejected)).types).toEqual(['authorized', 'accepted', 'rejected']);
  expect((await read(early)).types).toEqual(['authorized', 'accepted', 'cancelled']);
  expect((await read(late)).types).toEqual(['authorized', 'accepted', 'confirmed', 'cancelled']);
});
