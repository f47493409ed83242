import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { fastify } from 'fastify';
import { expect, it, vi } from 'vitest';
import { ignoreAbortedRequests } from './aborted-requests.ts';

it.each([
  { isIgnored: true, errors: 0 },
  { isIgnored: false, errors: 1 },
])(
  'a client that leaves in the middle of its body causes $errors errors (ignored: $isIgnored)',
  async ({ isIgnored, errors }) => {
    await using server = fastify();
    const onError = vi.fn();
    if (isIgnored) ignoreAbortedRequests(server);
    await server
      .setErrorHandler(onError)
      .post('/', () => '')
      .listen({ host: '127.0.0.1', port: 0 });
    const socket = connect((server.server.address() as AddressInfo).port, '127.0.0.1');
    socket.write('POST / HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 9\r\n\r\n{');
    const [request] = await once(server.server, 'request');
    socket.destroy();
    await once(request, 'error');
    await setImmediate();
    expect(onError).toHaveBeenCalledTimes(errors);
  },
);
