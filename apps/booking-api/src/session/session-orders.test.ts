import { verifyStatusToken } from '@seatlog/booking';
import { expect, it, vi } from 'vitest';
import { apiFixture, reserve, seat, sessionHeader, TOKEN_SECRET } from '../testing/api-fixture.ts';

it('P16: a session lists its orders before the database has them, and after Redis has lost them', async () => {
  await using fixture = await apiFixture();
  const readSessionOrders = vi.fn().mockResolvedValue([]);
  Object.assign(fixture.repository, { readSessionOrders });
  const list = async (headers: object) =>
    (await fixture.app.inject({ url: '/reservations', headers: { ...headers } })).json();
  const { orderId, token } = (await reserve(fixture.app, { seats: [seat(1), seat(2)] })).body;
  expect(await list(sessionHeader('ann'))).toMatchObject([
    { orderId, token, status: 'PENDING', eventName: 'Spring Gala' },
  ]);
  expect(fixture.publisher.written[0]).toMatchObject({ sessionId: readSessionOrders.mock.lastCall?.[0].sessionId });
  expect(readSessionOrders.mock.lastCall?.[0].orderIds).toEqual([fixture.publisher.written[0]?.orderId]);
  expect(await list(sessionHeader('bob'))).toEqual([]);
  expect(await list({})).toMatchObject({ code: 'SESSION_REQUIRED' });

  await fixture.redis.flushdb();
  const order = verifyStatusToken(String(token), TOKEN_SECRET);
  readSessionOrders.mockResolvedValue([{ ...order, status: 'CONFIRMED', endedSeatIds: [seat(1)] }]);
  const labels = { sectionLabel: 'A', rowLabel: '1', seatLabel: '2', standing: false };
  expect(await list(sessionHeader('ann'))).toMatchObject([
    { token, seats: [{ description: 'A, row 1, seat 2', labels }] },
  ]);
  readSessionOrders.mockRejectedValue(new Error('unavailable'));
  expect(await list(sessionHeader('ann'))).toMatchObject({ code: 'STATUS_UNAVAILABLE' });
});
