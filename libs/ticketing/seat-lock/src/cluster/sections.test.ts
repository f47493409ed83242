/** What only a cluster can get wrong. The tests of orders, baskets and limits run on a cluster too. */
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { followHolds, unreadableHolds } from '../follow-holds.ts';
import { requestKey, seatKey } from '../keys.ts';
import { primariesOf } from '../redis-connection.ts';
import { SlotLocks } from '../slot-locks.ts';
import {
  acquired,
  EVENT,
  LAST_SEAT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  THIRD_SEAT,
} from '../testing/seat-lock-fixture.ts';
import { salesOf } from '../testing.ts';

describe('sections on a Redis Cluster', () => {
  const fixture = fixtureOfSuite(() => seatLockFixture('cluster'));
  beforeEach(() => fixture.reset());
  afterEach(() => vi.restoreAllMocks());

  const order = requestOf('ann', [SEAT, OTHER_SEAT]);
  const states = async () => (await fixture.lock.readSeats([SEAT, OTHER_SEAT])).map(({ state }) => state);

  async function nodeOf(section: string) {
    const nodes = primariesOf(fixture.redis);
    const keys = await Promise.all(nodes.map((node) => node.keys(`*{${section}}*`)));
    return nodes[keys.findIndex(({ length }) => length > 0)];
  }

  /** Leaves what a request leaves that crashes after its first section. */
  async function crashBetweenSections() {
    const attempt = await acquired(fixture.lock, order);
    await fixture.lock.markUnknown(attempt);
    await fixture.redis.del(seatKey('gala:B', OTHER_SEAT), requestKey('gala:B', 'ann', order.idempotencyKey));
    return attempt;
  }

  it('T33: stores the sections of one event on different nodes', async () => {
    expect(new Set(await Promise.all(['gala:A', 'gala:B', 'gala:C'].map(nodeOf))).size).toBe(3);
  });

  it('T33: concurrent orders get all their seats or none', async () => {
    const choices = [[SEAT, OTHER_SEAT], [OTHER_SEAT, LAST_SEAT], [SEAT, THIRD_SEAT, LAST_SEAT], [LAST_SEAT]];
    const requests = Array.from({ length: 100 }, (_, index) => requestOf(`u${index}`, choices[index % 4] ?? []));
    const results = await Promise.all(requests.map((request) => fixture.lock.acquire(request)));
    const winners = requests.filter((_, index) => results[index]?.type === 'acquired');
    const holders = (await fixture.lock.readSeats(seatIds)).map((seat) =>
      seat.state === 'HELD' ? [seat.sessionId] : [],
    );
    expect(winners).not.toEqual([]);
    expect(holders).toEqual(
      seatIds.map((seatId) => winners.filter((won) => won.seatIds.includes(seatId)).map((won) => won.sessionId)),
    );
  });

  it('T33: releases the first section if the second one fails', async () => {
    await fixture.redis.set(requestKey('gala:B', 'ann', order.idempotencyKey), 'not a hash');
    await expect(fixture.lock.acquire(order)).rejects.toMatchObject({ code: 'REDIS_REFUSED' });
    expect(await states()).toEqual(['FREE', 'FREE']);
  });

  it('negative control: without the release, a refused order keeps its first section', async () => {
    await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    vi.spyOn(SlotLocks.prototype, 'release').mockResolvedValue(true);
    expect((await fixture.lock.acquire(order)).type).toBe('taken');
    expect(await states()).toEqual(['HELD', 'HELD']);
  });

  it('F64: a retry completes an order whose request crashed between two sections', async () => {
    const { token } = await crashBetweenSections();
    const retried = await acquired(fixture.lock, order);
    expect([retried.token, await states()]).toEqual([token, ['HELD', 'HELD']]);
    await fixture.lock.withdraw(retried);
    expect(await states()).toEqual(['HELD', 'FREE']);
  });

  it('F64: refuses that retry if another buyer has taken the second section', async () => {
    await crashBetweenSections();
    await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    expect(await fixture.lock.acquire(order)).toMatchObject({ type: 'taken', seats: [{ seatId: OTHER_SEAT }] });
  });

  it.each(['gala:A', 'gala:B'])(
    'F60: a retry finds its payment after the node of %s has lost its data',
    async (section) => {
      const attempt = await acquired(fixture.lock, order);
      await fixture.lock.markUnknown(attempt);
      await (await nodeOf(section))?.flushdb();
      expect(await fixture.lock.isLoaded(EVENT, seatIds)).toBe(false);
      expect((await fixture.lock.acquire(order)).type).toBe('not-loaded');
      expect((await fixture.lock.acquire(requestOf('bob', [LAST_SEAT]))).type).toBe('acquired');
      await fixture.lock.reconcile(EVENT, seatIds, salesOf([]));
      expect(await fixture.lock.acquire(order)).toMatchObject({ type: 'resumed', attempt: { token: attempt.token } });
    },
  );

  it('T33: does not join an order that has the same seats only in the first section', async () => {
    await fixture.lock.markUnknown(await acquired(fixture.lock, order));
    await fixture.lock.withdraw(await acquired(fixture.lock, order));
    expect((await fixture.lock.acquire(requestOf('ann', [SEAT, LAST_SEAT], 'key-2'))).type).toBe('taken');
    expect((await fixture.lock.acquire(requestOf('ann', order.seatIds, 'key-3'))).type).toBe('joined');
  });

  it('T8: all sections of a basket share one deadline and ten extensions', async () => {
    const put = (seats: readonly string[]) =>
      fixture.lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds: seats });
    const first = await put([SEAT]);
    if (first.type !== 'held') throw new Error(`unexpected result: ${first.type}`);
    const expectDeadline = async (lockedUntil: number) =>
      expect(await fixture.lock.readSeats([OTHER_SEAT, LAST_SEAT])).toMatchObject([{ lockedUntil }, { lockedUntil }]);
    await put([OTHER_SEAT, LAST_SEAT]);
    await expectDeadline(first.hold.heldUntil);
    for (let count = 0; count < 10; count += 1) {
      const result = await fixture.lock.extendBasket(EVENT, 'ann', first.token);
      await expectDeadline(result.type === 'extended' ? result.hold.heldUntil : 0);
    }
    await put([SEAT]);
    expect(await fixture.lock.extendBasket(EVENT, 'ann', first.token)).toEqual({ type: 'none-left' });
  });

  it('E6: a basket that asks for all seats or none keeps what it has if one section refuses', async () => {
    const put = (sessionId: string, seats: readonly string[]) =>
      fixture.lock.putBasket({ eventId: EVENT, sessionId, seatIds: seats, isAllOrNone: true });
    const holders = async () =>
      (await fixture.lock.readSeats([SEAT, OTHER_SEAT, LAST_SEAT])).map(
        (seat) => 'sessionId' in seat && seat.sessionId,
      );
    await put('ann', [LAST_SEAT]);
    await put('bob', [SEAT]);
    expect(await put('ann', [SEAT, OTHER_SEAT])).toMatchObject({ refused: [{ seatId: SEAT }] });
    expect(await holders()).toEqual(['bob', false, 'ann']);
    expect(await put('ann', [OTHER_SEAT])).toMatchObject({ refused: [] });
    expect(await holders()).toEqual(['bob', 'ann', false]);
  });

  it('follows the holds of all sections', async () => {
    const events = () => new Map([[EVENT, seatIds]]);
    const held = new Set<string>();
    for await (const update of followHolds({
      url: fixture.url,
      clientName: 'test',
      events,
      unreadable: unreadableHolds(() => {}),
      signal: AbortSignal.timeout(60_000),
    })) {
      if (update.type === 'unavailable') continue;
      for (const seatId of update.heldUntil.keys()) held.add(seatId);
      if (held.size === 0) await acquired(fixture.lock, requestOf('ann', seatIds));
      if (held.size === seatIds.length) break;
    }
    expect([...held].sort()).toEqual(seatIds);
  });
});
