import type { QueueRecord } from '@seatlog/booking';
import { expect, it } from 'vitest';
import { EVENT_ID, factsOf } from '../testing/sale.ts';
import { audit } from '../audit.ts';
import type { PlaceEntry } from '../journal.ts';

const fields = { eventId: EVENT_ID, queueId: 1, at: 0 };
const opened: QueueRecord = { type: 'Opened', ...fields, draw: null };
const joined = (buyer: number): QueueRecord => ({ type: 'Joined', ...fields, sessionId: `buyer-${buyer}` });
const admitted = { type: 'Admitted', ...fields, round: 1, upTo: 1, phase: 'admitting', seatsLeft: 4 } as const;
const place = (buyer: number, number: number | null): PlaceEntry => ({
  ...fields,
  request: 'place',
  userId: `buyer-${buyer}`,
  sessionId: `buyer-${buyer}`,
  arrivedAt: 10 * buyer,
  at: 10 * buyer + 5,
  state: number === null ? 'in-draw' : 'waiting',
  number,
});

/** Buyer 1 is admitted and orders, and buyer 2 waits. Orders are placed after 1,000 ms. */
const sound = { records: [opened, joined(1), joined(2), admitted], places: [place(1, 1), place(2, 2)], orders: [1] };
const swapped = { records: [opened, joined(2), joined(1)], places: [place(1, 2), place(2, 1)], orders: [] };

function found(change: Partial<typeof sound>, truncatedTopics = new Set<string>()): readonly string[] {
  const { records, places, orders } = { ...sound, ...change };
  const actions = orders.map(
    (buyer, index) => ({ type: 'buy', buyer, seats: [index + 1], ignoresLocks: false, repeated: true }) as const,
  );
  const facts = factsOf({ seatCount: 4, actions, turns: [0] });
  const waitingRoom = records.map((value, offset) => ({ partition: 0, offset, value }));
  const report = audit({
    ...facts,
    log: { ...facts.log, waitingRoom, truncatedTopics },
    journal: [...places, ...facts.journal!],
  });
  return report.violations.map(({ rule }) => rule);
}

it('accepts a fair queue, any order of overlapping requests and of the draw, and any purchase after the queue', () => {
  expect(found({})).toEqual([]);
  expect(found({ records: sound.records.with(3, { ...admitted, numbers: [1] }) })).toEqual([]);
  expect(found({ ...swapped, places: [{ ...place(1, 2), at: 22 }, place(2, 1)] })).toEqual([]);
  expect(found({ ...swapped, places: [place(1, null), place(2, null), ...swapped.places] })).toEqual([]);
  expect(found({ records: [...sound.records, { type: 'Closed', ...fields }], orders: [1, 1, 2] })).toEqual([]);
});

it.each<[string, Partial<typeof sound>, string]>([
  ['a later buyer has an earlier place', swapped, 'served-out-of-turn'],
  ['a buyer is ahead of the draw', { places: [place(2, null), ...sound.places] }, 'served-out-of-turn'],
  ['a buyer orders without admission', { orders: [1, 2] }, 'served-out-of-turn'],
  ['a buyer orders too early', { records: sound.records.with(3, { ...admitted, at: 5000 }) }, 'served-out-of-turn'],
  [
    'L17: a buyer orders who was passed over',
    { records: sound.records.with(3, { ...admitted, upTo: 2, numbers: [2] }) },
    'served-out-of-turn',
  ],
  [
    'L16: a visitor from before the queue is behind a latecomer',
    { ...swapped, places: [{ ...place(1, 2), arrivedAt: 0, visitedAt: 0, at: 99 }, place(2, 1)] },
    'served-out-of-turn',
  ],
  ['a place is not in the log', { records: [opened, joined(1), admitted] }, 'place-lost'],
  ['a number changes', { places: [...sound.places, place(2, 3)] }, 'place-lost'],
  ['a place has two orders', { orders: [1, 1] }, 'place-used-twice'],
  ['a place has two buyers', { places: [place(1, 1), place(2, 1)] }, 'place-used-twice'],
])('negative control: %s', (_, change, rule) => {
  expect(found(change)).toContain(rule);
});

it('T14: does not compare places with a queue whose start retention has deleted', () => {
  const truncated = new Set(['waiting-room']);
  expect(found({ records: sound.records.slice(2) }, truncated)).toEqual([]);
  expect(found({ records: [] }, truncated)).toEqual([]);
  expect(found({ records: sound.records.toSpliced(2, 1) }, truncated)).toEqual(['place-lost']);
});
