import { expect, it } from 'vitest';
import { audit } from '../audit.ts';
import type { AuditFacts } from '../facts.ts';
import { EVENT_ID, factsOf } from '../testing/sale.ts';
import { checkLostOrders } from './lost-orders.ts';

const sale = factsOf({
  seatCount: 2,
  actions: [{ type: 'buy', buyer: 1, seats: [1, 2], ignoresLocks: false, repeated: false }],
  turns: [0],
});
const { reservations } = sale.database;
const order = {
  orderId: reservations[0]!.orderId,
  eventId: EVENT_ID,
  reservationIds: reservations.map(({ reservationId }) => reservationId),
};
const rejected = reservations.map(
  (row) => ({ ...row, status: 'REJECTED', reason: 'INCOMPLETE', source: null }) as const,
);
const records = sale.log.reservationEvents;

const shop = (rows: typeof reservations, reservationEvents: typeof records, firstOffset = 0): AuditFacts => ({
  ...sale,
  journal: null,
  accepted: [order],
  database: { ...sale.database, reservations: rows },
  log: { ...sale.log, reservationEvents, firstOffsets: new Map([[0, firstOffset]]) },
});

it.each([
  ['is confirmed', shop(reservations, records), []],
  ['waits in the log', shop([], records), []],
  ['is confirmed, and deleted from the log', shop(reservations, [], 2), []],
  ['belongs to another database', { ...shop([], []), accepted: [{ ...order, eventId: 'other' }] }, []],
  ['is gone', shop([], []), ['accepted-lost']],
  ['is half gone', shop([], records.slice(0, 1)), ['accepted-lost']],
  ['was deleted before a worker read it', shop([], [], 2), ['accepted-lost']],
  ['is gone, and was rejected for that', shop(rejected, []), ['accepted-not-in-log']],
  ['was deleted, and was rejected for that', shop(rejected, [], 2), ['accepted-not-in-log']],
])('without a journal, an accepted order that %s', (_, facts, expected) => {
  expect(checkLostOrders(facts).map(({ rule }) => rule)).toEqual(expected);
  expect(audit(facts).violations).toEqual(expect.arrayContaining([...checkLostOrders(facts)]));
});

it('fails the audit also if the workers have noticed the loss, and have rejected the order', () => {
  const facts = shop(rejected, []);
  const logLosses = [{ noticedAt: new Date(0), isRepaired: true }];
  expect(audit({ ...facts, database: { ...facts.database, logLosses } })).toMatchObject({
    ok: false,
    violations: expect.arrayContaining([expect.objectContaining({ rule: 'accepted-not-in-log' })]),
  });
});

it('finds those rejections with a journal too, and counts a repeated request once', () => {
  const journal = [...sale.journal!, ...sale.journal!];
  const facts = { ...shop(rejected, [], 2), accepted: [], journal };
  expect(checkLostOrders(facts)).toMatchObject([{ ids: [order.orderId, ...order.reservationIds] }]);
  expect(checkLostOrders({ ...shop(reservations, [], 2), accepted: [], journal })).toEqual([]);
});
