import type { QueueRecord } from '@seatlog/booking';
import { expect, it } from 'vitest';
import { nextRound } from './admission.ts';
import { nextTransition } from './calendar.ts';
import { OLD_QUEUE_MS, TURN_MS } from './queue.ts';
import { Rooms } from './rooms.ts';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const fields = { eventId: 'gala', queueId: 1, at: 1 };
const opened = { type: 'Opened', ...fields, draw: null } as const;
const joined = (sessionId: string, more = {}) => ({ type: 'Joined', ...fields, sessionId, ...more }) as const;
const admitted = { type: 'Admitted', ...fields, round: 1, upTo: 1, phase: 'admitting', seatsLeft: 9 } as const;
const startingAt = (startsAt: number, revision = 1) => ({ revision, startsAt, endsAt: 1000 * DAY });

function replay(...records: readonly QueueRecord[]): Rooms {
  const rooms = new Rooms();
  for (const record of records) rooms.apply(record);
  return rooms;
}

/** Applies the next transition, and returns the states of these places. */
function statesAfter(rooms: Rooms, now: number, startsAt: number, ...sessions: string[]) {
  const facts = { now, sale: startingAt(startsAt), isQueueWanted: false, maxPerAddress: 1, newSeed: () => '' };
  rooms.apply(nextTransition(rooms.of('gala'), facts)!);
  return sessions.map((sessionId) => rooms.queues.get('gala')?.placeOf(sessionId, now)?.state);
}

it.each([
  [-DAY, undefined],
  [-45 * MINUTE, undefined],
  [-MINUTE, 'in-draw'],
  [MINUTE, 'in-draw'],
])('Q12: %i ms after the start, a lobby that 0.9.0 has opened too early loses only those who looked', (ms, state) => {
  const startsAt = 21 * DAY;
  const rooms = replay(
    { ...opened, draw: { maxPerAddress: 1 }, control: { isPaused: false, maxPace: null, pace: 86 } },
    joined('looker', { earlyFrom: 'office' }),
    joined('fan', { earlyFrom: 'office', at: startsAt + ms - 2 * MINUTE }),
  );
  expect(statesAfter(rooms, startsAt + ms, startsAt, 'looker', 'fan')).toEqual([undefined, state]);
  expect([rooms.queues.has('gala'), rooms.of('gala').setting.control.pace]).toEqual([state !== undefined, 86]);
});

it('Q13: limits the places of an address in the draw of a new start, which no earlier turn passes', () => {
  const rooms = replay(opened, ...['bot', 'twin'].map((id) => joined(id, { lateFrom: 'farm' })), admitted);
  expect(statesAfter(rooms, 1000, MINUTE, 'bot', 'twin')).toEqual(['in-draw', 'after-draw']);
  expect([rooms.of('gala').keepsTurn('bot', 1000), rooms.of('gala').wasInShop('bot')]).toEqual([false, true]);
});

it('Q13: follows the newer times in the log until the database has been read again', () => {
  const newer = startingAt(0, 5);
  const own = startingAt(DAY, 4);
  const room = replay({ ...opened, sale: newer }).of('gala');
  expect([room.saleTimes(own, 0), room.saleTimes(own, MINUTE)]).toEqual([newer, own]);
});

it('Q12: closes a queue that a trickle of visitors has kept open, and keeps their turns with the records', () => {
  const now = OLD_QUEUE_MS + MINUTE;
  const paced = { type: 'Controlled', ...fields, control: { pace: 5 } } as const;
  const rooms = replay(paced, opened, joined('ann'), { ...admitted, at: now });
  const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 9, threshold: 9, pace: null };
  const facts = { now, seats: null, areOrdersFailing: false, ...limits };
  expect(nextRound(rooms.queues.get('gala')!, facts)).toEqual({ type: 'Closed' });
  rooms.apply({ type: 'Closed', ...fields, at: now });
  const stateAt = (time: number) => [rooms.of('gala').keepsTurn('ann', time), rooms.planRetention(time).deleteBefore];
  expect(stateAt(now + TURN_MS - 1)).toEqual([true, 1 - DAY]);
  expect(stateAt(now + TURN_MS)).toEqual([false, now + TURN_MS - DAY]);
});
