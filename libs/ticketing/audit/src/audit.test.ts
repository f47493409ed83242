import { orderIdOf, type PaymentEntry } from '@seatlog/booking';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type Action, EVENT_ID, factsOf, type Sale, seatIdOf } from './testing/sale.ts';
import { audit } from './audit.ts';
import type { AuditFacts, DatabaseFacts, LogFacts, ReservationFact } from './facts.ts';
import type { Rule } from './violation.ts';

const buy = (
  buyer: number,
  seats: readonly number[],
  options: { ignoresLocks?: boolean; repeated?: boolean } = {},
): Action => ({
  type: 'buy',
  buyer,
  seats,
  ignoresLocks: options.ignoresLocks ?? false,
  repeated: options.repeated ?? false,
});
const cancel = (order: number): Action => ({ type: 'cancel', order });

/**
 * Buyer 1 buys and cancels seat 1, then buyer 2 buys it. Seats 3 and 4 are one order. Two buyers request seat 5. Seat
 * 6 is free.
 */
const scenario: Sale = {
  seatCount: 6,
  actions: [
    buy(1, [1]),
    buy(3, [3, 4], { repeated: true }),
    cancel(0),
    buy(2, [1]),
    buy(4, [5]),
    buy(5, [5]),
    buy(6, [5], { ignoresLocks: true }),
  ],
  turns: [0],
};

const sound = factsOf(scenario);
const found = (facts: AuditFacts): readonly Rule[] =>
  [...new Set(audit(facts).violations.map((one) => one.rule))].toSorted();
const withDatabase = (change: Partial<DatabaseFacts>): AuditFacts => ({
  ...sound,
  database: { ...sound.database, ...change },
});
const withLog = (change: Partial<LogFacts>): AuditFacts => ({ ...sound, log: { ...sound.log, ...change } });

function rowOf(buyer: number, seat: number): ReservationFact {
  const row = sound.database.reservations.find(
    (one) => one.userId === `buyer-${buyer}` && one.seatId === seatIdOf(seat),
  );
  if (row === undefined) throw new Error(`no row for buyer ${buyer} and seat ${seat}`);
  return row;
}

const { reservations, orders, refunds } = sound.database;
const replaced = (row: ReservationFact, change: Partial<ReservationFact>): readonly ReservationFact[] =>
  reservations.map((one) => (one === row ? { ...one, ...change } : one));

describe('the audit of a correct sale', () => {
  it('finds no violations, and counts seats, orders and events', () => {
    const report = audit(sound);
    expect(report.violations).toEqual([]);
    expect(report).toMatchObject({
      ok: true,
      figures: { confirmed: 4, cancelled: 1, rejected: 1, refunded: 2, seats: 6, orders: 5 },
    });
  });

  it('finds no violations, whatever the course of the sale', async () => {
    const action = fc.oneof(
      {
        weight: 4,
        arbitrary: fc.record({
          type: fc.constant('buy' as const),
          buyer: fc.integer({ min: 1, max: 8 }),
          seats: fc.array(fc.integer({ min: 1, max: 8 }), { minLength: 1, maxLength: 3 }),
          ignoresLocks: fc.boolean(),
          repeated: fc.boolean(),
        }),
      },
      { weight: 1, arbitrary: fc.record({ type: fc.constant('cancel' as const), order: fc.nat(20) }) },
    );
    const sale = fc.record({
      seatCount: fc.constant(8),
      actions: fc.array(action, { maxLength: 40 }),
      turns: fc.array(fc.nat(2), { minLength: 1, maxLength: 20 }),
    });
    await fc.assert(
      fc.property(sale, (one) => {
        expect(audit(factsOf(one)).violations).toEqual([]);
      }),
      { numRuns: 300 },
    );
  });

  it('does not need a journal', () => {
    expect(audit({ ...sound, journal: null }).violations).toEqual([]);
  });
});

describe('the audit of a damaged sale', () => {
  it('finds a deleted row', () => {
    const gone = rowOf(2, 1);
    expect(found(withDatabase({ reservations: reservations.filter((row) => row !== gone) }))).toEqual([
      'accepted-lost',
      'event-without-row',
      'order-inconsistent',
      'payment-unaccounted',
      'redis-differs',
    ]);
  });

  it('finds a seat that was sold twice', () => {
    const second = { ...rowOf(6, 5), status: 'CONFIRMED' as const, reason: null };
    expect(found(withDatabase({ reservations: replaced(rowOf(6, 5), second) }))).toContain('double-sold');
  });

  it('finds a duplicate row', () => {
    expect(found(withDatabase({ reservations: [...reservations, rowOf(1, 1)] }))).toContain('row-duplicated');
  });

  it('finds an event that is missing in the log', () => {
    const { source } = rowOf(2, 1);
    const reservationEvents = sound.log.reservationEvents.filter(
      (event) => event.partition !== source?.partition || event.offset !== source.offset,
    );
    expect(found(withLog({ reservationEvents }))).toEqual(['accepted-not-in-log', 'row-without-event']);
  });

  it('accepts a row that names no record only if the log has its event', () => {
    const inserted = rowOf(2, 1);
    const facts = withDatabase({
      reservations: reservations.map((row) => (row === inserted ? { ...row, source: null } : row)),
    });
    expect(found(facts)).toEqual([]);
    const reservationEvents = facts.log.reservationEvents.filter(
      ({ value }) => value.reservationId !== inserted.reservationId,
    );
    expect(found({ ...facts, log: { ...facts.log, reservationEvents } })).toContain('row-without-event');
  });

  it('does not report records that retention has deleted', () => {
    const { partition, offset } = rowOf(4, 5).source ?? { partition: 0, offset: 0 };
    const reservationEvents = sound.log.reservationEvents.filter(
      (event) => event.partition !== partition || event.offset > offset,
    );
    const firstOffsets = new Map([...sound.log.firstOffsets, [partition, offset + 1] as const]);
    expect(found(withLog({ reservationEvents, firstOffsets }))).toEqual([]);
  });

  it('finds a resale that precedes the cancellation in the log', () => {
    const given = sound.log.reservationEvents.find(({ value }) => value.type === 'ReservationCancelled');
    const sold = rowOf(2, 1).source;
    if (given === undefined || sold === null) throw new Error('the sale has both');
    const moved = (at: number): number => (at === given.offset ? sold.offset : at === sold.offset ? given.offset : at);
    const swappedEvents = sound.log.reservationEvents.map((event) =>
      event.partition === given.partition ? { ...event, offset: moved(event.offset) } : event,
    );
    const rows = replaced(rowOf(2, 1), { source: { ...sold, offset: given.offset } });
    const facts = withLog({ reservationEvents: swappedEvents });
    expect(found({ ...facts, database: { ...facts.database, reservations: rows } })).toEqual(['order-swapped']);
  });

  it('finds rows that refer to each other’s records', () => {
    const [one, two] = [rowOf(4, 5), rowOf(6, 5)];
    const rows = reservations.map((row) =>
      row === one ? { ...row, source: two.source } : row === two ? { ...row, source: one.source } : row,
    );
    expect(found(withDatabase({ reservations: rows }))).toEqual(['order-swapped', 'row-without-event']);
  });

  it('finds a rejection that precedes the sale that is its reason', () => {
    const [one, two] = [rowOf(4, 5), rowOf(6, 5)];
    const rows = reservations.map((row) =>
      row === one
        ? { ...row, status: 'REJECTED' as const, reason: 'SEAT_SOLD' as const }
        : row === two
          ? { ...row, status: 'CONFIRMED' as const, reason: null }
          : row,
    );
    expect(found(withDatabase({ reservations: rows }))).toContain('order-swapped');
  });

  it('finds an epoch that does not increase', () => {
    expect(found(withDatabase({ reservations: replaced(rowOf(2, 1), { epoch: 1 }) }))).toEqual(['epoch-not-rising']);
  });

  it('finds an unknown seat', () => {
    expect(found(withDatabase({ seatIds: sound.database.seatIds.slice(1) }))).toContain('unknown-seat');
  });

  it('finds a cancellation without effect', () => {
    const back = replaced(rowOf(1, 1), { status: 'CONFIRMED', reason: null });
    const again = orders.map((order) =>
      order.userId === 'buyer-1' ? { ...order, status: 'CONFIRMED' as const } : order,
    );
    expect(found(withDatabase({ reservations: back, orders: again }))).toEqual(
      expect.arrayContaining(['cancellation-lost', 'event-without-row', 'double-sold', 'refund-unfounded']),
    );
  });

  it('finds unfinished orders, and orders that do not match their seats', () => {
    const changed = (status: 'PENDING' | 'CANCELLED' | 'CONFIRMED', buyer: number) =>
      withDatabase({
        orders: orders.map((one) => (one.userId === `buyer-${buyer}` ? { ...one, status } : one)),
      });
    expect(found(changed('PENDING', 3))).toEqual(['order-unfinished']);
    expect(found(changed('CANCELLED', 3))).toEqual(['order-inconsistent']);
    expect(found(changed('CONFIRMED', 6))).toEqual(['order-inconsistent']);
    expect(found(withDatabase({ orders: orders.slice(1) }))).toEqual([
      'accepted-lost',
      'order-inconsistent',
      'payment-unaccounted',
    ]);
  });

  it('finds refunds that are missing, duplicate, wrong or not announced', () => {
    const [first] = refunds;
    if (first === undefined) throw new Error('the sale has refunds');
    expect(found(withDatabase({ refunds: refunds.slice(1) }))).toEqual(['payment-unaccounted', 'refund-missing']);
    expect(found(withDatabase({ refunds: [...refunds, first] }))).toEqual(['payment-unaccounted', 'refund-duplicated']);
    const cheap = { ...first, price: { ...first.price, amount: 1 } };
    expect(found(withDatabase({ refunds: [cheap, ...refunds.slice(1)] }))).toEqual([
      'payment-unaccounted',
      'refund-unfounded',
    ]);
    const unrequested = { ...first, reservationId: rowOf(2, 1).reservationId };
    expect(found(withDatabase({ refunds: [...refunds, unrequested] }))).toEqual([
      'payment-unaccounted',
      'refund-unfounded',
    ]);
    expect(found(withLog({ refundEvents: sound.log.refundEvents.slice(1) }))).toEqual(['refund-notice-missing']);
  });

  it('accepts a refund that was announced twice', () => {
    expect(found(withLog({ refundEvents: [...sound.log.refundEvents, ...sound.log.refundEvents] }))).toEqual([]);
  });

  it('finds a payment that was neither used, voided nor refunded', () => {
    const { orderId } = rowOf(2, 1);
    const event = sound.log.reservationEvents.find(({ value }) => value.orderId === orderId);
    if (event?.value.type !== 'ReservationCreated') throw new Error('buyer 2 bought a seat');
    const second = { ...event, offset: 1000, value: { ...event.value, paymentReference: 'paid-again' } };
    const total = event.value.price;
    const authorized = { type: 'authorized', attemptId: 'again', reference: 'paid-again', orderId, total } as const;
    const voided = { type: 'voided', attemptId: 'again' } as const;
    const paidTwice = (...values: readonly PaymentEntry[]) => {
      const payments = values.map((value, offset) => ({ partition: 0, offset: 1000 + offset, value }));
      return withLog({
        reservationEvents: [...sound.log.reservationEvents, second],
        payments: [...sound.log.payments, ...payments],
      });
    };
    const facts = paidTwice(authorized);
    expect(found(facts)).toEqual(['payment-unaccounted']);
    expect(found(paidTwice(authorized, voided))).toEqual([]);
    const { reservationId } = event.value;
    const refund = { refundId: 'r', reservationId, orderId, price: total, paymentReference: 'paid-again' };
    const refunded = { ...facts.database, refunds: [...refunds, { ...refund, reason: 'DUPLICATE_PAYMENT' }] };
    expect(found({ ...facts, database: refunded })).toEqual([]);
  });

  it('finds a payment of a rejected request that was not voided, and a voided payment of a sold seat', () => {
    const entry = (sound.journal ?? []).find((one) => one.request === 'reserve' && one.userId === 'buyer-2');
    if (entry?.request !== 'reserve') throw new Error('buyer 2 bought a seat');
    const rejected = {
      ...entry,
      userId: 'eve',
      sessionId: 'eve',
      outcome: { type: 'refused', status: 503, code: 'X' },
    } as const;
    const total = { amount: 1, currency: 'EUR' };
    const identity = { attemptId: 'eve', reference: 'paid-eve', orderId: orderIdOf(rejected) };
    const payments = [
      ...sound.log.payments,
      { partition: 0, offset: 1000, value: { type: 'authorized' as const, ...identity, total } },
    ];
    expect(found(withLog({ payments }))).toEqual([]);
    expect(found({ ...withLog({ payments }), journal: [...(sound.journal ?? []), rejected] })).toEqual([
      'payment-unaccounted',
    ]);
    const attemptId = 'attempt-3';
    const voided = { partition: 0, offset: 1000, value: { type: 'voided' as const, attemptId } };
    expect(found(withLog({ payments: [...sound.log.payments, voided] }))).toEqual(['payment-voided']);
  });

  it('finds unprocessed messages and records', () => {
    expect(found(withDatabase({ outbox: ['7'] }))).toEqual(['outbox-not-empty']);
    expect(found(withDatabase({ parked: ['7'] }))).toEqual(['parked-record']);
    expect(found(withLog({ deadLetters: [{ partition: 0, offset: 0 }] }))).toEqual(['dead-letter']);
    const { log } = withLog({ deadLetters: [{ partition: 0, offset: 0, value: '7' }] });
    expect(found({ ...withDatabase({ resolved: ['7'] }), log })).toEqual([]);
    const lags = [{ group: 'db-writer', topic: 'reservation-events', partition: 1, lag: 3 }];
    expect(audit({ ...sound, lags }).violations).toEqual([
      {
        rule: 'lag',
        message: 'db-writer is 3 records behind on reservation-events-1',
        ids: ['db-writer', 'reservation-events-1'],
      },
    ]);
  });

  it('finds seats about which Redis and PostgreSQL disagree', () => {
    const [first] = sound.locks;
    if (first === undefined) throw new Error('the sale has sold seats');
    expect(found({ ...sound, locks: sound.locks.slice(1) })).toEqual(['redis-differs']);
    expect(found({ ...sound, locks: [{ ...first, reservationId: 'another' }, ...sound.locks.slice(1)] })).toEqual([
      'redis-differs',
    ]);
    const phantom = { seatId: seatIdOf(6), state: 'SOLD' as const, orderId: 'o', reservationId: 'r' };
    expect(found({ ...sound, locks: [...sound.locks, phantom] })).toEqual(['redis-differs']);
    const inFlight = { seatId: seatIdOf(6), state: 'HELD' as const, orderId: 'o', reservationId: null };
    expect(found({ ...sound, locks: [...sound.locks, inFlight] })).toEqual([]);
  });

  it('finds a sale to a buyer whose request was rejected, but accepts one without a response', () => {
    const responded = (outcome: 'refused' | 'unknown'): AuditFacts => ({
      ...sound,
      journal: (sound.journal ?? []).map((entry) =>
        entry.request === 'reserve' && entry.userId === 'buyer-2'
          ? {
              ...entry,
              outcome:
                outcome === 'refused'
                  ? { type: outcome, status: 402, code: 'PAYMENT_DECLINED' }
                  : { type: outcome, reason: 'timed out' },
            }
          : entry,
      ),
    });
    expect(found(responded('refused'))).toEqual(['sold-without-acceptance']);
    expect(found(responded('unknown'))).toEqual([]);
  });

  it('accepts orders without a session, whose ids it cannot derive', () => {
    const journal = (sound.journal ?? []).map((entry) => {
      if (entry.request !== 'reserve') return entry;
      const outcome = entry.userId === 'buyer-2' ? { type: 'unknown' as const, reason: 'timed out' } : entry.outcome;
      return { ...entry, sessionId: `not the session of ${entry.userId}`, outcome };
    });
    expect(found({ ...sound, journal })).toEqual([]);
  });

  it('finds an idempotency key that created two orders', () => {
    const entry = (sound.journal ?? []).find((one) => one.request === 'reserve' && one.userId === 'buyer-2');
    if (entry?.request !== 'reserve' || entry.outcome.type !== 'accepted') throw new Error('buyer 2 was accepted');
    const { orderId, reservationId } = rowOf(4, 5);
    const reservationIds = [reservationId];
    const second = { ...entry, outcome: { type: 'accepted' as const, orderId, reservationIds } };
    expect(found({ ...sound, journal: [...(sound.journal ?? []), second] })).toEqual(['key-with-two-orders']);
  });

  it('finds an order whose reported status differs from the database', () => {
    const seen = (status: string): AuditFacts => ({
      ...sound,
      journal: [
        ...(sound.journal ?? []),
        {
          at: 1,
          userId: 'buyer-2',
          eventId: EVENT_ID,
          idempotencyKey: '',
          request: 'status',
          orderId: rowOf(2, 1).orderId,
          status,
        },
      ],
    });
    expect(found(seen('CONFIRMED'))).toEqual([]);
    expect(found(seen('PENDING'))).toEqual([]);
    expect(found(seen('REJECTED'))).toEqual(['status-mismatch']);
  });
});
