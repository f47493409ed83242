import { StandardSchemaValidationPipe } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { reservationCreatedEvents } from '@seatlog/booking';
import { CatalogueRepository, TicketRepository } from '@seatlog/booking-database';
import { created, databaseFixture, NOW, orderOf } from '@seatlog/booking-database/testing';
import { seedEvent } from '@seatlog/provisioning';
import { CONFIGURATION } from '@seatlog/service/nest';
import { expect, it } from 'vitest';
import { OrdersController } from './orders.controller.ts';

const OPERATOR_SECRET = 'a secret of thirty-two characters';

it('E12: filters orders by event and channel, and lists featured events first and past ones last', async () => {
  await using resources = new AsyncDisposableStack();
  const { database, apply } = resources.use(await databaseFixture());
  const providers = [
    ...[CatalogueRepository, TicketRepository].map((provide) => ({ provide, useValue: new provide(database) })),
    { provide: CONFIGURATION, useValue: { OPERATOR_SECRET, FEATURED_EVENTS: ['own'] } },
  ];
  const module = await Test.createTestingModule({ controllers: [OrdersController], providers })
    .useMocker(() => ({}))
    .compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  resources.defer(() => app.close());
  await app.useGlobalPipes(new StandardSchemaValidationPipe()).init();
  const get = async (path: string) =>
    (await app.inject({ url: `/api/orders${path}`, headers: { authorization: `Bearer ${OPERATOR_SECRET}` } })).json();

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
