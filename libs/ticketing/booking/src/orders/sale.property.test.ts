import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SaleModel, type SaleStep } from '../testing/sale-model.ts';
import { isLive } from './reservation-state.ts';

const steps: fc.Arbitrary<SaleStep> = fc.record({
  type: fc.constantFrom('buy', 'buy', 'retry', 'expire', 'work', 'work', 'crash', 'cancel', 'give-up'),
  index: fc.nat(7),
  seats: fc.array(fc.nat(3), { minLength: 1, maxLength: 3 }),
  outcome: fc.constantFrom('written', 'written', 'unknown-written', 'unknown-lost', 'partly', 'not-written'),
});
const sales = fc.array(steps, { minLength: 20, maxLength: 80, size: 'max' });

/** Invariants that hold at all times. */
function violationsNow(sale: SaleModel): string[] {
  const violations: string[] = [];
  const all = [...sale.store.reservations.values()];
  for (const seatId of sale.seatIds) {
    // In recording order: a live reservation must have the highest epoch so far.
    const ofSeat = all.filter((each) => each.seatId === seatId);
    if (ofSeat.filter(isLive).length > 1) violations.push(`${seatId} is sold twice`);
    const live = ofSeat.findIndex(isLive);
    const before = ofSeat.slice(0, Math.max(live, 0)).map((each) => each.epoch);
    const epoch = ofSeat[live]?.epoch ?? Infinity;
    if (before.some((earlier) => earlier >= epoch)) violations.push(`${seatId} is sold under a stale epoch`);
  }
  const refunded = sale.store.refunds.map((refund) => refund.reservationId);
  const owed = all.filter((each) => !isLive(each)).map((each) => each.reservationId);
  if (refunded.toSorted().join() !== owed.toSorted().join())
    violations.push('refunds do not match the ended reservations');
  return violations;
}

function violationsOnceDrained(sale: SaleModel): string[] {
  const violations = violationsNow(sale);
  for (const { orderId, status, seats } of sale.store.orders.values()) {
    const ofOrder = [...sale.store.reservations.values()].filter((each) => each.orderId === orderId);
    const live = ofOrder.filter(isLive).length;
    if (live !== (status === 'CONFIRMED' ? seats.length : 0)) violations.push(`${status} with ${live} seats`);
  }
  for (const orderId of sale.accepted.keys()) {
    const status = sale.store.orders.get(orderId)?.status ?? 'nothing';
    if (status === 'PENDING' || status === 'nothing') violations.push(`the status of an accepted order is ${status}`);
  }
  return violations;
}

describe('any interleaving of buyers, retries, expired locks, crashes and cancellations', () => {
  it('T3, F61, F63, F65: a seat has at most one live reservation, an accepted order one outcome, and an ended reservation one refund', async () => {
    await fc.assert(
      fc.property(sales, fc.boolean(), (taken, lockEnabled) => {
        const sale = new SaleModel({ lockEnabled });
        for (const step of taken) {
          sale.take(step);
          expect(violationsNow(sale)).toEqual([]);
        }
        sale.drain();
        expect(violationsOnceDrained(sale)).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });

  it('outcomes are final, except that CONFIRMED can change to CANCELLED', async () => {
    await fc.assert(
      fc.property(sales, (taken) => {
        const sale = new SaleModel({ lockEnabled: true });
        let before = sale.orderStatuses();
        for (const step of taken) {
          sale.take(step);
          const after = sale.orderStatuses();
          for (const [orderId, status] of before) {
            const allowed = {
              PENDING: ['PENDING', 'CONFIRMED', 'REJECTED', 'CANCELLED'],
              CONFIRMED: ['CONFIRMED', 'CANCELLED'],
              REJECTED: ['REJECTED'],
              CANCELLED: ['CANCELLED'],
            }[status];
            expect(allowed).toContain(after.get(orderId));
          }
          before = after;
        }
      }),
      { numRuns: 300 },
    );
  });

  it('F65: applying the whole log again changes nothing', async () => {
    await fc.assert(
      fc.property(sales, (taken) => {
        const sale = new SaleModel({ lockEnabled: true });
        for (const step of taken) sale.take(step);
        sale.drain();
        const before = structuredClone([sale.store.orders, sale.store.reservations, sale.store.refunds]);
        for (const events of sale.log) sale.store.apply(...events);
        expect([sale.store.orders, sale.store.reservations, sale.store.refunds]).toEqual(before);
      }),
      { numRuns: 200 },
    );
  });

  it('negative control: the checks detect a seat sold twice, a missing refund, an inconsistent order and a lost one', () => {
    const sale = new SaleModel({ lockEnabled: true });
    sale.take({ type: 'buy', index: 1, seats: [0], outcome: 'written' });
    sale.drain();
    const [sold] = sale.store.reservations.values();
    if (sold === undefined) throw new Error('nothing was sold');
    expect(violationsOnceDrained(sale)).toEqual([]);
    sale.store.reservations.set('copy', { ...sold, reservationId: 'copy' });
    expect(violationsNow(sale)).toEqual(['gala:A-1-1 is sold twice']);
    sale.store.reservations.set('copy', {
      ...sold,
      reservationId: 'copy',
      status: 'CANCELLED',
      reason: 'BUYER',
    });
    expect(violationsNow(sale)).toEqual(['refunds do not match the ended reservations']);
    sale.store.reservations.clear();
    expect(violationsOnceDrained(sale)).toEqual(['CONFIRMED with 0 seats']);
    sale.store.orders.clear();
    expect(violationsOnceDrained(sale)).toEqual(['the status of an accepted order is nothing']);
  });
});
