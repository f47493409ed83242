import { randomUUID } from 'node:crypto';
import { ContactRepository, MailRepository, TicketRepository } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { connectRedis, PendingContacts } from '@seatlog/seat-lock';
import { testRedis } from '@seatlog/test-services';
import { expect, it } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

it('E8: erases a buyer from PostgreSQL and Redis for good, and keeps the tickets', async () => {
  await using resources = new AsyncDisposableStack();
  const stored = resources.use(await databaseFixture());
  const { redisUrl } = resources.adopt(await testRedis(), (services) => services.stop());
  const redis = await connectRedis({ url: redisUrl, clientName: 'test', commandTimeoutMs: 60_000 });
  const pending = new PendingContacts(resources.adopt(redis, () => redis.disconnect()));
  const [contacts, mails] = [new ContactRepository(stored.database), new MailRepository(stored.database)];
  const orders = [orderOf('u1', 1, 1), orderOf('u2', 1, 2), orderOf('u3', 1, 3)];
  const [old = '', recent = '', other = ''] = orders.map(({ orderId }) => orderId);
  const anna = { name: 'Anna \u001b[2JMüller', email: 'Anna@example.org' };
  await stored.apply(...orders.flatMap(created));
  await contacts.add(
    new Map([
      [old, anna],
      [other, { name: 'Hanna', email: 'hanna@example.org' }],
    ]),
  );
  await mails.add([{ messageId: randomUUID(), orderId: old, request: { kind: 'confirmation' } }]);
  await pending.put(recent, anna);
  const erase = (words: string) =>
    runSeatlog(`buyers erase ${words}`, { env: { DATABASE_URL: stored.url, REDIS_URL: redisUrl } });
  const names = async () =>
    (await new TicketRepository(stored.database).readOrders([old, recent, other])).map(({ name, email, tickets }) => [
      name,
      email,
      tickets[0]?.state,
    ]);

  const { stdout } = await erase('anna@example.org --dry-run');
  expect(stdout).toContain('Anna \\x1b[2JMüller');
  expect(stdout).toContain('Would erase the name, the address and the mails of 2 orders.');
  expect((await names())[0]).toEqual([anna.name, anna.email, 'valid']);

  expect((await erase('anna@example.org')).code).toBe(0);
  // A consumer may have read the contact just before.
  await contacts.add(new Map([[recent, anna]]));
  expect(await names()).toEqual([
    [null, null, 'valid'],
    [null, null, 'valid'],
    ['Hanna', 'hanna@example.org', 'valid'],
  ]);
  expect([await mails.ofOrder(old), await pending.read([recent])]).toEqual([[], new Map()]);
  expect((await erase('anna@example.org')).stderr).toContain('No order matches');
  expect((await erase('Anna')).stderr).toContain('neither an e-mail address');
  await erase(other.slice(0, 8));
  expect((await names())[2]).toEqual([null, null, 'valid']);
});
