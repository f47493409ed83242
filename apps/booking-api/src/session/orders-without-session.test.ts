import { exec } from 'node:child_process';
import { hash, randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { apiFixture, EVENT, reserve, seat } from '../testing/api-fixture.ts';
import { QueueLogService } from '../waiting-room/queue-log.service.ts';
import { VisitorCounter } from '../waiting-room/visitor-counter.ts';

const noSession = { buyer: null };

describe('orders without a session', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeAll(async () => {
    await fixture.app.listen(0, '127.0.0.1');
  });
  beforeEach(() => fixture.reset());

  it('work with curl alone', async () => {
    const url = await fixture.app.getUrl();
    const run = async (line: string) => (await promisify(exec)(line, { env: { PATH: process.env['PATH'] } })).stdout;
    expect(JSON.parse(await run(`curl -s ${url}/events`))).toMatchObject([{ eventId: EVENT, seats: 10 }]);
    expect(await run(`curl -s ${url}/events/${EVENT}/seats | head -c 600`)).toContain(
      '"seats":[{"seatId":"gala:A-1-1","section":"A","row":"1","number":1,"price":4500,"state":"FREE"}',
    );
    const order = `curl -s -X POST ${url}/events/${EVENT}/reservations -H 'content-type: application/json' -H 'idempotency-key: first' -d '{"userId":"ada","seats":["gala:A-1-1","gala:A-1-2"],"payment":{"method":"card","cardToken":"tok_ok"}}'`;
    const accepted = JSON.parse(await run(order));
    expect(Object.keys(accepted)).toEqual([
      'orderId',
      'token',
      'statusUrl',
      'seats',
      'total',
      'lockedUntil',
      'records',
    ]);
    expect(JSON.parse(await run(order))).toEqual(accepted);
    expect(fixture.publisher.written).toHaveLength(2);
    expect(JSON.parse(await run(`curl -s ${url}${accepted.statusUrl}`))).toMatchObject({ status: 'PENDING' });
  });

  it('cannot reuse a key for other seats', async () => {
    await reserve(fixture.app, noSession);
    expect((await reserve(fixture.app, { ...noSession, seats: [seat(2)] })).body['code']).toBe('IDEMPOTENCY_MISMATCH');
  });

  it('can be resumed only with the same user, key and card token', async () => {
    const order = { ...noSession, cardToken: 'tok_of_ann' };
    fixture.publisher.outcomes.push('unknown-but-written');
    const { orderId } = (await reserve(fixture.app, order)).body;
    for (const guess of [{ cardToken: 'tok_of_eve' }, { key: 'key-2' }, { userId: 'eve' }]) {
      expect(await reserve(fixture.app, { ...order, ...guess })).toMatchObject({
        status: 409,
        body: { code: 'SEAT_TAKEN', seats: [seat(1)] },
      });
    }
    expect(await reserve(fixture.app, order)).toMatchObject({ status: 202, body: { orderId } });
  });

  it('cannot take over the order or the basket of a session', async () => {
    fixture.publisher.outcomes.push('unknown-but-written');
    await reserve(fixture.app);
    expect((await reserve(fixture.app, noSession)).body['code']).toBe('SEAT_TAKEN');
    expect((await reserve(fixture.app, { ...noSession, basketToken: randomUUID() })).status).toBe(401);
  });

  it('do not get the stored response of a session whose id is their user id', async () => {
    const userId = hash('sha256', 'ann', 'base64url').slice(0, 22);
    expect((await reserve(fixture.app, { buyer: 'ann' })).status).toBe(202);
    expect((await reserve(fixture.app, { ...noSession, userId })).body['code']).toBe('SEAT_TAKEN');
  });

  it('do not open a queue, in which they could not take a place', async () => {
    const log = Object.assign(fixture.app.get(QueueLogService), { isEnabled: true });
    onTestFinished(() => void Object.assign(log, { isEnabled: false }));
    using add = vi.spyOn(fixture.app.get(VisitorCounter), 'add');
    await reserve(fixture.app, noSession);
    expect(add).not.toHaveBeenCalled();
    await reserve(fixture.app);
    expect(add).toHaveBeenCalledOnce();
  });

  it('count towards the limits per card and address', async () => {
    await using limited = await apiFixture({ configuration: { MAX_SEATS_PER_CARD: 1, MAX_HELD_SEATS_PER_ADDRESS: 1 } });
    const { app, publisher, payments } = limited;
    publisher.outcomes.push('unknown');
    await reserve(app, noSession);
    const next = { ...noSession, userId: 'bob', key: 'key-2', seats: [seat(2)] };
    expect((await reserve(app, next)).body).toMatchObject({ code: 'PURCHASE_LIMIT_REACHED', holder: 'card' });
    // Above the limit of the address, the card is checked before seats are locked.
    expect((await reserve(app, { ...next, cardToken: 'tok_other' })).status).toBe(202);
    const checked = payments.authorized.filter(({ cardToken }) => cardToken === 'tok_other');
    expect(checked).toEqual([checked[0], checked[0]]);
  });

  it('are refused with REQUIRE_SESSION', async () => {
    await using api = await apiFixture({ configuration: { REQUIRE_SESSION: true } });
    const { app } = api;
    expect(await reserve(app, noSession)).toMatchObject({ status: 401, body: { code: 'SESSION_REQUIRED' } });
    expect((await reserve(app)).status).toBe(202);
  });
});
