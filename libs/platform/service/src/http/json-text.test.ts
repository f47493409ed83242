import { fastify } from 'fastify';
import { expect, it } from 'vitest';
import { encodeJson, respondWithJson } from './json-text.ts';

const text = await encodeJson([{ id: 'gala' }]);
const server = fastify().get('/', async (request, reply) => respondWithJson(text, request, reply));

it.each([
  ['gzip, br', 'gzip'],
  ['br;q=0, GZIP;q=0.001', 'gzip'],
  ['gzip;q=0, identity', undefined],
  ['*, gzip ; Q=0.000', undefined],
  ['', undefined],
])('Accept-Encoding "%s" gets the encoding %s', async (accepted, encoding) => {
  const { headers, rawPayload } = await server.inject({ url: '/', headers: { 'accept-encoding': accepted } });
  expect([headers['content-encoding'], rawPayload]).toEqual([encoding, encoding ? text.gzip : Buffer.from(text.plain)]);
});

it.each([
  [text.etag, 304],
  [`"other", ${text.etag.replace('W/', '')}`, 304],
  ['*', 304],
  ['W/"other*"', 200],
])('If-None-Match %s gets %i', async (tags, status) => {
  const { statusCode, headers } = await server.inject({ url: '/', headers: { 'if-none-match': tags } });
  expect([statusCode, headers.etag]).toEqual([status, text.etag]);
});

it.each([
  ['GET', undefined],
  ['HEAD', String(text.plain.length)],
] as const)('a 304 for %s states no other length than that of the text', async (method, length) => {
  const { statusCode, headers, body } = await server.inject({
    method,
    url: '/',
    headers: { 'if-none-match': text.etag },
  });
  expect([statusCode, headers['content-length'], body]).toEqual([304, length, '']);
});
