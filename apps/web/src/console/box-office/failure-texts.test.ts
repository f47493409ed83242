import { expect, it } from 'vitest';
import { explained } from './failure-texts.ts';

const chosen = [1, 2].map((seat) => ({ seatId: `gala:A-1-${seat}`, place: `Row 1, seat ${seat}` }));

it.each([
  ['by its place', ['gala:A-1-2'], 'Row 1, seat 2 is sold, or held by a buyer.'],
  [
    'in the words of the API, if that lists no id',
    [{ seatId: 'gala:A-1-2', state: 'SOLD' }],
    'Seats already taken: gala:A-1-2.',
  ],
])('names a taken seat %s', (_, seats, detail) => {
  const problem = { code: 'SEAT_TAKEN', detail: 'Seats already taken: gala:A-1-2', hint: '', seats };
  const failure = explained({ ok: false, status: 409, problem, retryAfterMs: 0 } as never, chosen as never);
  expect(failure.problem).toMatchObject({ detail, hint: 'Nothing was issued.' });
});

it('says in plain words that the event is over', () => {
  const problem = { code: 'SALE_ENDED', detail: 'The sale ended at 2020-05-16T13:30:00.000Z', hint: '' };
  const failure = explained({ ok: false, status: 409, problem, retryAfterMs: 0 }, []);
  expect(failure.problem).toMatchObject({ detail: 'The event is over or cancelled.', hint: 'Nothing was issued.' });
});
