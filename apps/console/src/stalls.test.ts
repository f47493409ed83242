import { created, orderOf } from '@seatlog/booking-database/testing';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { BackgroundLoop, createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { PlaygroundService } from './actions/playground.service.ts';
import { SeatMapService } from './journeys/seat-map.service.ts';
import { MAX_UNRECORDED, ReservationLog } from './reservation-log.service.ts';

const { pass } = useVirtualTime();
const logger = createLogger({ service: 'test', level: 'silent' });
const reasonOf = (loop: string): string | undefined =>
  BackgroundLoop.sources.findLast(({ name }) => name === loop)?.stall()?.reason;

it('T20, T21: follows a seat map beside one that always fails, and reports that one and an outage', async () => {
  const snapshot = Buffer.from('event: snapshot\ndata: {"at":0,"states":"s"}\n\n');
  const sections = [{ name: 'A', rows: [{ name: '1', from: 1, count: 1 }] }];
  const bodies: Record<string, string | ReadableStream> = {
    '/halls': JSON.stringify(['bad', 'gala'].map((eventId) => ({ eventId, counts: { free: 0, held: 0, sold: 1 } }))),
    '/halls/gala': JSON.stringify({ eventId: 'gala', sections }),
    '/halls/gala/stream': new ReadableStream({ start: (stream) => stream.enqueue(snapshot) }),
  };
  vi.spyOn(globalThis, 'fetch').mockImplementation(async (url) => {
    const body = bodies[(url as URL).pathname];
    return new Response(body, { status: body === undefined ? 500 : 200 });
  });
  const service = new SeatMapService({ MAP_URL: 'http://map.invalid' }, logger);
  service.onApplicationBootstrap();
  using _ = { [Symbol.dispose]: () => service.beforeApplicationShutdown() };
  await pass(1000);
  expect((await service.seatsOf('gala'))?.get('gala:A-1-1')).toMatchObject({ isSold: true });
  await pass(60_000);
  expect(reasonOf('seat map')).toBe('it waits for the seat map of bad');
  delete bodies['/halls'];
  await pass(2000);
  expect(reasonOf('seat map')).toBe('the seat map responded with 500');
});

it('T20, T21: reads past an invalid record, and reports that too many reservations never get a row', async () => {
  const placed = Array.from({ length: MAX_UNRECORDED + 1 }, (_, buyer) => orderOf(`buyer-${buyer}`, 1, 1));
  const valid = placed.flatMap(created).map((event) => Buffer.from(JSON.stringify(event)));
  const records = [Buffer.from('invalid'), ...valid].map((valueBytes, offset) => ({ valueBytes, offset }));
  const consumer = {
    assignment: [],
    assign() {},
    pause() {},
    resume() {},
    batches: () => [{ partition: 0, records }],
    async [Symbol.asyncDispose]() {},
  };
  const admin = { describeTopics: async () => [], fetchOffsets: async () => [] };
  const kafka = { admin: () => admin, consumer: () => consumer } as never;
  // `using` does not accept a fake timer, and this one only looks for new partitions.
  vi.spyOn(globalThis, 'setInterval').mockReturnValue(null as never);
  const orders = { findRecorded: async () => [] } as never;
  const service = new ReservationLog(
    orders,
    kafka,
    new Shutdown(logger),
    { CONSUMER_GROUP: 'db-writer' },
    logger,
    new GiveWayPolicy({ countOrders: async () => 0, readBusyShare: () => 0, clock: { monotonic: () => 0 } }),
  );
  service.onApplicationBootstrap();
  await using _ = { [Symbol.asyncDispose]: () => service.beforeApplicationShutdown() };
  await pass(60_000);
  expect(reasonOf('reservation log')).toBe('its current work does not end');
});

it('T20: reports that the topics for experiments cannot be created', async () => {
  const cluster = { admin: { describeCluster: () => Promise.reject(new Error('down')) } } as never;
  const service = new PlaygroundService(cluster, {} as never, { SEATLOG_LAB: true }, logger);
  service.onApplicationBootstrap();
  using _ = { [Symbol.dispose]: () => service.beforeApplicationShutdown() };
  await pass(60_000);
  expect(reasonOf('playground')).toBe('down');
});
