import type { Place, QueueStatus } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import {
  hasChanged,
  needsCheckIn,
  peopleAhead,
  pollDelayMs,
  turnWaitSeconds,
  withStatus,
} from '@seatlog/contracts/queue-progress';
import { type Prospect, prospectOf } from './prospect.ts';
import { waitingTexts } from './waiting-texts.ts';

const queue: QueueStatus = {
  phase: 'admitting',
  queueId: 1,
  places: 9000,
  admitted: 100,
  turns: 0,
  waiting: 0,
  admittedPerSecond: 10,
  seatsLeft: 5000,
  poll: { minMs: 1000, maxMs: 10_000, msPerPlace: 5, checkInMs: 15_000 },
  saleStartsAt: null,
  now: 0,
};
const place = (number: number | null, change: Partial<QueueStatus> = {}): Place => ({
  state: number === null ? 'in-draw' : 'waiting',
  number,
  turnEndsAt: null,
  queue: { ...queue, ...change },
});

const outlook = { likelyTurns: 8000, possibleTurns: 10_000, turnsPerSecond: 20 };

/** Returns what one page shows after each status. */
function shownAfter(...updates: readonly (readonly [ahead: number, Partial<QueueStatus>?])[]): string[] {
  let shown: Prospect = { type: 'unknown' };
  return updates.map(([ahead, change]) => {
    const now = change?.now ?? 0;
    shown = prospectOf({ ...place(1, { outlook, ...change }), ahead }, shown);
    return shown.type === 'turn' ? waitingTexts.wait(shown.from - now, shown.to - now) : shown.type;
  });
}

it('Q8: shows a wait only to a buyer who can expect a seat', () => {
  const last = { admittedPerSecond: 0.05, outlook: { ...outlook, likelyTurns: 0, possibleTurns: 700 } };
  expect(shownAfter([12_000], [8200], [6000], [10])).toEqual([
    'unlikely',
    'uncertain',
    '2 to 10 minutes',
    'Under a minute',
  ]);
  expect(shownAfter([6768, last], [300, last])).toEqual(['unlikely', 'in-baskets']);
  expect(shownAfter([10, { phase: 'paused' }], [10, { outlook: undefined }])).toEqual(['unknown', 'unknown']);
});

it('Q8: counts the wait down while the pace wavers, and corrects it only when it cannot hold', () => {
  const at = (minute: number, turnsPerSecond: number) => ({
    now: 60_000 * minute,
    outlook: { ...outlook, turnsPerSecond },
  });
  expect(shownAfter([6000], [4800, at(1, 12)], [3600, at(2, 20)], [3000, at(3, 13)], [2900, at(4, 5)])).toEqual([
    '2 to 10 minutes',
    '1 to 9 minutes',
    'Up to 6 minutes',
    'Up to 5 minutes',
    '4 to 18 minutes',
  ]);
});

it('Q8: does not alternate between prospects at their limits', () => {
  expect(shownAfter([8010], [7990], [10_010], [9990])).toEqual(['uncertain', 'uncertain', 'unlikely', 'unlikely']);
});

it('L17: counts only the people ahead who are present, and checks in while it waits', () => {
  const waiting = { ...place(6100, { turns: 90 }), ahead: 300 };
  expect([140, 900].map((turns) => peopleAhead(withStatus(waiting, { ...queue, turns })))).toEqual([250, 0]);
  expect([14_999, 15_000].map((ms) => needsCheckIn(waiting, ms))).toEqual([false, true]);
});

it('polls more often near the front', () => {
  expect([101, 1101, 9000].map((number) => pollDelayMs(place(number)))).toEqual([1000, 5000, 10_000]);
});

it('requests the place only after the draw, at its turn, and when the queue has closed', () => {
  expect(hasChanged(place(null), { ...queue, phase: 'before-draw' })).toBe(false);
  expect(hasChanged(place(null), queue)).toBe(true);
  expect(hasChanged(place(101), queue)).toBe(false);
  expect(hasChanged(place(100), queue)).toBe(true);
  expect(hasChanged(place(101), { ...queue, queueId: null })).toBe(true);
});

it('Q10: waits for the turn only in a long queue that moves, if the turn is near and a seat is likely', () => {
  const poll = { ...queue.poll, minMs: 4000 };
  const seconds = (ahead: number, change: Partial<QueueStatus> = {}) =>
    turnWaitSeconds({ ...place(5000, { outlook, poll, ...change }), ahead });
  expect([0, 79, 80].map((ahead) => seconds(ahead))).toEqual([4, 4, 0]);
  const fast = { outlook: { ...outlook, turnsPerSecond: 400 } };
  expect([999, 1000].map((ahead) => seconds(ahead, fast))).toEqual([4, 0]);
  const changes = [{ places: 299 }, { phase: 'paused' }, { outlook: { ...outlook, likelyTurns: 5 } }] as const;
  expect(changes.map((change) => seconds(5, change))).toEqual([0, 0, 0]);
  expect(turnWaitSeconds(place(null, { outlook }))).toBe(0);
});

it('waits no longer than it would pause, so that the place is shown as often', () => {
  const seconds = (minMs: number) =>
    turnWaitSeconds({ ...place(5000, { outlook, poll: { ...queue.poll, minMs } }), ahead: 0 });
  expect([1000, 2900, 4000, 9000].map(seconds)).toEqual([1, 2, 4, 4]);
});
