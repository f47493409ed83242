import { expect, it } from 'vitest';
import { z } from 'zod';
import { contactFields, contactOf, searchForm } from './contact.ts';

const schema = z.object(contactFields);

it.each(['Anna Müller', "Zoë O'Example", '山田 太郎', 'علی\u200cرضا', '👩\u200d🎤', '<b>=1+1</b>'])(
  'E8: accepts the name %s',
  (name) => {
    expect(contactOf(schema.parse({ name }))).toEqual({ name, email: null });
  },
);

it('E8: cleans what people paste, and takes empty fields as missing', () => {
  const pasted = { name: ' \u202eAnna\u00a0\tMu\u0308ller\r\n', email: ' anna+jazz@bücher.example\u200b ' };
  expect(schema.parse(pasted)).toEqual({ name: 'Anna Müller', email: 'anna+jazz@bücher.example' });
  expect(contactOf(schema.parse({ name: ' ', email: null }))).toBeNull();
  expect(searchForm('Strauß, MÜLLER')).toBe('strauss, muller');
});

it.each([
  [{ name: 'a\u001b[2J' }, 'control characters'],
  [{ name: 'a\0' }, 'control characters'],
  [{ name: '\ud800' }, 'control characters'],
  [{ name: 'a'.repeat(201) }, 'more than 200'],
  [{ email: 'anna@example' }, 'one address'],
  [{ email: 'anna@example.org, ben@example.org' }, 'one address'],
  [{ email: 'anna@example.org\r\nBcc: ben@example.org' }, 'one address'],
])('E8: names the fault of %j', (fields, cause) => {
  expect(schema.safeParse(fields).error?.message).toContain(cause);
});
