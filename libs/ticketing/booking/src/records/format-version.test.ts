import { CodecError } from '@seatlog/kafka-client/topics';
import { describe, expect, it } from 'vitest';
import { NewerRecordError } from './format-version.ts';
import {
  eventStatistics,
  paymentEvents,
  refundEvents,
  reservationEvents,
  seatStates,
  shopChanges,
  simulatedPayments,
  waitingRoom,
} from './topics.ts';

const bytesOf = (value: unknown) => Buffer.from(JSON.stringify(value));
const voided = { type: 'voided', attemptId: 'a' } as const;
const closed = { type: 'Closed', eventId: 'gala', queueId: 1, at: 2 } as const;
const ofOrder = { type: 'Unknown', orderId: '00000000-0000-4000-8000-000000000000', eventId: 'gala', occurredAt: 2 };
const totals = { version: 2, eventId: 'gala', minute: 0, orders: 1, cancellations: 0, revenue: 1, currency: 'EUR' };

describe('versions of records', () => {
  it('are written, and are 1 if they are missing', () => {
    expect(JSON.parse(String(simulatedPayments.value.encode(voided)))).toEqual({ ...voided, version: 1 });
    expect(JSON.parse(String(waitingRoom.value.encode(closed)))).toEqual({ ...closed, version: 1 });
    expect(simulatedPayments.value.decode(bytesOf(voided))).toEqual(voided);
    expect(waitingRoom.value.decode(bytesOf({ ...closed, version: 1 }))).toEqual(closed);
  });

  describe.for([
    { topic: reservationEvents, lasting: ofOrder },
    { topic: refundEvents, lasting: ofOrder },
    { topic: paymentEvents, lasting: ofOrder },
    { topic: shopChanges, lasting: { type: 'Unknown' } },
    { topic: simulatedPayments, lasting: voided },
    { topic: simulatedPayments, lasting: { ...voided, type: 'unknown' } },
    { topic: waitingRoom, lasting: closed },
    { topic: waitingRoom, lasting: { ...closed, type: 'Unknown' } },
    { topic: eventStatistics, lasting: { eventId: 'gala', minute: 0, currency: 'EUR' } },
    { topic: seatStates, lasting: { status: 'FREE', epoch: 1, version: 1 }, field: 'format' },
  ])('that are higher than that of $topic.name', ({ topic, lasting, field = 'version' }) => {
    const decode = (fields: object) => () => topic.value.decode(bytesOf({ ...fields, [field]: 99 }));

    it('make a record with all lasting fields newer', () => {
      expect(decode(lasting)).toThrow(NewerRecordError);
      expect(decode(lasting)).toThrow('has format version 99, but this release of Seatlog reads only up to version');
    });

    it.for(Object.entries(lasting))('leave it foreign if %s is missing or has another type', ([name, right]) => {
      for (const wrong of [undefined, null, {}, typeof right === 'string' ? 42 : '42']) {
        expect(decode({ ...lasting, [name]: wrong })).toThrow(CodecError);
        expect(decode({ ...lasting, [name]: wrong })).not.toThrow(NewerRecordError);
      }
    });
  });

  it.for([null, 7, { version: 2 }, totals, { ...closed, version: '2' }, { ...closed, version: 0 }])(
    'do not make %j newer',
    (value) => {
      const decode = () => waitingRoom.value.decode(bytesOf(value));
      expect(decode).toThrow(CodecError);
      expect(decode).not.toThrow(NewerRecordError);
    },
  );
});
