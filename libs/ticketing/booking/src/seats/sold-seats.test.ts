import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reservationCreatedEvents } from '../orders/order-request.ts';
import type { RefundRequested, ReservationEvent } from '../records/reservation-events.ts';
import { InMemoryReservationStore, NOW } from '../testing/reservation-store.ts';
import { SaleModel, type SaleStep } from '../testing/sale-model.ts';
import { SoldSeats } from './sold-seats.ts';

type Topics = readonly (readonly (ReservationEvent | RefundRequested | { readonly deadLetter: string })[])[];

const steps: fc.Arbitrary<SaleStep> = fc.record({
  type: fc.constantFrom('buy', 'buy', 'retry', 'expire', 'work', 'crash', 'cancel', 'give-up'),
  index: fc.nat(7),
  seats: fc.array(fc.nat(3), { minLength: 1, maxLength: 3 }),
  outcome: fc.constantFrom('written', 'unknown-written', 'unknown-lost', 'partly', 'not-written'),
});

/** Reads the logs in turns, as `choices` selects them. The order within each log is preserved. */
function read(topics: Topics, choices: readonly number[]): SoldSeats {
  const soldSeats = new SoldSeats();
  const positions = topics.map(() => 0);
  for (let turn = 0; positions.some((position, log) => position < (topics[log]?.length ?? 0)); turn += 1) {
    const open = topics.flatMap((log, index) => ((positions[index] ?? 0) < log.length ? [index] : []));
    const log = open[(choices[turn % choices.length] ?? 0) % open.length] ?? 0;
    const offset = positions[log] ?? 0;
    const record = topics[log]?.[offset];
    positions[log] = offset + 1;
    if (record === undefined) continue;
    if ('deadLetter' in record) soldSeats.addDeadLetter(record.deadLetter, 'gala:A-1-1');
    else if (record.type === 'RefundRequested') soldSeats.refund(record);
    else if (record.type === 'ReservationCreated') soldSeats.create(record, `${log}@${offset}`);
  }
  return soldSeats;
}

const created = (userId: string, paymentReference: string, ...seatIds: readonly string[]) =>
  reservationCreatedEvents(
    {
      orderId: '00000000-0000-4000-8000-000000000001',
      eventId: 'gala',
      userId,
      currency: 'EUR',
      seats: seatIds.map((seatId, index) => ({ seatId, epoch: index + 1, amount: 100 })),
    },
    { paymentReference, lockedUntil: NOW, occurredAt: NOW },
  );

describe('seats that are sold according to the topics', () => {
  it('stay sold until all records of their reservation are dead letters', () => {
    const soldSeats = new SoldSeats();
    const reservation = { reservationId: 'r', seatId: 'gala:A-1-1' };
    for (const record of ['first', 'again']) soldSeats.create(reservation, record);
    soldSeats.addDeadLetter('again', reservation.seatId);
    expect(soldSeats.seatsOf('gala')).toEqual([reservation.seatId]);
    soldSeats.addDeadLetter('first', reservation.seatId);
    expect(soldSeats.seatsOf('gala')).toEqual([]);
  });

  it('T5: equal those in the database, in whichever order the topics are read', async () => {
    const sales = fc.array(steps, { minLength: 20, maxLength: 80, size: 'max' });
    const choices = fc.array(fc.nat(11), { minLength: 1, maxLength: 50 });
    await fc.assert(
      fc.property(sales, fc.boolean(), choices, (taken, lockEnabled, choices) => {
        const sale = new SaleModel({ lockEnabled });
        for (const step of taken) sale.take(step);
        sale.drain();
        const refunds = [...sale.store.refunds, ...sale.store.refunds.slice(-3)];
        const soldSeats = read([...sale.log, refunds], choices);
        const expected = sale.seatIds.map((seatId) => sale.store.liveOf(seatId).length > 0);
        expect(sale.seatIds.map((seatId) => soldSeats.has(seatId))).toEqual(expected);
      }),
      { numRuns: 500 },
    );
  });

  it('F60: do not include seats of a second payment that are not in the order', () => {
    const [first, second] = ['gala:A-1-1', 'gala:A-1-2'];
    const events = [...created('ann', 'pay', first), ...created('ann', 'pay-again', first, second)];
    const store = new InMemoryReservationStore([first, second]);
    for (const event of events) store.apply(event);
    const soldSeats = read([events, store.refunds], [0]);
    expect([first, second].map((seatId) => soldSeats.has(seatId))).toEqual([true, false]);
  });

  it('remember only the latest refunds, and say when they have forgotten one', () => {
    const soldSeats = new SoldSeats();
    for (let id = 0; id < 19_999; id += 1) soldSeats.end({ reservationId: `${id}`, seatId: 'seat' });
    soldSeats.create({ reservationId: '0', seatId: 'seat' }, '0@0');
    expect([soldSeats.has('seat'), soldSeats.hasForgotten]).toEqual([false, false]);
    soldSeats.end({ reservationId: 'one more', seatId: 'seat' });
    soldSeats.create({ reservationId: '0', seatId: 'seat' }, '0@1');
    expect([soldSeats.has('seat'), soldSeats.hasForgotten]).toEqual([true, true]);
  });

  it('F68: do not include dead letters until they are replayed', () => {
    const [event] = created('ann', 'pay', 'gala:A-1-1');
    if (event === undefined) throw new Error('no event');
    const deadLetters = [{ deadLetter: '0@0' }];
    for (const choices of [[0], [1], [0, 1]]) {
      expect(read([[event], deadLetters], choices).has(event.seatId)).toBe(false);
      expect(read([[event, event], deadLetters], choices).has(event.seatId)).toBe(true);
    }
  });
});
