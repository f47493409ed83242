import { describe, expect, it } from 'vitest';
import { type Action, factsOf } from '../testing/sale.ts';
import { audit } from '../audit.ts';
import type { AuditFacts, ReservationFact } from '../facts.ts';
import { checkRejections } from './rejections.ts';

const buy = (buyer: number, ...seats: number[]): Action => ({
  type: 'buy',
  buyer,
  seats,
  ignoresLocks: true,
  repeated: false,
});
const cancel: Action = { type: 'cancel', order: 0 };
const saleOf = (...actions: Action[]) => factsOf({ seatCount: 3, actions, turns: [0] });
const rulesOf = (facts: AuditFacts) => audit(facts).violations.map(({ rule }) => rule);

function withLastRow(facts: AuditFacts, change: Partial<ReservationFact>): AuditFacts {
  const rows = facts.database.reservations;
  return {
    ...facts,
    database: { ...facts.database, reservations: rows.with(rows.length - 1, { ...rows.at(-1)!, ...change }) },
  };
}

describe('T13: a rejection', () => {
  const objections = (facts: AuditFacts, change: Partial<ReservationFact>) =>
    checkRejections(withLastRow(facts, { status: 'REJECTED', ...change })).map(({ message }) =>
      message.replace(/.*, but /, ''),
    );

  it.each([
    ['SEAT_SOLD', [buy(1, 1)], 'nobody else had the seat'],
    ['SEAT_SOLD', [buy(1, 1), cancel, buy(2, 1)], 'nobody else had the seat'],
    ['STALE_EPOCH', [buy(1, 1), cancel, buy(2, 1)], 'nobody else had the seat'],
    ['NOT_IN_ORDER', [buy(1, 1)], 'its order has this seat'],
    ['UNPROCESSABLE', [buy(1, 1)], 'the seat was on sale and there is no dead letter'],
    ['BUYER', [buy(1, 1)], 'that is not a reason for a rejection'],
  ])('as %s needs its cause', (reason, actions, objection) => {
    expect(objections(saleOf(...actions), { reason })).toEqual([objection]);
  });

  it.each([
    ['SEAT_SOLD', [buy(1, 1)], 'nobody else had the seat'],
    ['STALE_EPOCH', [buy(1, 1), cancel, buy(2, 1)], 'nobody else had the seat'],
    ['NOT_IN_ORDER', [buy(1, 1)], 'its order has this seat'],
  ])('as %s needs its cause in a replay too', (reason, actions, objection) => {
    expect(objections(saleOf(...actions), { reason, isReplayed: true })).toEqual([objection]);
  });

  it('can be for a rival whose cancellation was ignored, because a ticket was used', () => {
    const sale = saleOf(buy(1, 1), cancel, buy(2, 1));
    const reservations = sale.database.reservations.map((row, index) => ({ ...row, isAdmitted: index === 0 }));
    expect(objections({ ...sale, database: { ...sale.database, reservations } }, { reason: 'SEAT_SOLD' })).toEqual([]);
  });

  it('in a replay can be for a rival that has ended, that comes later, or that the log has lost', () => {
    const replayed = { reason: 'SEAT_SOLD', isReplayed: true };
    expect(objections(saleOf(buy(1, 1), cancel, buy(2, 1)), replayed)).toEqual([]);
    const contested = saleOf(buy(1, 1), buy(2, 1));
    const source = { ...contested.database.reservations[0]!.source!, offset: -1 };
    expect(objections(contested, { source })).toEqual([expect.stringContaining('before any other reservation')]);
    expect(objections(contested, { ...replayed, source })).toEqual([]);
    const sale = saleOf(buy(1, 1));
    const logLosses = [{ noticedAt: new Date(0), isRepaired: true }];
    expect(objections({ ...sale, database: { ...sale.database, logLosses } }, replayed)).toEqual([]);
  });

  it.each([
    { reason: 'UNPROCESSABLE', mayHaveBeenWithdrawn: true },
    { reason: 'UNPROCESSABLE', isReplayed: true },
  ])('has a cause as %o', (change) => {
    expect(objections(saleOf(buy(1, 1)), change)).toEqual([]);
  });

  it('as incomplete is wrong if the record was published in time, but not if it is late or missing', () => {
    const sale = saleOf(buy(1, 1, 2));
    const [first, second] = sale.log.reservationEvents;
    const incomplete = { reason: 'INCOMPLETE', source: null, occurredAt: 121_000 };
    const publishedAt = (...times: number[]) => {
      const records = times.map((occurredAt) => ({ ...second!, value: { ...second!.value, occurredAt } }));
      return { ...sale, log: { ...sale.log, reservationEvents: [first!, ...records] } };
    };
    const inTime = ['its record was published in time, at 2@0'];
    expect(rulesOf(withLastRow(sale, { ...incomplete, status: 'REJECTED' }))).toContain('rejected-without-cause');
    expect(objections(sale, { ...incomplete, occurredAt: 2000 })).toEqual(inTime);
    expect(objections(publishedAt(60_000), incomplete)).toEqual(inTime);
    expect(objections(publishedAt(120_000), incomplete)).toEqual([]);
    expect(objections(publishedAt(), incomplete)).toEqual([]);
    expect(objections(sale, { ...incomplete, isReplayed: true })).toEqual(inTime);
    expect(objections(publishedAt(60_000), { ...incomplete, isReplayed: true })).toEqual([]);
  });

  it('of an order needs a rejected seat', () => {
    const sale = saleOf(buy(1, 1), cancel);
    const orders = sale.database.orders.map((order) => ({ ...order, status: 'REJECTED' as const }));
    expect(rulesOf({ ...sale, database: { ...sale.database, orders } })).toEqual(['rejected-without-cause']);
  });
});

describe('T14: a correct sale has no violations', () => {
  /** Moves the last record of the seat to a new partition. */
  function grown(sale: AuditFacts): AuditFacts {
    const events = sale.log.reservationEvents;
    const reservationEvents = events.with(events.length - 1, { ...events.at(-1)!, partition: 4, offset: 0 });
    return { ...sale, log: { ...sale.log, reservationEvents } };
  }

  it('if the owner of the seat is in another partition than the rejected buyer', () => {
    const sale = grown(saleOf(buy(1, 1), buy(2, 1)));
    expect(rulesOf(withLastRow(sale, { source: { partition: 4, offset: 0 } }))).toEqual([]);
  });

  it('if the cancellation was in another partition, and has been deleted', () => {
    const sale = saleOf(buy(1, 1), cancel);
    const log = { ...sale.log, reservationEvents: sale.log.reservationEvents.slice(0, 1) };
    expect(rulesOf({ ...sale, log })).toEqual(['row-without-event']);
    expect(rulesOf({ ...sale, log: { ...log, firstOffsets: new Map([[4, 1]]) } })).toEqual([]);
  });

  it('if retention has deleted all records', () => {
    const sale = saleOf(buy(1, 1, 2), buy(2, 1), cancel, buy(3, 2));
    const log = {
      ...sale.log,
      reservationEvents: [],
      refundEvents: [],
      payments: [],
      firstOffsets: new Map([0, 1, 2].map((partition) => [partition, 100])),
      truncatedTopics: new Set(['reservation-events', 'refund-events', 'simulated-payments']),
    };
    expect(rulesOf({ ...sale, log })).toEqual([]);
  });
});
