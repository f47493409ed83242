import { StandardSchemaValidationPipe } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { orderNumberOf, type PlacedOrder, reservationCreatedEvents } from '@seatlog/booking';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  TicketRepository,
} from '@seatlog/booking-database';
import { databaseFixture, NOW, orderOf, PRICE } from '@seatlog/booking-database/testing';
import { seedEvent } from '@seatlog/provisioning';
import { CONFIGURATION } from '@seatlog/service/nest';
import { parse } from 'csv-parse/sync';
import { expect, it } from 'vitest';
import { ExportsController } from './exports.controller.ts';

const OPERATOR_SECRET = 'a secret of thirty-two characters';

it('E23: exports orders and totals that agree, keeps the box office apart, and keeps formulas as text', async () => {
  await using resources = new AsyncDisposableStack();
  const { database, apply } = resources.use(await databaseFixture());
  const providers = [
    ...[CatalogueRepository, TicketRepository].map((provide) => ({ provide, useValue: new provide(database) })),
    { provide: CONFIGURATION, useValue: { OPERATOR_SECRET } },
  ];
  const module = await Test.createTestingModule({ controllers: [ExportsController], providers }).compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  resources.defer(() => app.close());
  await app.useGlobalPipes(new StandardSchemaValidationPipe()).init();
  const get = (path: string, secret = OPERATOR_SECRET) =>
    app.inject({ url: `/api/sale/${path}`, headers: { authorization: `Bearer ${secret}` } });
  const read = async (file: string, delimiter = ',') =>
    parse<Record<string, string>>((await get(`gala/${file}`)).body, { columns: true, bom: true, delimiter });

  const eventsOf = (order: PlacedOrder, paymentReference: string) =>
    reservationCreatedEvents(order, { paymentReference, lockedUntil: NOW, occurredAt: NOW });
  const free = (order: PlacedOrder) => ({ ...order, seats: order.seats.map((seat) => ({ ...seat, amount: 0 })) });
  const [online, returned] = [orderOf('ann', 1, 1, 2), orderOf('cash', 1, 3)];
  await apply(...eventsOf(online, 'sim_1'));
  await apply(...eventsOf(returned, 'box-office'));
  await apply(...eventsOf(orderOf('cash', 1, 4, 5), 'box-office'), ...eventsOf(free(orderOf('guest', 1, 6)), 'guest'));
  // More than one part of the export, all of them rejected.
  await apply(...Array.from({ length: 500 }, (_, at) => eventsOf(orderOf(`late-${at}`, 2, 1), 'box-office')).flat());
  await new CancellationRepository(database).cancelOrders([returned.orderId], 'OPERATOR');
  // Neither money that is only authorized, nor an order of another event counts.
  const unpaid = orderOf('bob', 1, 7);
  const sections = [{ name: 'A', rows: 1, seatsPerRow: 1, price: PRICE }];
  await seedEvent(database, { eventId: 'jazz', name: 'Jazz', startsAt: new Date(NOW), currency: 'EUR', sections });
  const jazz = {
    ...orderOf('jazz', 1, 1),
    eventId: 'jazz',
    seats: [{ seatId: 'jazz:A-1-1', epoch: 1, amount: PRICE }],
  };
  await apply(...eventsOf(unpaid, 'pi_2'), ...eventsOf(jazz, 'box-office'));
  const payment = { event_id: 'gala', amount: 2 * PRICE, currency: 'EUR' };
  const refunds = JSON.stringify(['REPAID', 'FAILED'].map((status) => ({ status, amount: 25 })));
  await database
    .insertInto('payments')
    .values([
      { ...payment, reference: 'sim_1', order_id: online.orderId, status: 'CAPTURED', refunded: 25, refunds },
      { ...payment, reference: 'pi_2', order_id: unpaid.orderId, status: 'AUTHORIZED' },
    ])
    .execute();
  await database.updateTable('events').set({ time_zone: 'Asia/Tokyo' }).execute();
  await database
    .updateTable('orders')
    .set({ created_at: new Date(NOW + 30_000) as never })
    .where('id', '=', online.orderId)
    .execute();
  await database
    .updateTable('reservations')
    .set({ admitted_at: new Date(NOW) })
    .where('seat_id', 'in', ['gala:A-1-2', 'gala:A-1-3'])
    .execute();
  await new ContactRepository(database).add(
    new Map([[online.orderId, { name: '=1+1;"Zoë"', email: '-a@example.org' }]]),
  );

  const orders = await read('orders.csv');
  expect(orders).toHaveLength(505);
  expect(orders.slice(0, 2)).toMatchObject([
    { Name: `'=1+1;"Zoë"`, Email: "'-a@example.org", Channel: 'online', Net: '89.50', Payment: 'sim_1' },
    {
      Name: '',
      Email: '',
      Channel: 'box-office',
      Seats: 'A, row 1, seat 3 (cancelled after its admission)',
      Net: '0.00',
      Payment: '',
      Note: '',
    },
  ]);
  expect(orders[0]).toMatchObject({
    Order: `#${orderNumberOf(online.orderId)}`,
    Placed: '2023-11-15 07:13:20',
    Status: 'confirmed',
    Seats: 'A, row 1, seat 1 | A, row 1, seat 2',
    'Refunded by the provider': '0.25',
    Note: 'simulated payment',
  });
  expect(orders.reduce((sum, { Net }) => sum + Number(Net), 0)).toBe(179.5);
  expect((await read('totals.csv?decimal=comma', ';')).map((row) => Object.values(row).join(' '))).toEqual([
    'online 2 3 1 0 EUR 90,00 0,25 0,25 0,00 0,00 89,50',
    'guest 1 1 0 0 EUR 0,00 0,00 0,00 0,00 0,00 0,00',
    'box-office 1 2 0 1 EUR 0,00 0,00 0,00 135,00 45,00 90,00',
    'total 4 6 1 1 EUR 90,00 0,25 0,25 135,00 45,00 179,50',
  ]);
  expect(await new TicketRepository(database).countAdmissions('gala')).toEqual({ sold: 6, admitted: 1 });
  for (const file of ['orders', 'totals']) expect((await get(`gala/${file}.csv?decimal=x`)).statusCode).toBe(400);
  expect((await get('gala/totals.csv')).body).toMatch(/^\ufeff"Channel".*\r\n/);
  expect([(await get('gala/orders.csv', 'wrong')).statusCode, (await get('other/orders.csv')).statusCode]).toEqual([
    401, 404,
  ]);
});
