import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { MAX_TOKEN_LENGTH } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { apiFixture, get } from '../testing/api-fixture.ts';

describe('requests that do not reach a route', () => {
  const fixture = fixtureOfSuite(() => apiFixture({ requestTimeoutMs: 100 }));
  beforeAll(async () => {
    await fixture.app.listen(0, '127.0.0.1');
  });

  it.each([
    ['/reservations/%', 400, 'VALIDATION'],
    [`/reservations/${'x'.repeat(MAX_TOKEN_LENGTH + 1)}`, 414, 'REQUEST_TOO_LONG'],
  ])('%s: %i %s', async (url, status, code) => {
    expect(await get(fixture.app, url)).toMatchObject({
      status,
      headers: { 'content-type': 'application/problem+json; charset=utf-8' },
      body: { status, code },
    });
  });

  it.each([
    ['POST', '/', 'GET, HEAD'],
    ['PATCH', '/events/gala/reservations', 'POST'],
    ['PUT', '/reservations/token', 'GET, HEAD, DELETE'],
  ] as const)('%s %s: 405 with the methods of this path', async (method, url, allow) => {
    const response = await fixture.app.inject({ method, url });
    expect(response.headers).toMatchObject({ allow, 'content-type': 'application/problem+json; charset=utf-8' });
    expect(response.json()).toMatchObject({ status: 405, code: 'METHOD_NOT_ALLOWED' });
  });

  it.each([
    ['is not HTTP', 'hello\r\n\r\n', '400 Bad Request', 'VALIDATION'],
    ['has long headers', `GET /${'x'.repeat(20_000)} HTTP/1.1\r\n`, '414 URI Too Long', 'REQUEST_TOO_LONG'],
    ['ends too early', 'GET / HTTP/1.1\r\n', '408 Request Timeout', 'REQUEST_TIMEOUT'],
  ])(
    'a request that %s gets a problem document, and the connection is closed',
    async (_title, request, status, code) => {
      const { port } = fixture.app.getHttpServer().address() as AddressInfo;
      const socket = connect(port, '127.0.0.1');
      socket.write(request);
      const [head = '', body = ''] = (await text(socket)).split('\r\n\r\n');
      expect(head).toContain(`HTTP/1.1 ${status}\r\ncontent-type: application/problem+json`);
      expect(JSON.parse(body)).toMatchObject({ status: Number(status.slice(0, 3)), code });
    },
  );
});
