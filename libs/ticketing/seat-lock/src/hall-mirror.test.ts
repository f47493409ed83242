import { reservationIdOf } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import type { Redis } from 'ioredis';
import { beforeEach, expect, it, vi } from 'vitest';
import { MAX_DIRECT_SEATS } from './hall-mirror.ts';
import { changesKey, seatKey, tagOf } from './keys.ts';
import { salesOf } from './testing.ts';
import {
  acquired,
  describeTopologies,
  EVENT,
  LAST_SEAT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  until,
} from './testing/seat-lock-fixture.ts';

const others = Array.from({ length: MAX_DIRECT_SEATS }, (_, index) => `gala:${'ABC'[index % 3]}-2-${index + 1}`);
const hall = [...seatIds, ...others];

describeTopologies('reading a hall again', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  const read = async () => (await fixture.lock.readHall(hall)).map(({ state }) => state);
  const readKeys = async () => (await fixture.lock.readSeats(hall)).map(({ state }) => state);
  const hold = (sessionId: string, seats: string[], maxHoldMs = 60_000) =>
    fixture.lock.putBasket({ eventId: EVENT, sessionId, seatIds: seats, maxHoldMs });
  beforeEach(async () => {
    await fixture.reset();
    await read();
  });

  it('shows each transition at once', async () => {
    await hold('ann', [SEAT, LAST_SEAT]);
    expect(await fixture.lock.readHall(hall)).toEqual(await fixture.lock.readSeats(hall));
    await hold('ann', [LAST_SEAT]);
    expect((await read()).slice(0, 4)).toEqual(['FREE', 'FREE', 'FREE', 'HELD']);
    const { orderId, seats } = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect((await read())[0]).toBe('HELD');
    const sale = { seatId: SEAT, orderId, reservationId: reservationIdOf(orderId, SEAT), epoch: seats[0]?.epoch ?? 0 };
    await fixture.lock.updateSeats([{ type: 'sold', ...sale }]);
    expect((await read())[0]).toBe('SOLD');
    await fixture.lock.updateSeats([{ type: 'freed', ...sale }]);
    expect(await Promise.all([read(), read()])).toEqual([await readKeys(), await readKeys()]);
  });

  it('reads only the keys that have changed', async () => {
    await hold('ann', [OTHER_SEAT]);
    using mget = vi.spyOn(Reflect.getPrototypeOf(Reflect.getPrototypeOf(fixture.redis) ?? {}) as Redis, 'mget');
    await Promise.all([read(), read()]);
    expect(mget.mock.calls).toEqual([[[seatKey(tagOf(fixture.redis, OTHER_SEAT), OTHER_SEAT)]]]);
  });

  it('shows the end of a hold, which has no entry in the stream', async () => {
    await hold('ann', [SEAT], 200);
    await read();
    await until(async () => (await readKeys())[0] === 'FREE');
    expect((await read())[0]).toBe('FREE');
  });

  it.each(['all data', 'the latest writes'])('follows a Redis that has lost %s', async (loss) => {
    await hold('ann', [SEAT]);
    expect((await read())[0]).toBe('HELD');
    const tag = tagOf(fixture.redis, SEAT);
    const [last] = await fixture.redis.xrevrange(changesKey(tag), '+', '-', 'COUNT', 1);
    await Promise.all([fixture.redis.del(seatKey(tag, SEAT)), fixture.redis.xdel(changesKey(tag), last?.[0] ?? '')]);
    if (loss === 'all data') await fixture.flush();
    expect((await read())[0]).toBe('FREE');
    await fixture.lock.reconcile(EVENT, hall, salesOf([{ seatId: SEAT, orderId: 'o', reservationId: 'r', epoch: 1 }]));
    expect((await read())[0]).toBe('SOLD');
  });

  it('misses none of more changes than it reads from the stream', async () => {
    await Promise.all(others.map((seatId, index) => hold(`buyer-${index}`, [seatId])));
    expect(await read()).toEqual(hall.map((seatId) => (others.includes(seatId) ? 'HELD' : 'FREE')));
  });
});
