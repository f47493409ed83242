import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { endingOf } from './endings.ts';

const undecided = (waitsFor: string, timeLeftMs: number, challenge = {}) => ({
  type: 'undecided',
  waitsFor,
  timeLeftMs,
  challenge: { expiresAt: 0, isUnpublished: true, ...challenge },
});
const cases: Record<string, [failure: object, cardToken?: string]> = {
  'the card is declined': [{ type: 'declined', reason: 'funds' }],
  'the provider is down': [{ type: 'unavailable' }],
  'the bank is slow, or its response is lost': [undecided('bank', 1)],
  'the bank asks for 3-D Secure': [undecided('buyer', 1, { challengeUrl: 'url' })],
  'nobody has decided in ten minutes': [undecided('bank', 0)],
  'no record was written': [{ type: 'not-written' }],
  'no record was written, and the card token pays only once': [{ type: 'not-written' }, 'ctoken_ok'],
  'the records may have been written': [{ type: 'unknown' }],
};
const seatsAndMoney = {
  release: 'released | none',
  undo: 'released | cancelled',
  keep: 'kept | kept',
  withdraw: 'kept | kept',
  wait: 'kept | kept',
};

it('T2: ends the first request of an order as the table in the manual says', () => {
  const manual = readFileSync(new URL('../../../../docs/checkout.md', import.meta.url), 'utf8');
  const [table = ''] = /^\| what happened .*?(?=\n\n)/ms.exec(manual) ?? [];
  const rows = Object.entries(cases).map(([what, [failure, cardToken = 'tok_ok']]) => {
    const request = { command: { payment: { cardToken } } };
    const order = { type: 'acquired', challenge: null, request, seats: [{ amount: 100 }] };
    const { type, response } = endingOf(order as never, failure as never);
    return `| ${what} | ${seatsAndMoney[type]} | ${response.status} \`${response.code}\` |`;
  });
  expect(rows).toEqual(table.split('\n').slice(2));
});
