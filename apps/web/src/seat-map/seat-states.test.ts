import { seatStates, type SeatState } from '@seatlog/contracts';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { applyChange, replaceStates } from './seat-states.ts';

const SEATS = 30;
const state = fc.constantFrom(...seatStates);
const changes = fc.array(fc.array(fc.tuple(fc.nat(SEATS - 1), state), { maxLength: 10 }), { maxLength: 20 });

it('W11: a snapshot and its changes equal the later snapshot', async () => {
  await fc.assert(
    fc.property(fc.array(state, { minLength: SEATS, maxLength: SEATS }), changes, (before, batches) => {
      const server = [...before];
      const page: SeatState[] = Array.from({ length: SEATS }, () => '-');
      replaceStates(page, { states: before.join('') });
      for (const seats of batches) {
        for (const [seat, next] of seats) server[seat] = next;
        applyChange(page, { seats });
      }
      expect(page).toEqual(server);
      expect(replaceStates(page, { states: server.join('') })).toEqual([]);
    }),
  );
});

it('returns only seats whose state differs, and ignores unknown seats', () => {
  const states: SeatState[] = ['.', 'h', 's'];
  const seats: [number, SeatState][] = [
    [0, '.'],
    [1, 's'],
    [7, 's'],
  ];
  expect(applyChange(states, { seats })).toEqual([1]);
  expect(states).toEqual(['.', 's', 's']);
});
