import type { AuditFacts, JournalEntry, ReservationOutcome } from '@seatlog/audit';
import { expect, it } from 'vitest';
import { lateOrdersInStores } from './late-orders.ts';

const unknown = { type: 'unknown', reason: 'the buyer stopped waiting' } as const;
const entry = (userId: string, outcome: ReservationOutcome, seatId = userId): JournalEntry => ({
  ...{ request: 'reserve', at: 0, eventId: 'gala', sessionId: '', idempotencyKey: userId },
  ...{ userId, seatIds: [seatId], outcome },
});
const journal = [
  entry('in-log', unknown),
  entry('stored', unknown),
  entry('rival', unknown, 'stored'),
  entry('never-read', unknown),
  entry('retried', unknown),
  entry('retried', { type: 'accepted', orderId: 'retried', reservationIds: [] }),
];
const seat = (id: string) => ({ type: 'ReservationCreated', orderId: id, userId: id, seatId: id });

it('finds the orders that the shop accepted after their buyers had left', () => {
  const log = { reservationEvents: ['in-log', 'stored', 'retried', 'stranger'].map((id) => ({ value: seat(id) })) };
  const facts = { journal, log, database: { reservations: [seat('stored')] } } as unknown as AuditFacts;
  expect([...lateOrdersInStores(facts)]).toEqual(['in-log', 'stored']);
});
