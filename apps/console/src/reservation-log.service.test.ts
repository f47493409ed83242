import { reservationEvents } from '@seatlog/booking';
import { created, orderOf } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { createLogger } from '@seatlog/service';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it } from 'vitest';
import { RECENT_RECORDS, ReservationLog } from './reservation-log.service.ts';

it('starts with the latest records that the workers have passed, and all that wait for them', async () => {
  const [old, waiting] = [300, 700];
  await using cluster = await createTestCluster({ topics: [{ name: reservationEvents.name }] });
  await using client = createClient(cluster.clientOptions);
  const orders = Array.from({ length: old + RECENT_RECORDS + waiting }, (_, buyer) => orderOf(`buyer-${buyer}`, 1, 1));
  await client.producer().sendAll(
    reservationEvents,
    orders.flatMap(created).map((value) => ({ key: value.seatId, value })),
  );
  const passed = { topic: reservationEvents.name, partition: 0, offset: old + RECENT_RECORDS };
  await client.admin().commitOffsets('db-writer', [passed]);

  const logger = createLogger({ service: 'test', level: 'silent' });
  const log = new ReservationLog(
    { findRecorded: async () => [] } as never,
    client,
    new Shutdown(logger),
    { CONSUMER_GROUP: 'db-writer' },
    logger,
    new GiveWayPolicy({ countOrders: async () => 0, readBusyShare: () => 0, clock: { monotonic: () => 0 } }),
  );
  log.onApplicationBootstrap();
  await using _ = { [Symbol.asyncDispose]: () => log.beforeApplicationShutdown() };
  await expect.poll(async () => (await log.findUnrecorded(null)).inFlight).toBe(waiting);
  expect((await log.findUnrecorded(null)).lost).toHaveLength(RECENT_RECORDS);
});
