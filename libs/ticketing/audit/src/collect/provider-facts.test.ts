import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { KafkaClient } from '@seatlog/kafka-client';
import { expect, it, onTestFinished } from 'vitest';
import { factsOf } from '../testing/sale.ts';
import { collectProvider } from './provider-facts.ts';

it.each<[string, RequestListener]>([
  ['other side closed', ({ socket }) => socket.destroy()],
  ['Invalid JSON received from the provider', (_, response) => response.end('<html>')],
])('names the simulated provider, and not Stripe, if it fails with: %s', async (reason, listener) => {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const paymentSimulatorUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const facts = factsOf({ seatCount: 1, actions: [], turns: [0] });
  await expect(collectProvider({} as KafkaClient, facts, { paymentSimulatorUrl })).rejects.toThrow(
    `Cannot list the payments of the simulated provider: ${reason}`,
  );
});
