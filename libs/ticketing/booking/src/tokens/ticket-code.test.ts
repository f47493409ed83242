import { expect, it } from 'vitest';
import { signTicketCode, verifyTicketCode } from './ticket-code.ts';

const SECRET = 'a secret of thirty-two characters';
const ID = '0f0e0d0c-0b0a-8908-8706-050403020100';
const code = signTicketCode(ID, SECRET);

it('E9: keeps the format of printed codes, in any case', () => {
  expect(code).toBe('T10F0E0D0C0B0A8908870605040302010026D6371767AC42C86F65');
  expect(verifyTicketCode(` ${code.toLowerCase()}\r\n`, SECRET)).toBe(ID);
});

it('E9: refuses a code with any digit changed, or with another secret', () => {
  const changed = Array.from(code, (digit, at) => code.slice(0, at) + (digit === '0' ? '1' : '0') + code.slice(at + 1));
  expect(
    [...changed, '', code.slice(0, -1), `${code}0`].filter((text) => verifyTicketCode(text, SECRET) !== null),
  ).toEqual([]);
  expect(verifyTicketCode(code, `${SECRET}!`)).toBeNull();
});
