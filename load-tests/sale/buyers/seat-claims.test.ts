import { expect, it } from 'vitest';
import { SeatClaims } from './seat-claims.ts';

const [ann, bob] = [
  { buyer: 'ann', seat: 1, key: 'a' },
  { buyer: 'bob', seat: 1, key: 'b' },
];

it('L29 believes a refusal only while another buyer can have the seat', () => {
  const claims = new SeatClaims();
  claims.asked(ann);
  claims.asked(bob);
  expect([claims.refused(ann), claims.refused(bob)]).toEqual(['taken', 'free']);
});

it('L29 knows that a failed request may have bought its seat, which does not excuse the refusal of its retry', () => {
  const claims = new SeatClaims();
  claims.asked(ann);
  claims.failed(ann);
  expect(claims.refused(ann)).toBe('retry');
  claims.asked(bob);
  expect([claims.refused(bob), claims.unanswered]).toEqual(['taken', [ann]]);
});

it('L29 believes no refusal of a key that has an order, even with a competitor', () => {
  const claims = new SeatClaims();
  claims.asked(ann);
  claims.failed(ann);
  claims.accepted(ann);
  claims.asked(bob);
  claims.failed(ann);
  expect([claims.refused(ann), claims.unanswered]).toEqual(['repeat', []]);
});
