import { randomUUID } from 'node:crypto';
import { CatalogueRepository, ContactRepository, MailRepository, TicketRepository } from '@seatlog/booking-database';
import { created, databaseFixture, EVENT, NOW, orderOf, seat } from '@seatlog/booking-database/testing';
import { connectRedis, PendingContacts, SeatLock } from '@seatlog/seat-lock';
import { salesOf } from '@seatlog/seat-lock/testing';
import { createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { testRedis } from '@seatlog/test-services';
import { expect, it, onTestFinished } from 'vitest';
import { RetentionService } from './retention.service.ts';

const DAY_MS = 86_400_000;
const { signal } = new AbortController();

function serviceOf({ database }: Awaited<ReturnType<typeof databaseFixture>>, configuration: object) {
  const logger = createLogger({ service: 'test', level: 'silent' });
  const [catalogue, contacts] = [new CatalogueRepository(database), new ContactRepository(database)];
  return new RetentionService(
    catalogue,
    contacts,
    { pruneInbox: async () => 0 },
    new Shutdown(logger),
    configuration,
    logger,
  );
}

it('E15: erases names, addresses and mails at the set time after the event, and keeps the tickets', async () => {
  await using stored = await databaseFixture();
  const order = orderOf('u1', 1, 1);
  const { orderId } = order;
  const [contacts, mails] = [new ContactRepository(stored.database), new MailRepository(stored.database)];
  await stored.apply(...created(order));
  const services = await testRedis();
  const redis = await connectRedis({ url: services.redisUrl, clientName: 'test', commandTimeoutMs: 60_000 });
  onTestFinished(() => (redis.disconnect(), services.stop()));
  const pending = new PendingContacts(redis);
  await pending.put(orderId, { name: 'Anna', email: 'anna@example.org' });
  await contacts.add(await pending.read([orderId]));
  await mails.add([{ messageId: randomUUID(), orderId, request: { kind: 'confirmation' } }]);
  const after = async (days: number, configuration: object) => {
    await serviceOf(stored, configuration).eraseContacts(NOW + days * DAY_MS, signal);
    const [read] = await new TicketRepository(stored.database).readOrders([orderId]);
    return [read?.name, read?.email, (await mails.ofOrder(orderId)).length, read?.tickets[0]?.state];
  };
  const month = { ERASE_CONTACTS_AFTER_MS: 30 * DAY_MS, REDIS_URL: services.redisUrl };
  expect(await after(3000, {})).toEqual(['Anna', 'anna@example.org', 1, 'valid']);
  // The time counts from the end of the event, not from its start.
  expect(await after(30, month)).toEqual(['Anna', 'anna@example.org', 1, 'valid']);
  expect(await after(31, month)).toEqual([null, null, 0, 'valid']);
  expect([await contacts.findOrdersOfEvents([EVENT], 1), await redis.keys('*')]).toEqual([[], []]);
});

it('T21: a contact that cannot be erased holds up no other', async () => {
  await using stored = await databaseFixture();
  const contacts = new ContactRepository(stored.database);
  const orders = [1, 2, 3].map((number) => orderOf(`u${number}`, 1, number));
  await stored.apply(...orders.flatMap((order) => created(order)));
  await contacts.add(new Map(orders.map(({ orderId }) => [orderId, { name: 'Anna', email: null }])));
  await stored.refuse('contacts', `order_id = '${orders[0]?.orderId}'`);
  await serviceOf(stored, { ERASE_CONTACTS_AFTER_MS: DAY_MS }).eraseContacts(NOW + 30 * DAY_MS, signal);
  expect(await contacts.findOrdersOfEvents([EVENT], 10)).toEqual([orders[0]?.orderId]);
});

it('E15: removes a finished event from Redis after a day, and no other', async () => {
  await using resources = new AsyncDisposableStack();
  const stored = resources.use(await databaseFixture());
  const { redisUrl: url } = resources.adopt(await testRedis(), (services) => services.stop());
  const options = { url, clientName: 'test', commandTimeoutMs: 60_000, lockTtlMs: 60_000 };
  const seatLock = resources.adopt(await SeatLock.connect(options), (lock) => lock.close());
  const redis = resources.adopt(await connectRedis(options), (client) => client.disconnect());
  const sell = (eventId: string, seatId: string) =>
    seatLock.reconcile(eventId, [seatId], salesOf([{ seatId, orderId: 'o', reservationId: 'r', epoch: 1 }]));
  await sell(`${EVENT}-2`, `${EVENT}-2:A-1-1`);
  const others = (await redis.keys('*')).toSorted();
  await sell(EVENT, seat(1));
  const service = serviceOf(stored, { REDIS_URL: url });
  await service.cleanRedis(NOW + DAY_MS, signal);
  expect(await seatLock.readSeats([seat(1)])).toMatchObject([{ state: 'SOLD' }]);
  await service.cleanRedis(NOW + 2 * DAY_MS, signal);
  expect((await redis.keys('*')).toSorted()).toEqual(others);
});
