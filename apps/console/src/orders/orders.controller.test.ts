import { StandardSchemaValidationPipe } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { type Contact, reservationCreatedEvents } from '@seatlog/booking';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  MailRepository,
  PaymentRepository,
  TicketRepository,
} from '@seatlog/booking-database';
import { created, databaseFixture, NOW, orderOf } from '@seatlog/booking-database/testing';
import { seedEvent } from '@seatlog/provisioning';
import { RestoreWatch } from '@seatlog/recovery';
import { PendingContacts } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import { expect, it, onTestFinished, vi } from 'vitest';
import { OrdersController } from './orders.controller.ts';

const OPERATOR_SECRET = 'a secret of thirty-two characters';

async function startConsole() {
  const resources = new AsyncDisposableStack();
  onTestFinished(() => resources.disposeAsync());
  const pending = { read: vi.fn(async () => new Map<string, Contact>()) };
  const { database, apply } = resources.use(await databaseFixture());
  const providers = [
    ...[CatalogueRepository, ContactRepository, MailRepository, PaymentRepository, TicketRepository].map((provide) => ({
      provide,
      useValue: new provide(database),
    })),
    { provide: RestoreWatch, useValue: { isCurrent: async () => true } },
    { provide: PendingContacts, useValue: pending },
    { provide: CONFIGURATION, useValue: { OPERATOR_SECRET, FEATURED_EVENTS: ['own'] } },
  ];
  const module = await Test.createTestingModule({ controllers: [OrdersController], providers })
    .useMocker(() => ({}))
    .compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  resources.defer(() => app.close());
  await app.useGlobalPipes(new StandardSchemaValidationPipe()).init();
  const headers = { authorization: `Bearer ${OPERATOR_SECRET}` };
  const get = async (path: string) => (await app.inject({ url: `/api/orders${path}`, headers })).json();
  const sendTickets = (orderId: string, email: string) =>
    app.inject({ method: 'POST', url: `/api/orders/${orderId}/mails`, headers, payload: { email } });
  return { database, apply, pending, get, sendTickets };
}

it('E12: filters orders by event and channel, and lists featured events first and past ones last', async () => {
  const { database, apply, get } = await startConsole();
  const sections = [{ name: 'A', rows: 1, seatsPerRow: 1, price: 100 }];
  for (const [eventId, year] of Object.entries({ own: '9000', past: '1990' }))
    await seedEvent(database, { eventId, name: eventId, startsAt: new Date(year), currency: 'EUR', sections });
  const own = { ...orderOf('ann', 1, 1), eventId: 'own', seats: [{ seatId: 'own:A-1-1', epoch: 1, amount: 100 }] };
  await apply(...created(own), ...created(orderOf('ghost', 1, 1)));

  expect((await get('')).orders).toHaveLength(2);
  expect((await get('?event=own')).orders).toMatchObject([{ userId: 'ann' }]);
  expect((await get('?event=own&search=ghost')).orders).toEqual([]);
  expect(await get('/events')).toMatchObject([
    { eventId: 'own', isFeatured: true },
    { eventId: 'gala', isFeatured: false },
    { eventId: 'past' },
  ]);

  const issued = { paymentReference: 'guest', lockedUntil: NOW, occurredAt: NOW };
  await apply(...created(orderOf('guest-fa28d', 1, 2)), ...reservationCreatedEvents(orderOf('guest', 1, 3), issued));
  expect((await get('?search=Guest')).orders).toMatchObject([{ issuedAs: 'guest' }]);
  expect((await get('?search=guest-fa28d')).orders).toMatchObject([{ issuedAs: null }]);
});

it('E8: shows a contact that is only in Redis, and keeps its name when the tickets are sent again', async () => {
  const { database, apply, pending, get, sendTickets } = await startConsole();
  const order = orderOf('ann', 1, 1);
  const { orderId } = order;
  const contact = { name: 'Ann Lee', email: 'ann@example.org' };
  const contacts = new ContactRepository(database);
  await apply(...created(order));

  pending.read.mockRejectedValue(new Error('Redis is down'));
  expect(await get(`/${orderId}`)).toMatchObject({ orderId, name: null });
  expect((await sendTickets(orderId, 'new@example.org')).statusCode).toBeGreaterThanOrEqual(500);

  pending.read.mockImplementation(async () => new Map([[orderId, contact]]));
  expect([await get(`/${orderId}`), (await get('')).orders]).toMatchObject([contact, [contact]]);
  await sendTickets(orderId, 'new@example.org');
  await contacts.add(await pending.read());
  expect(await new TicketRepository(database).readOrders([orderId])).toMatchObject([
    { name: 'Ann Lee', email: 'new@example.org' },
  ]);

  await contacts.erase([orderId]);
  expect((await sendTickets(orderId, 'new@example.org')).json()).toMatchObject({ name: null });
});

it('P15: sends no tickets of a cancelled event', async () => {
  const { database, apply, sendTickets } = await startConsole();
  const order = orderOf('ann', 1, 1);
  await apply(...created(order));
  await new CancellationRepository(database).cancelEvent(order.eventId);
  expect((await sendTickets(order.orderId, 'ann@example.org')).statusCode).toBe(409);
});
