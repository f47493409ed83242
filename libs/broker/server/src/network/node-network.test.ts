import { networkInterfaces } from 'node:os';
import type { ByteReceiver, ByteStream, ConnectingReceiver } from '@seatlog/runtime';
import { expect, it } from 'vitest';
import { nodeNetwork } from './node-network.ts';

const HOST = '127.0.0.1';
/** The port of tcpmux. Nothing listens on it, and it is never assigned to an outgoing connection. */
const UNUSED_PORT = 1;
const text = new TextDecoder();
const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);

class Receiver implements ConnectingReceiver {
  events = '';
  readonly #memory = new Uint8Array(64);
  memory = () => this.#memory;
  received = (memory: Uint8Array, length: number) => this.#record(text.decode(memory.subarray(0, length)));
  connected = () => this.#record('connected;');
  refused = (reason: string) => this.#record(`refused ${reason};`);
  ended = () => this.#record('ended;');

  #record(what: string): void {
    this.events += what;
  }
}

async function pair(serve: ByteReceiver) {
  const { promise, resolve } = Promise.withResolvers<ByteStream>();
  const listener = await nodeNetwork.listen(
    { host: HOST, port: 0, backlog: 1 },
    { accepted: (incoming) => resolve(incoming.open(serve)), failed: () => {} },
  );
  const client = new Receiver();
  const stream = nodeNetwork.connect({ host: HOST, port: listener.port }, client);
  return { listener, client, stream, accepted: await promise };
}

it('connects, transfers bytes in both directions and reports the end', async () => {
  const server = new Receiver();
  const { listener, client, stream, accepted } = await pair(server);
  accepted.resume();
  stream.write([bytes('question')], 8, () => {});
  await expect.poll(() => server.events).toBe('question');
  accepted.write([bytes('answer;')], 7, () => accepted.destroy());
  await expect.poll(() => client.events).toBe('connected;answer;ended;');
  listener.close();
});

it('reports the address of a client', async () => {
  const { promise, resolve } = Promise.withResolvers<string>();
  const listener = await nodeNetwork.listen(
    { host: HOST, port: 0, backlog: 1 },
    {
      accepted(incoming) {
        resolve(incoming.remoteAddress);
        incoming.open(new Receiver()).destroy();
      },
      failed: () => {},
    },
  );
  nodeNetwork.connect({ host: HOST, port: listener.port }, new Receiver());
  expect(await promise).toBe(HOST);
  listener.close();
});

it('reports once why the connection was refused', async () => {
  const client = new Receiver();
  nodeNetwork.connect({ host: HOST, port: UNUSED_PORT }, client);
  await expect.poll(() => client.events).toMatch(/^refused .*ECONNREFUSED.*;$/);
});

it('reports nothing after the stream is destroyed', async () => {
  const server = new Receiver();
  const { listener, client, stream, accepted } = await pair(server);
  accepted.resume();
  stream.destroy();
  await expect.poll(() => server.events).toBe('ended;');
  expect(client.events === '' || client.events === 'connected;').toBe(true);
  listener.close();
});

it('listens on each address of localhost that the machine has, until it is closed', async () => {
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address));
  const listener = await nodeNetwork.listen(
    { host: 'localhost', port: 0, backlog: 1 },
    { accepted: (incoming) => incoming.destroy(), failed: () => {} },
  );
  const expectEverywhere = async (event: string): Promise<void> => {
    for (const host of own.includes('::1') ? [HOST, '::1'] : [HOST]) {
      const client = new Receiver();
      nodeNetwork.connect({ host, port: listener.port }, client);
      await expect.poll(() => client.events).toContain(event);
    }
  };
  await expectEverywhere('connected');
  listener.close();
  await expectEverywhere('refused');
});
