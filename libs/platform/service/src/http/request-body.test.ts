import { gzipSync } from 'node:zlib';
import { fastify } from 'fastify';
import { afterAll, describe, expect, it } from 'vitest';
import { parseBodies } from './request-body.ts';

const server = fastify({ bodyLimit: 1024 });
server.post('/', async ({ body }) => ({ body }));
parseBodies(server);
afterAll(() => server.close());

const JSON_TYPE = { 'content-type': 'application/json' };
const FORM = { 'content-type': 'application/x-www-form-urlencoded' };
const TEXT = { 'content-type': 'text/plain;charset=UTF-8' };
const GZIP = { ...JSON_TYPE, 'content-encoding': 'gzip' };
const value = { name: 'Müller', seats: ['A-1'] };
const json = JSON.stringify(value);

const send = (payload: string | Buffer, headers: Record<string, string>, url = '/') =>
  server.inject({ method: 'POST', url, payload, headers });

describe('a request body', () => {
  it.each([
    ['with the type of JSON', json, { 'content-type': 'Application/JSON; charset=utf-8' }],
    ["with curl's default type", json, FORM],
    ["with fetch's default type", json, TEXT],
    ['from a page of the same origin', json, { ...TEXT, origin: 'http://localhost', 'sec-fetch-site': 'same-origin' }],
    ['without a type', json, {}],
    ['with a BOM', `\ufeff${json}\r\n`, JSON_TYPE],
    ['with a character set as its encoding', json, { ...JSON_TYPE, 'content-encoding': 'UTF-8' }],
  ])('is read as JSON %s', async (_, payload, headers) => {
    expect((await send(payload, headers)).json()).toEqual({ body: value });
  });

  it('may be a form', async () => {
    expect((await send('reason=a+typo', FORM)).json()).toEqual({ body: { reason: 'a typo' } });
  });

  it.each([JSON_TYPE, FORM, GZIP, { 'content-type': 'application/xml' }])('may be empty with %j', async (headers) => {
    expect(await send('', headers)).toMatchObject({ statusCode: 200, body: '{}' });
  });

  it.each([
    [413, 'larger than the limit of 1 KiB', ' '.repeat(1025), JSON_TYPE],
    [415, '"application/xml"; send JSON', '<a/>', { 'content-type': 'application/xml' }],
    [415, 'malformed; send JSON', json, { 'content-type': 'json' }],
    [415, '"text/plain"; send JSON', json, { ...TEXT, origin: 'http://other.test' }],
    [400, 'not valid JSON', `'${json}'`, FORM],
    [400, 'do not compress it', gzipSync(json), GZIP],
    [400, 'not text in UTF-8', Buffer.from(json, 'latin1'), JSON_TYPE],
    [400, 'not text in UTF-8', Buffer.from(`\ufeff${json}`, 'utf16le'), FORM],
    [400, 'limit of 64 levels', '['.repeat(65) + ']'.repeat(65), JSON_TYPE],
    [400, '__proto__', '[{"__proto__":{}}]', JSON_TYPE],
  ])('is refused with %i: %s', async (statusCode, message, payload, headers) => {
    expect((await send(payload, headers)).json()).toMatchObject({
      statusCode,
      message: expect.stringContaining(message),
    });
  });

  it('does not hide that a route does not exist', async () => {
    expect((await send('{', JSON_TYPE, '/other')).statusCode).toBe(404);
  });
});
