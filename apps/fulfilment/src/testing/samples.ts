/** Complete values of the types that fulfilment reads, so that a test names only the fields that matter to it. */
import { randomUUID } from 'node:crypto';
import type { Payment, PaymentRefund } from '@seatlog/booking';
import type { CatalogueEvent, StoredTicket } from '@seatlog/booking-database';
import { type ConsumedRecord, createClient, type KafkaClient } from '@seatlog/kafka-client';
import type { ProviderPayment } from '@seatlog/payments';
import type { Order } from '../mail/content.ts';

const [PAST, FUTURE] = [new Date(0), new Date('2999')];

export function samplePayment(fields: Partial<Payment> = {}): Payment {
  const key = { orderId: 'o', reference: 'pi_1', eventId: 'gala' };
  return { ...key, amount: 1000, currency: 'EUR', status: 'AUTHORIZED', captureFailure: null, refunds: [], ...fields };
}

export function sampleRefund(fields: Partial<PaymentRefund>): PaymentRefund {
  const progress = { failure: null, retries: 0, failuresSeen: 0, since: 0 };
  return { refundId: 'r', seatIds: ['b'], amount: 500, status: 'REQUESTED', ...progress, ...fields };
}

export function sampleProviderPayment(fields: Partial<ProviderPayment> = {}): ProviderPayment {
  const key = { reference: 'pi_1', attemptId: 'attempt', orderId: 'o', eventId: 'gala' };
  const money = { amount: 1000, currency: 'EUR', capturedAmount: 0, refunds: [] };
  const card = { reason: null, challengeUrl: null, cardFingerprint: null };
  return { ...key, ...money, ...card, status: 'authorized', createdAt: 0, ...fields };
}

/** The fields that all types of `PaymentEvent` have. */
export function paymentEventFields({ orderId, eventId }: Pick<Payment, 'orderId' | 'eventId'>) {
  const payment = { paymentReference: 'pi', total: { amount: 5, currency: 'EUR' } };
  return { version: 1, messageId: randomUUID(), orderId, eventId, ...payment, occurredAt: 7 } as const;
}

export function sampleEvent(fields: Partial<CatalogueEvent> = {}): CatalogueEvent {
  const times = { startsAt: FUTURE, endsAt: null, saleStartsAt: null, saleEndsAt: FUTURE, refundableUntil: PAST };
  const sale = { currency: 'EUR', maxSeatsPerOrder: 6, test: false, sections: [], revision: 1 };
  return { eventId: 'jazz', name: 'Jazz', venue: null, timeZone: 'UTC', ...times, ...sale, ...fields };
}

export function sampleTicket(fields: Partial<StoredTicket> = {}): StoredTicket {
  const history = { reason: null, admittedAt: null, gate: '', endedAt: null, partition: null, offset: null };
  return { reservationId: 'r', seatId: 'a', place: '', amount: 0, state: 'valid', ...history, ...fields };
}

export function sampleOrder(fields: Partial<Order> = {}): Order {
  const buyer = { userId: 'ann', name: null, email: 'a@x' };
  const payment = { seats: [], currency: 'EUR', paymentReference: 'pi_1' };
  const history = { status: 'CONFIRMED', reason: null, createdAt: PAST, acceptedAt: PAST, settledAt: null } as const;
  const contents = { eventId: 'jazz', event: sampleEvent(), venue: null, tickets: [sampleTicket()] };
  return { orderId: 'o', ...buyer, ...payment, ...history, ...contents, ...fields };
}

/** The records of one partition with these values. */
export function recordsOf<Name extends string, Value>(
  { name: topic }: { readonly name: Name },
  values: readonly Value[],
): (Omit<ConsumedRecord<Name>, 'topic' | 'key' | 'value'> & { topic: Name; key: string; value: Value })[] {
  const stored = { partition: 0, timestamp: 0, key: '', headers: [], keyBytes: null, valueBytes: null };
  return values.map((value, offset) => ({ ...stored, topic, offset, value }));
}

/** For a service that only passes its client on. A client connects at its first request. */
export function unusedClient(): KafkaClient {
  return createClient({ brokers: ['unused.invalid:9092'] });
}
