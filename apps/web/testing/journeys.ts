/** Measured journeys of an order and of its refund. */
import type { Journey } from '@seatlog/contracts';

const seatsOf = (seatIds: readonly string[], offset: number): Journey['seats'] =>
  seatIds.map((seatId, index) => ({ seatId, partition: 3, offset: offset + index, epoch: index === 0 ? 7 : 3 }));

export const orderJourney = (seatIds: readonly string[]): Journey => ({
  seats: seatsOf(seatIds, 1841),
  complete: true,
  hops: [
    { what: 'lock', from: 0, to: 1.9, by: 'booking-api' },
    { what: 'payment', from: 1.9, to: 2.1, by: 'booking-api' },
    { what: 'publish', from: 2.1, to: 6.4, by: 'booking-api' },
    { what: 'append', at: 3, by: 'broker-2', partition: 3, offset: 1841 },
    { what: 'replica', at: 6.1, by: 'broker-1', partition: 3, offset: 1841 },
    { what: 'replica', at: 6.4, by: 'broker-3', partition: 3, offset: 1841 },
    { what: 'committed', at: 6.4, by: 'broker-2', partition: 3, offset: 1841 },
    { what: 'response', from: 6.4, to: 9.1, by: 'booking-api' },
    { what: 'read', from: 7.6, to: 8, by: 'reservation-worker', records: 4 },
    { what: 'row', from: 8, to: 16.9, by: 'reservation-worker' },
    { what: 'offset-commit', at: 16.9, by: 'reservation-worker', partition: 3, offset: 1843 },
    { what: 'seat-map', from: 18.1, to: 18.4, by: 'seat-projector' },
    { what: 'capture', from: 16.9, to: 312, by: 'fulfilment' },
  ],
});

/** After a rejection, nobody waits for a response, and the seats are not free. */
export function refundJourney(seatIds: readonly string[], isRejected: boolean): Journey {
  const hops = isRejected
    ? refundHops.filter(({ by }) => /^(reservation-worker|outbox|fulfilment)/.test(by))
    : refundHops;
  return { seats: seatsOf(seatIds, 1907), complete: true, hops };
}

const refundHops: Journey['hops'] = [
  { what: 'publish', from: 0.4, to: 4.7, by: 'booking-api' },
  { what: 'append', at: 1.5, by: 'broker-2', partition: 3, offset: 1907 },
  { what: 'replica', at: 4.2, by: 'broker-1', partition: 3, offset: 1907 },
  { what: 'response', from: 4.7, to: 5.2, by: 'booking-api' },
  { what: 'row', from: 6, to: 13.8, by: 'reservation-worker' },
  { what: 'outbox', from: 13.8, to: 16.1, by: 'outbox-relay' },
  { what: 'refund-notice', from: 16.1, to: 21, by: 'fulfilment', partition: 1, offset: 212 },
  { what: 'refund', from: 13.8, to: 140, by: 'fulfilment' },
  { what: 'seat-free', from: 21, to: 23.6, by: 'seat-projector' },
];
