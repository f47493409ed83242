import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { issueCertificate } from '@seatlog/local-stack';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createClient } from './client.ts';
import { nodePorts, tlsConnector } from './node-ports.ts';
import type { Connector } from './ports.ts';

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Opens a link, and records what happens to it. */
function open(connector: Connector, host: string, port: number) {
  const [connected, drained] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const closed = Promise.withResolvers<Error | null>();
  const target = Buffer.alloc(65_536);
  const received: Buffer[] = [];
  const link = connector.open(host, port, {
    connected: connected.resolve,
    drained: drained.resolve,
    closed: closed.resolve,
    target: () => target,
    received: (length) => void received.push(Buffer.from(target.subarray(0, length))),
  });
  return { link, received, connected: connected.promise, drained: drained.promise, closed: closed.promise };
}

describe('a link', () => {
  it('sends small and large frames in order, and counts the bytes that wait', async () => {
    await using server = createServer((socket) => socket.pipe(socket));
    const { link, received, connected, drained, closed } = open(nodePorts.connector, '127.0.0.1', await portOf(server));
    const frames = [['a', 'b'], ['c'], ['d'.repeat(100_000), 'e']];
    for (const parts of frames) link.write(parts.map((part) => Buffer.from(part)));
    expect(link.pendingBytes).toBe(100_004);
    await Promise.all([connected, drained]);
    expect(link.pendingBytes).toBe(0);
    await expect.poll(() => Buffer.concat(received).length).toBe(100_004);
    expect(Buffer.concat(received).toString()).toBe(frames.flat().join(''));
    link.destroy();
    expect(await closed).toBeNull();
  });

  it.each([
    ['localhost', 'localhost'],
    ['127.0.0.1', false],
  ])('with TLS to %s sends the server name %s, and trusts only its authority', async (host, name) => {
    const authority = await issueCertificate('authority');
    await using server = createTlsServer(await issueCertificate('broker', authority), (socket) => socket.end('hello'));
    const port = await portOf(server);
    const accepted = once(server, 'secureConnection') as Promise<[TLSSocket]>;
    const trusting = open(tlsConnector({ ca: authority.cert.replaceAll('\n', ' ') }), host, port);
    const [[{ servername }]] = await Promise.all([accepted, trusting.connected, trusting.closed]);
    expect([servername, Buffer.concat(trusting.received).toString()]).toEqual([name, 'hello']);
    await using client = createClient({ brokers: `${host}:${port}`, ssl: true });
    await expect(client.admin().listTopics()).rejects.toMatchObject({ code: 'SSL_HANDSHAKE_FAILED' });
  });
});

it('runs no timer that is cancelled, or that is due later than Node.js can count', async () => {
  const fired: string[] = [];
  nodePorts.timers.schedule(0, () => fired.push('cancelled'))();
  onTestFinished(nodePorts.timers.schedule(Number.POSITIVE_INFINITY, () => fired.push('never')));
  nodePorts.timers.schedule(-1, () => fired.push('overdue'));
  await expect.poll(() => fired).toEqual(['overdue']);
});

it('reads the responses that arrived during a stall before it fires a timeout', async () => {
  await using server = createServer();
  const client = connect(await portOf(server), '127.0.0.1');
  const [[broker]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], unknown];
  onTestFinished(() => void client.destroy());
  await new Promise(setImmediate);
  const first = new Promise((resolve) => {
    client.once('data', () => resolve('response'));
    nodePorts.timers.schedule(10, () => resolve('timeout'));
  });
  broker.write('x');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  const winner = await first;
  broker.destroy();
  expect(winner).toBe('response');
});
