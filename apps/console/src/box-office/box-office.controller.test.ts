import { StandardSchemaValidationPipe } from '@nestjs/common';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { CatalogueRepository } from '@seatlog/booking-database';
import { SeatLock } from '@seatlog/seat-lock';
import { plainSeat } from '@seatlog/seating-plans';
import { CONFIGURATION } from '@seatlog/service/nest';
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { BookingApi } from './booking-api.service.ts';
import { BoxOfficeController } from './box-office.controller.ts';

const ID = '0a5fd7de-6f5c-4b0e-9c57-3f1d2c4b5a69';
const configuration = { OPERATOR_SECRET: 'secret', BOOKING_API_URL: 'http://api.test', SHOP_URL: 'https://shop.test' };
const STATES = ['FREE', 'HELD', 'SOLD', 'FREE', 'SOLD'];
const event = {
  name: 'Gala',
  startsAt: new Date('2020-05-16T13:30Z'),
  timeZone: 'Europe/London',
  currency: 'EUR',
  revision: 1,
};
const readSeats = vi.fn(async (eventId: string) =>
  'AAAAAB'.split('').map((section, at) => ({
    ...plainSeat(eventId, { section, row: '7', number: at, price: 100 * event.revision }),
    blocked: at > 2,
  })),
);
let app: NestFastifyApplication;

beforeAll(async () => {
  const locks = async (seatIds: string[]) => seatIds.map((seatId) => ({ state: STATES[Number(seatId.at(-1))] }));
  const providers = [
    BookingApi,
    {
      provide: CatalogueRepository,
      useValue: { readSeats, readEvent: async (id: string) => (id === 'none' ? null : event) },
    },
    { provide: SeatLock, useValue: { readSeats: locks } },
    { provide: CONFIGURATION, useValue: configuration },
  ];
  const module = await Test.createTestingModule({ controllers: [BoxOfficeController], providers }).compile();
  app = module.createNestApplication(new FastifyAdapter());
  await app.useGlobalPipes(new StandardSchemaValidationPipe()).init();
  return () => app.close();
});
afterEach(() => void vi.restoreAllMocks());

async function call(path: string, payload?: object, secret = 'secret') {
  const request = { url: `/api/${path}`, headers: { authorization: `Bearer ${secret}` } };
  const response = await app.inject(payload === undefined ? request : { ...request, method: 'POST', payload });
  return { ...response.json(), status: response.statusCode };
}

it('E21: offers the seats of a part with their states, and reads a hall again only if it has changed', async () => {
  const { seats, ...offer } = await call('sale/gala/seats');
  expect(offer).toMatchObject({ eventName: 'Gala', currency: 'EUR', parts: ['A', 'B'] });
  expect(offer.performance).toBe('Gala (Sat 16 May 2020, 14:30 BST)');
  expect(seats).toMatchObject(['free', 'held', 'sold', 'blocked', 'sold'].map((state) => ({ state })));
  const last = { seatId: 'gala:B-7-5', place: 'B, row 7, seat 5', row: '7', label: '5', price: 100, state: 'blocked' };
  expect((await call('sale/gala/seats?part=1')).seats).toEqual([last]);
  expect([(await call('sale/gala/seats?part=2')).seats, readSeats.mock.calls.length]).toEqual([[], 1]);
  event.revision = 2;
  expect((await call('sale/gala/seats?part=1')).seats).toMatchObject([{ price: 200 }]);
  expect((await call('sale/jazz/seats?part=1')).seats).toMatchObject([{ seatId: 'jazz:B-7-5' }]);
  expect((await call('sale/none/seats')).status).toBe(404);
  event.revision = 0;
  expect((await call('sale/gala/seats')).seats).toMatchObject([0, 0, 0, null, null].map((price) => ({ price })));
});

it("E21: issues through the booking API, and returns the shop's link, the API's problem, or why it is unreachable", async () => {
  const order = { kind: 'guest', seats: ['gala:A-7-1'], key: ID };
  const link = { orderId: ID, url: 'https://shop.test/tickets/t' };
  const api = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => Response.json({ orderId: ID, token: 't' }));
  expect((await call('sale/gala/orders', order, 'wrong')).status).toBe(401);
  expect((await call('orders/..%2Fother/link')).status).toBe(400);
  expect(await call('sale/gala/orders', order)).toEqual({ ...link, status: 202 });
  expect(await call(`orders/${ID}/link`)).toEqual({ ...link, status: 200 });
  const headers = { authorization: 'Bearer secret', 'content-type': 'application/json' };
  expect(api.mock.calls.map(([url, request]) => [(url as URL).href, request])).toMatchObject([
    ['http://api.test/events/gala/issued-orders', { method: 'POST', headers }],
    [`http://api.test/orders/${ID}/token`, { headers }],
  ]);
  expect(JSON.parse(api.mock.calls[0]?.[1]?.body as string)).toEqual(order);
  api.mockResolvedValue(Response.json({ code: 'SEAT_TAKEN' }, { status: 409 }));
  expect(await call('sale/gala/orders', order)).toEqual({ code: 'SEAT_TAKEN', status: 409 });
  api.mockRejectedValue(new Error('refused'));
  const message = expect.stringContaining('http://api.test: refused');
  expect(await call('sale/gala/orders', order)).toMatchObject({ status: 503, message });
});
