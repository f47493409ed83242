import { reservationIdOf, type SeatUpdate } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { Redis } from 'ioredis';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { followHolds, type HoldUpdate, unreadableHolds } from './follow-holds.ts';
import { changesKey } from './keys.ts';
import {
  acquired,
  EVENT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  until,
} from './testing/seat-lock-fixture.ts';
import type { Attempt } from './types.ts';
import { salesOf } from './testing.ts';

const soldTo = ({ orderId, seats }: Attempt) =>
  seats.map(({ seatId, epoch }) => ({ seatId, epoch, orderId, reservationId: reservationIdOf(orderId, seatId) }));

describe('following the holds of an event', () => {
  const fixture = fixtureOfSuite(seatLockFixture);
  let stop: AbortController;
  let updates: HoldUpdate[];
  let following: Promise<void>;
  /** What a follower knows: held seats and the ends of their holds. */
  let held: Map<string, number>;

  beforeEach(async () => {
    await fixture.reset();
    stop = new AbortController();
    updates = [];
    held = new Map();
    return async () => {
      stop.abort();
      await following;
    };
  });

  const clientName = `follower-${process.pid}`;

  async function disconnect(): Promise<void> {
    const clients = String(await fixture.redis.client('LIST')).split('\n');
    const id = /^id=(\d+)/.exec(clients.find((client) => client.includes(` name=${clientName} `)) ?? '')?.[1];
    await fixture.redis.client('KILL', 'ID', Number(id));
  }

  function start(eventIds = [EVENT]): void {
    following = (async () => {
      const events = () => new Map(eventIds.map((eventId) => [eventId, seatIds]));
      const unreadable = unreadableHolds((update) => updates.push(update));
      const options = { url: fixture.url, clientName, events, unreadable, signal: stop.signal };
      for await (const update of followHolds(options)) {
        updates.push(update);
        if (update.type === 'snapshot') held = new Map(update.heldUntil);
        if (update.type !== 'changes') continue;
        for (const [seatId, heldUntil] of update.heldUntil) {
          if (heldUntil === null) held.delete(seatId);
          else held.set(seatId, heldUntil);
        }
      }
    })();
  }

  const updateSeat = (update: SeatUpdate) => fixture.lock.updateSeats([update]);
  const holds = async (...expected: readonly (readonly [seatId: string, heldUntil: number])[]) => {
    await until(async () => {
      return held.size === expected.length && expected.every(([seatId, heldUntil]) => held.get(seatId) === heldUntil);
    });
  };
  const snapshots = () => updates.filter((update) => update.type === 'snapshot').length;

  it('T34: repeats the snapshot after the clock of the follower has jumped', async () => {
    await acquired(fixture.lock, requestOf('ann', [SEAT]));
    start();
    await until(() => held.has(SEAT));
    held.clear();
    const { now } = Date;
    using _ = vi.spyOn(Date, 'now').mockImplementation(() => now() - 600_000);
    await expect.poll(() => [...held.keys()]).toEqual([SEAT]);
  });

  it('starts with the current holds, and then reports every change', async () => {
    const first = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    start();
    await holds([SEAT, first.lockedUntil]);
    const second = await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    await holds([SEAT, first.lockedUntil], [OTHER_SEAT, second.lockedUntil]);
    await fixture.lock.release(first);
    await holds([OTHER_SEAT, second.lockedUntil]);
    await fixture.lock.markUnknown(second);
    const resumed = await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    await holds([OTHER_SEAT, resumed.lockedUntil]);
    for (const seat of soldTo(resumed)) await updateSeat({ type: 'sold', ...seat });
    const third = await acquired(fixture.lock, requestOf('eve', [SEAT]));
    await holds([OTHER_SEAT, resumed.lockedUntil], [SEAT, third.lockedUntil]);
    for (const seat of soldTo(resumed)) await updateSeat({ type: 'freed', ...seat });
    await holds([SEAT, third.lockedUntil]);
    expect(snapshots()).toBe(1);
  });

  it('every script that changes seats appends one entry', async () => {
    const states = async () => {
      const entries = await fixture.redis.xrange(changesKey(EVENT), '-', '+');
      await fixture.redis.del(changesKey(EVENT));
      return entries.map(([, fields]) => fields.join(' '));
    };
    await states();
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT, OTHER_SEAT]));
    const hold = `h|${attempt.lockedUntil}`;
    expect(await states()).toEqual([`A-1-1 ${hold} B-1-2 ${hold}`]);
    const [sold, other] = soldTo(attempt);
    if (sold === undefined || other === undefined) throw new Error('two seats expected');
    await updateSeat({ type: 'sold', ...sold });
    await updateSeat({ type: 'rejected', ...other, owner: null });
    expect(await states()).toEqual(['A-1-1 s', 'B-1-2 .']);
    const next = { ...other, orderId: 'next' };
    await fixture.lock.reconcile(EVENT, seatIds, salesOf([next], 'CANCELLED'));
    expect(await states()).toEqual(['A-1-1 .', 'B-1-2 s']);
    await updateSeat({ type: 'freed', ...next });
    await updateSeat({ type: 'freed', ...next });
    expect(await states()).toEqual(['B-1-2 .']);
  });

  it('follows several events on shards behind one endpoint, which refuse a read across slots', async () => {
    const xread = Reflect.get(Redis.prototype, 'xread') as (...words: unknown[]) => Promise<null>;
    const spy = vi.spyOn(Redis.prototype, 'xread').mockImplementation(function (this: Redis, ...words: unknown[]) {
      if (words.length - words.indexOf('STREAMS') === 3) return xread.apply(this, words);
      return Promise.reject(new Error("ERR CROSSSLOT Keys in request don't hash to the same slot"));
    });
    onTestFinished(() => spy.mockRestore());
    start([EVENT, 'matinee']);
    await until(async () => snapshots() === 2);
    const { lockedUntil } = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await holds([SEAT, lockedUntil]);
    expect(updates.map(({ type }) => type)).toEqual(['snapshot', 'snapshot', 'changes']);
  });

  it('T21: follows an event behind one whose keys Redis refuses to read, and that one once it is repaired', async () => {
    await fixture.redis.set(changesKey('bad'), 'not a stream');
    start(['bad', EVENT]);
    await until(async () => snapshots() === 1);
    const { lockedUntil } = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await holds([SEAT, lockedUntil]);
    expect(updates[0]).toMatchObject({ type: 'unavailable', eventId: 'bad', error: { code: 'REDIS_REFUSED' } });
    expect(updates.filter(({ eventId }) => eventId !== 'bad').map(({ type }) => type)).toEqual(['snapshot', 'changes']);
    await fixture.redis.del(changesKey('bad'));
    await expect.poll(() => updates.at(-1)).toMatchObject({ type: 'snapshot', eventId: 'bad' });
  });

  it('F60: reads all seats after Redis has lost its data, its connection or old changes', async () => {
    await acquired(fixture.lock, requestOf('ann', [SEAT]));
    start();
    await until(async () => held.size === 1);
    await fixture.reset();
    await holds();
    await disconnect();
    await until(async () => updates.at(-1)?.type === 'snapshot' && snapshots() === 3);
    expect(updates.some((update) => update.type === 'unavailable')).toBe(true);
    const { lockedUntil } = await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    await holds([OTHER_SEAT, lockedUntil]);
    // The stream does not keep this many changes.
    const burst = fixture.redis.multi();
    for (let count = 0; count < 10_000; count += 1) burst.xadd(changesKey(EVENT), '*', 'A-1-1', 'h|1');
    await burst.exec();
    await holds([OTHER_SEAT, lockedUntil]);
    await until(async () => snapshots() === 4);
  });
});
