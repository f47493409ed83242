import { CodecError } from '@seatlog/kafka-client/topics';
import { describe, expect, it } from 'vitest';
import { NewerRecordError } from './format-version.ts';
import { refundEvents, reservationEvents, simulatedPayments, waitingRoom } from './topics.ts';

const bytesOf = (value: unknown) => Buffer.from(JSON.stringify(value));
const voided = { type: 'voided', attemptId: 'a' } as const;
const closed = { type: 'Closed', eventId: 'gala', queueId: 1, at: 2 } as const;
const totals = { version: 2, eventId: 'gala', minute: 0, orders: 1, cancellations: 0, revenue: 1, currency: 'EUR' };

describe('versions of records', () => {
  it('are written, and are 1 if they are missing', () => {
    expect(JSON.parse(String(simulatedPayments.value.encode(voided)))).toEqual({ ...voided, version: 1 });
    expect(JSON.parse(String(waitingRoom.value.encode(closed)))).toEqual({ ...closed, version: 1 });
    expect(simulatedPayments.value.decode(bytesOf(voided))).toEqual(voided);
    expect(waitingRoom.value.decode(bytesOf({ ...closed, version: 1 }))).toEqual(closed);
  });

  it.for([reservationEvents, refundEvents, simulatedPayments, waitingRoom])(
    'are refused in $name if they are newer, even if the fields are known',
    ({ name, value }) => {
      const known: Record<string, object> = { 'simulated-payments': voided, 'waiting-room': closed };
      const own = known[name] ?? { type: 'SeatReturned' };
      for (const fields of [own, { ...own, type: 'Unknown' }]) {
        const decode = () => value.decode(bytesOf({ ...fields, version: 3 }));
        expect(decode).toThrow(NewerRecordError);
        expect(decode).toThrow('has format version 3, but this release of Seatlog reads only up to version');
      }
    },
  );

  it.for([null, 7, { version: 2 }, totals, { ...closed, version: '2' }, { ...closed, version: 0 }])(
    'do not make %j newer',
    (value) => {
      const decode = () => waitingRoom.value.decode(bytesOf(value));
      expect(decode).toThrow(CodecError);
      expect(decode).not.toThrow(NewerRecordError);
    },
  );
});
