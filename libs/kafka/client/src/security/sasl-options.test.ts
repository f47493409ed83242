import { SaslError } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { createSaslClient } from './sasl-options.ts';
import type { SaslOptions } from './types.ts';

/** Returns the messages of the client, with | for the separator of OAUTHBEARER. The broker always responds alike. */
async function messagesOf(options: SaslOptions, response = '', sent: string[] = []): Promise<string[]> {
  await createSaslClient(options).run((message) => {
    sent.push(message.replaceAll('\u0001', '|'));
    return Promise.resolve(response);
  });
  return sent;
}

const oauth = (token: unknown) => ({ mechanism: 'oauthbearer', token: () => token }) as SaslOptions;

it('sends a password or a token in the format of its mechanism', async () => {
  expect(await messagesOf({ mechanism: 'plain', username: 'u', password: 'p' })).toEqual(['\0u\0p']);
  expect(await messagesOf(oauth('a.b'))).toEqual(['n,,|auth=Bearer a.b||']);
  expect(await messagesOf(oauth({ value: 'a', extensions: { pool: '7' } }))).toEqual(['n,,|auth=Bearer a|pool=7||']);
  expect(createSaslClient({ mechanism: 'scram-sha-512', username: 'u', password: 'p' }).mechanism).toBe(
    'SCRAM-SHA-512',
  );
});

it('acknowledges the rejection of a token, and fails with its reason', async () => {
  const sent: string[] = [];
  await expect(messagesOf(oauth('a'), 'expired', sent)).rejects.toThrow('expired');
  expect(sent.slice(1)).toEqual(['|']);
});

it.each([
  '',
  'a b',
  ' a',
  'a\n',
  { value: 7 },
  ...[{ auth: 'x' }, { a1: 'x' }, { '1a': 'x' }, { a: 'x\u0001y' }].map((extensions) => ({ value: 'a', extensions })),
])('does not send the token %j', async (token) => {
  await expect(messagesOf(oauth(token))).rejects.toBeInstanceOf(SaslError);
});

it.each([
  [{ mechanism: 'gssapi' }, 'mechanism'],
  [{ mechanism: 'plain', password: 'p' }, 'username is missing'],
  [{ mechanism: 'plain', username: 'u', password: '' }, 'password is missing'],
  [{ mechanism: 'plain', username: 'u', password: 'p', token: 't' }, 'token'],
  [{ mechanism: 'oauthbearer', token: 't' }, 'token is not a function'],
  [{ mechanism: 'oauthbearer', token: () => 't', username: 'u' }, 'username'],
])('rejects the options %j', (options, message) => {
  expect(() => createSaslClient(options as SaslOptions)).toThrow(message);
});
