import { randomBytes, randomUUID } from 'node:crypto';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it } from 'vitest';
import type { BookingDatabase } from '../connection/database.ts';
import { cancelled, created, databaseFixture, orderOf, until } from '../testing/database-fixture.ts';
import { listenForOutbox } from './listen-for-outbox.ts';
import {
  claimOutbox,
  deleteFromOutbox,
  isOutboxEmpty,
  outboxBacklog,
  postponeOutbox,
  renewOutboxClaims,
  type OutboxMessage,
} from './outbox.ts';

const LEASE_MS = 60_000;

describe('outbox', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  async function put(database: BookingDatabase, ...keys: readonly string[]): Promise<void> {
    await sql`INSERT INTO outbox (message_id, topic, record_key, payload)
      SELECT gen_random_uuid(), 'refund-events', key, '{}' FROM unnest(${keys}::text[]) AS key`.execute(database);
  }
  const claim = (claimant: string, limit = 100, leaseMs = LEASE_MS) =>
    claimOutbox(fixture.database, { claimant, limit, leaseMs });
  const keys = (messages: readonly OutboxMessage[]) => messages.map((message) => message.recordKey);
  const ids = (messages: readonly OutboxMessage[]) => messages.map((message) => message.id);
  const remove = (claimant: string, messages: readonly OutboxMessage[]) =>
    deleteFromOutbox(fixture.database, claimant, ids(messages));

  it('T34: does not wait for a claim that was made while the clock was ahead', async () => {
    await put(fixture.database, 'a');
    await claim('crashed', 1, LEASE_MS + 600_000);
    expect([keys(await claim('second')), keys(await claim('third'))]).toEqual([['a'], []]);
  });

  it('T6: waits for the long lease of another relay, although its own lease is short', async () => {
    await put(fixture.database, 'a');
    await claim('first', 1, 300_000);
    const options = { claimant: 'second', limit: 1, leaseMs: 5000, maxLeaseMs: 300_000 };
    expect(await claimOutbox(fixture.database, options)).toEqual([]);
  });

  it('F74: keeps a renewed claim from other relays, and renews no claim of another relay', async () => {
    await put(fixture.database, 'a', 'b');
    const claimed = await claim('first', 2, -1);
    await renewOutboxClaims(fixture.database, 'first', ids(claimed.slice(0, 1)), LEASE_MS / 2);
    expect(keys(await claim('second', 2, -1))).toEqual(['b']);
    await renewOutboxClaims(fixture.database, 'first', ids(claimed), LEASE_MS);
    expect(keys(await claim('third'))).toEqual(['b']);
  });

  it('claims only a few large messages at a time', async () => {
    const payload = JSON.stringify({ data: randomBytes(1_200_000).toString('base64') });
    const rows = ['a', 'b', 'c', 'd'].map((key) => ({
      message_id: randomUUID(),
      topic: 'shop-changes',
      record_key: key,
      payload,
    }));
    await fixture.database.insertInto('outbox').values(rows).execute();
    const claimed = await claimOutbox(fixture.database, { claimant: 'relay', limit: 500, leaseMs: 60_000 });
    expect(claimed.map(({ recordKey }) => recordKey)).toEqual(['a', 'b', 'c']);
  });

  it('P3: claims from a large backlog, although the outbox was empty when it was analyzed', async () => {
    const { database } = fixture;
    const fill = sql`
      INSERT INTO outbox (message_id, topic, record_key, payload)
      SELECT gen_random_uuid(), 'payment-events', key::text, '{}' FROM generate_series(1, 20000) AS key`;
    for (const statement of [fill, sql`DELETE FROM outbox`, sql`VACUUM (ANALYZE, TRUNCATE false) outbox`, fill]) {
      await statement.execute(database);
    }
    expect(await claimOutbox(database, { claimant: 'relay', limit: 500, leaseMs: 1000 })).toHaveLength(500);
  });

  it('notifies the relay of the first message, and urgently of a seat that has ended', async () => {
    const urgencies: boolean[] = [];
    const listener = listenForOutbox({ url: fixture.url, onNotification: (isUrgent) => urgencies.push(isUrgent) });
    await using _ = { [Symbol.asyncDispose]: () => listener.close() };
    await until(() => urgencies.pop() === true);
    expect(await isOutboxEmpty(fixture.database)).toBe(true);
    const order = orderOf('ann', 1, 1);
    for (const events of [created(order), created(orderOf('bob', 1, 2)), cancelled(order)])
      await fixture.apply(...events);
    await until(() => urgencies.includes(true));
    expect([urgencies, await isOutboxEmpty(fixture.database)]).toEqual([[false, true], false]);
  });

  it('returns messages in order, including all messages of a key, and deletes published ones', async () => {
    await put(fixture.database, 'a', 'b', 'a', 'c');
    const claimed = await claim('one');
    expect(keys(claimed)).toEqual(['a', 'b', 'a', 'c']);
    expect(await remove('one', claimed)).toBe(4);
    expect(await outboxBacklog(fixture.database)).toEqual({ messages: 0, oldestAgeMs: 0 });
  });

  it('T6: while a relay has claimed a message, no other relay gets it or later ones with the same key', async () => {
    await put(fixture.database, 'a', 'b', 'a');
    const first = await claim('one', 1);
    expect(keys(first)).toEqual(['a']);
    const second = await claim('two');
    expect(keys(second)).toEqual(['b']);
    await remove('one', first);
    expect(keys(await claim('two'))).toEqual(['a']);
  });

  it('T6: a message that commits after a later one with the same key waits until that one is published', async () => {
    const earlier = await fixture.database.startTransaction().execute();
    await put(earlier, 'a');
    await put(fixture.database, 'a', 'a');
    const first = await claim('one', 1);
    await earlier.commit().execute();
    expect(keys(await claim('two'))).toEqual([]);
    expect(await remove('one', first)).toBe(1);
    expect(keys(await claim('two'))).toEqual(['a', 'a']);
  });

  it('F66: concurrent relays claim each message once, and those of a key in order', async () => {
    await put(fixture.database, ...Array.from({ length: 200 }, (_, index) => `key-${index % 40}`));
    const relays = Array.from({ length: 8 }, (_, index) => `relay-${index}`);
    const claimed: OutboxMessage[] = [];
    await Promise.all(
      relays.map(async (relay) => {
        for (let messages = await claim(relay, 7); messages.length > 0; messages = await claim(relay, 7)) {
          claimed.push(...messages);
          await remove(relay, messages);
        }
      }),
    );
    expect(new Set(ids(claimed)).size).toBe(200);
    expect(claimed).toHaveLength(200);
    for (const sameKey of Map.groupBy(claimed, ({ recordKey }) => recordKey).values()) {
      expect(ids(sameKey)).toEqual(ids(sameKey).toSorted((a, b) => a - b));
    }
  });

  it('F66: a message of a crashed relay is returned again after the lease, with the same id', async () => {
    await put(fixture.database, 'a');
    const [lost] = await claim('dead', 1, 1);
    let again: OutboxMessage[] = [];
    await until(async () => (again = await claim('alive')).length > 0);
    expect(again[0]).toMatchObject({ messageId: lost?.messageId, attempts: 1 });
    expect(await remove('dead', again)).toBe(0);
    expect(await remove('alive', again)).toBe(1);
  });

  it('T6: a message that could not be published blocks later ones with the same key, but no others', async () => {
    await put(fixture.database, 'a', 'a', 'b');
    const claimed = await claim('one');
    const failed = ids(claimed.slice(0, 2));
    await postponeOutbox(fixture.database, 'one', [{ ids: failed, delayMs: LEASE_MS, error: 'no', code: null }]);
    await remove('one', claimed.slice(2));
    await put(fixture.database, 'a', 'b');
    expect(keys(await claim('two'))).toEqual(['b']);
    await postponeOutbox(fixture.database, 'one', [{ ids: failed, delayMs: 0, error: 'no', code: null }]);
    let resumed: OutboxMessage[] = [];
    await until(async () => (resumed = await claim('two')).length > 0);
    expect(keys(resumed)).toEqual(['a', 'a', 'a']);
    expect(ids(resumed)).toEqual(ids(resumed).toSorted((a, b) => a - b));
  });

  it('T6: a commit with messages notifies the listener, which reconnects after a failure', async () => {
    let hints = 0;
    const listener = listenForOutbox({ url: fixture.url, onNotification: () => (hints += 1) });
    try {
      await until(() => hints > 0);
      const order = orderOf('ann', 1, 1);
      await fixture.apply(...created(order));
      const before = hints;
      await fixture.apply(...cancelled(order));
      await until(() => hints > before);
      const beforeBreak = hints;
      await sql`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE application_name = 'seatlog-outbox-listener' AND datname = current_database()`.execute(fixture.database);
      await until(() => hints > beforeBreak);
      // One after connecting, one for the commit, one after reconnecting.
      expect(hints).toBeGreaterThanOrEqual(3);
    } finally {
      await listener.close();
    }
  });
});
