import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { nodePorts } from './node-ports.ts';

it('reads the responses that arrived during a stall before it fires a timeout', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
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
