import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Destination, OwnConnections } from './own-connections.ts';
import { ResponseParser } from './response-parser.ts';

it.each([
  ['a length', 'HTTP/1.1 202 Accepted\r\nContent-Length: 8\r\n\r\n{"ä":1}'],
  ['chunks', 'HTTP/1.1 202 \r\nTransfer-Encoding: chunked\r\n\r\n4;x=y\r\n{"ä\r\n4\r\n":1}\r\n0\r\nTrailer: 1\r\n\r\n'],
  [
    'an interim response',
    'HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 202 OK\r\ncontent-length: 8\r\n\r\n{"ä":1}',
  ],
  ['no length', 'HTTP/1.0 202 Accepted\r\n\r\n{"ä":1}'],
])('parses a response with %s, wherever its bytes are split', (_, text) => {
  const bytes = Buffer.from(text);
  for (let size = 1; size <= bytes.length; size += 1) {
    const parser = new ResponseParser();
    const results = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
      parser.add(bytes.subarray(index * size, (index + 1) * size)),
    );
    const response = results.pop() ?? parser.end();
    expect([results.filter(Boolean), response?.status, String(response?.body)]).toEqual([[], 202, '{"ä":1}']);
  }
});

it.each([
  ['200 OK\r\nX-Page: waiting', ''],
  ['200 OK', 'body'],
  ['503 Busy\r\nX-Page: waiting', 'body'],
])('discards the body of a successful response with a certain header (%j)', (head, body) => {
  const bytes = Buffer.from(`HTTP/1.1 ${head}\r\nContent-Length: 4\r\n\r\nbody`);
  expect(String(new ResponseParser('keep', 'x-page').add(bytes)?.body)).toBe(body);
});

it.each(['SSH-2.0\r\n\r\n', 'x'.repeat(70_000), 'HTTP/1.1 200 OK\r\ncontent-length: many\r\n\r\n'])(
  'refuses bytes that are no response (%#)',
  (text) => expect(() => new ResponseParser().add(Buffer.from(text))).toThrow(/response/),
);

async function serve(listener: RequestListener, patienceMs = 60_000) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  const seen = { connections: 0 };
  server.on('connection', () => (seen.connections += 1));
  await once(server, 'listening');
  const destination = new Destination(`http://localhost:${(server.address() as AddressInfo).port}/shop/`);
  const buyer = new OwnConnections(destination, patienceMs);
  onTestFinished(async () => {
    await buyer.destroy();
    server.close();
  });
  return { buyer, seen };
}

it('reuses its connection until the server closes it, and opens another one for a concurrent request', async () => {
  const { buyer, seen } = await serve(({ url }, response) => {
    if (url === '/shop/last') response.setHeader('connection', 'close');
    response.setHeader('server-timing', ['a', 'b']).end(JSON.stringify({ url }));
  });
  const get = (path: string) => buyer.send({ method: 'GET', path });
  expect(await get('/a')).toMatchObject({ status: 200, body: { url: '/shop/a' }, timing: 'a, b' });
  await get('/last');
  expect(seen.connections).toBe(1);
  expect(await Promise.all([get('/b'), get('/c')])).toMatchObject([{ status: 200 }, { status: 200 }]);
  expect(seen.connections).toBe(3);
});

it('gives up on a response that stops halfway', async () => {
  const { buyer } = await serve((_, response) => void response.write('{'), 200);
  expect(await buyer.send({ method: 'POST', path: '/', body: '{}' })).toMatchObject({
    status: null,
    code: 'ETIMEDOUT',
  });
});
