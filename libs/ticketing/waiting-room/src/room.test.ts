import { WHOLE_SHOP } from '@seatlog/booking';
import { describe, expect, it } from 'vitest';
import { nextTransition } from './calendar/calendar.ts';
import { CROWD_WINDOW_MS, CrowdWindows } from './calendar/crowd.ts';
import { OLD_QUEUE_MS, TURN_MS } from './queue/queue.ts';
import type { Rooms } from './rooms.ts';
import { nextStep, replay, replayRooms } from './testing/replayed-queue.ts';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const fields = { eventId: 'gala', queueId: 1, at: 1 };
const opened = { type: 'Opened', ...fields, draw: null } as const;
const joined = (sessionId: string, more = {}) => ({ type: 'Joined', ...fields, sessionId, ...more }) as const;
const admitted = { type: 'Admitted', ...fields, round: 1, upTo: 1, phase: 'admitting', seatsLeft: 9 } as const;
const startingAt = (startsAt: number, revision = 1) => ({ revision, startsAt, endsAt: 1000 * DAY });

/** Applies the next transition, and returns the states of these places. */
function statesAfter(rooms: Rooms, now: number, startsAt: number, ...sessions: string[]) {
  const facts = {
    now,
    sale: startingAt(startsAt),
    isQueueWanted: false,
    threshold: 9,
    maxPerAddress: 1,
    newSeed: () => '',
  };
  rooms.apply(nextTransition(rooms.of('gala'), facts)!);
  return sessions.map((sessionId) => rooms.queues.get('gala')?.placeOf(sessionId, now)?.state);
}

it('Q12: closes a lobby whose start is far away, and keeps the pace that was set', () => {
  const startsAt = 21 * DAY;
  const rooms = replayRooms(
    { ...opened, draw: { maxPerAddress: 1 }, control: { isPaused: false, maxPace: null, pace: 86 } },
    joined('looker', { earlyFrom: 'office' }),
  );
  expect(statesAfter(rooms, startsAt - DAY, startsAt, 'looker')).toEqual([undefined]);
  expect([rooms.queues.has('gala'), rooms.of('gala').setting.control.pace]).toEqual([false, 86]);
});

it('Q13: limits the places of an address in the draw of a new start, which no earlier turn passes', () => {
  const rooms = replayRooms(opened, ...['bot', 'twin'].map((id) => joined(id, { lateFrom: 'farm' })), admitted);
  expect(statesAfter(rooms, 1000, MINUTE, 'bot', 'twin')).toEqual(['in-draw', 'after-draw']);
  expect([rooms.of('gala').keepsTurn('bot', 1000), rooms.of('gala').wasInShop('bot')]).toEqual([false, true]);
});

it('Q13: follows the newer times in the log until the database has been read again', () => {
  const newer = startingAt(0, 5);
  const own = startingAt(DAY, 4);
  const room = replayRooms({ ...opened, sale: newer }).of('gala');
  expect([room.saleTimes(own, 0), room.saleTimes(own, MINUTE)]).toEqual([newer, own]);
});

it('Q12: closes a queue that a trickle of visitors has kept open, and keeps their turns with the records', () => {
  const now = OLD_QUEUE_MS + MINUTE;
  const paced = { type: 'Controlled', ...fields, control: { pace: 5 } } as const;
  const queue = replay(paced, opened, joined('ann'), { ...admitted, at: now });
  const { rooms } = queue;
  expect(nextStep(queue, { now, seats: null, threshold: 9 })?.type).toBe('Closed');
  rooms.apply({ type: 'Closed', ...fields, at: now });
  const stateAt = (time: number) => [rooms.of('gala').keepsTurn('ann', time), rooms.planRetention(time).deleteBefore];
  expect(stateAt(now + TURN_MS - 1)).toEqual([true, 1 - DAY]);
  expect(stateAt(now + TURN_MS)).toEqual([false, now + TURN_MS - DAY]);
});

const heartbeat = (at: number) => ({ type: 'Present' as const, ...fields, at, numbers: [] });
const heartbeats = (from: number, seconds: number) =>
  Array.from({ length: seconds }, (_, second) => heartbeat(from + 1000 * second));
const seats = { free: 100, unsold: 100, at: 0 };

it.each(['gala', WHOLE_SHOP])(
  'Q12: keeps the numbers of absent buyers through a long pause of %s, and for a turn after it',
  (eventId) => {
    const pause = (isPaused: boolean) => ({ type: 'Controlled', ...fields, eventId, control: { isPaused } }) as const;
    const queue = replay(pause(true), opened, joined('ann'), ...heartbeats(0, 60));
    const isOpenAt = (now: number) => {
      const record = nextStep(queue, { now, seats, threshold: 9 });
      if (record !== null) queue.rooms.apply(record);
      return queue.rooms.queues.has('gala');
    };
    expect([queue.waiting, ...[MINUTE, DAY, 21 * DAY].map(isOpenAt)]).toEqual([0, true, true, true]);
    queue.rooms.apply(pause(false));
    // The first rounds call all numbers, so only the time since the pause keeps the queue open after them.
    expect([0, 1000, 2000].map((ms) => isOpenAt(22 * DAY + ms))).toEqual([true, true, true]);
    expect([queue.uncalled, queue.unserved]).toEqual([0, 1]);
    expect([TURN_MS - 1, TURN_MS].map((ms) => isOpenAt(22 * DAY + ms))).toEqual([true, false]);
  },
);

describe('a clock that is ten minutes ahead', () => {
  const AHEAD = DAY + 10 * MINUTE;
  const wrong = [opened, joined('ann'), joined('bob'), heartbeat(AHEAD), { ...admitted, at: AHEAD }];

  it('Q15: holds up neither rounds nor seats after it has been corrected', () => {
    const queue = replay(...wrong, ...heartbeats(DAY, 8));
    expect(queue.rooms.shopCapacity.roundAt).toBe(DAY + 7000);
    expect(nextStep(queue, { now: DAY + 8000, seats, pace: 1 })).toMatchObject({ numbers: [2] });
    expect(queue.shoppers.count(DAY + MINUTE)).toBe(0);
    for (const record of heartbeats(DAY + 8000, 50)) queue.rooms.apply(record);
    expect(queue.waiting).toBe(0);
  });

  it('Q15: makes no buyer count as gone sooner while it disagrees with another', () => {
    const both = heartbeats(DAY, 40).flatMap((record) => [heartbeat(record.at + 10 * MINUTE), record]);
    const { rooms, waiting } = replay(...wrong, ...both);
    expect([waiting, rooms.shopCapacity.roundAt, rooms.shopCapacity.clock.isDisputed(AHEAD + MINUTE)]).toEqual([
      1,
      AHEAD,
      true,
    ]);
  });

  it('Q15: leaves no count of visitors behind that later ones would add up to a crowd', () => {
    const windows = new CrowdWindows();
    windows.open(null, AHEAD).sessions.add('ann');
    expect(windows.find(null, AHEAD - 1000)?.sessions.size).toBe(1);
    expect(windows.open(null, DAY)).toMatchObject({ sessions: new Set(), endsAt: DAY + CROWD_WINDOW_MS });
  });

  it('Q15: has its early draw repeated at the start', () => {
    const lobby = [{ ...opened, draw: { maxPerAddress: 0 } }, joined('ann', { earlyFrom: 'home' })];
    const rooms = replayRooms(...lobby, { type: 'Drawn', ...fields, at: AHEAD, seed: '' }, ...heartbeats(DAY, 8));
    expect(statesAfter(rooms, DAY + 8000, DAY + 5 * MINUTE, 'ann')).toEqual(['in-draw']);
  });
});
