import { ConcurrentChangeError } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { packEvent } from '@seatlog/seating-plans/definitions';
import { assert, describe, expect, it } from 'vitest';
import { applyEventDefinitions } from './apply-event-definitions.ts';
import { planEvent } from './plan-event.ts';
import { writeEvent } from './write-event.ts';
import { inYieldingTransaction } from './yielding-transaction.ts';

const SETTINGS = {
  name: 'Jazz',
  timeZone: 'Europe/Berlin',
  startsAt: '2999-03-01 20:00',
  currency: 'EUR',
  sections: [{ name: 'Loge', rows: 'A', seats: '1-3', price: 80 }],
};
const fileOf = (changes: object) =>
  parseEvent({ name: 'jazz.json', bytes: Buffer.from(JSON.stringify({ ...SETTINGS, ...changes })) }, () =>
    expect.unreachable(),
  );

describe('writing a planned edit', () => {
  const fixture = fixtureOfSuite(databaseFixture);

  it.each([
    ['currency', { currency: 'USD' }],
    ['test', { test: true }],
    ['blocked', { blocked: ['Loge/A/1'] }],
  ])('E1: does not change `%s` if a seat was sold after the plan', async (id, changes) => {
    const { database } = fixture;
    await applyEventDefinitions(database, [fileOf({ id, name: id })]);
    const { edit, digest } = await planEvent(database, packEvent(fileOf({ id, name: id, ...changes })), false);
    assert(edit !== undefined && digest !== undefined);
    const order = { ...orderOf(id, 1, 1), eventId: id, seats: [{ seatId: `${id}:LOGE-A-1`, epoch: 1, amount: 8000 }] };
    expect((await fixture.apply(...created(order))).decisions).toEqual([{ type: 'confirm' }]);
    // Within a given transaction, the conflict is not retried.
    const written = database
      .transaction()
      .execute((transaction) =>
        inYieldingTransaction(transaction, expect.unreachable, (yielding) =>
          writeEvent({ ...yielding, inOwnTransaction: (work) => work(yielding) }, edit, digest),
        ),
      );
    await expect(written).rejects.toThrow(ConcurrentChangeError);
  });
});
