import { fastify } from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { addGauge, createMetrics } from './metrics.ts';
import { metricsOfPeers } from './peer-metrics.ts';
import { findPeers } from '../http/peers.ts';

async function startPeer(read: () => number | Promise<number>): Promise<string> {
  const registry = createMetrics({ service: 'shop', process: false });
  addGauge(registry, 'orders', 'Orders', read);
  addGauge(registry, 'limit', 'Limit', () => 9);
  const server = fastify({ forceCloseConnections: true }).get('/metrics', () => registry.metrics());
  onTestFinished(() => server.close());
  return server.listen({ host: '127.0.0.1', port: 0 });
}

it('lists the series of all processes below one description, and names a process that fails', async () => {
  const urls = await Promise.all([() => 1, () => 2, () => Promise.reject(new Error('broken'))].map(startPeer));
  const [first, second, broken] = urls.map((url) => new URL(url).host);
  expect(await metricsOfPeers(await findPeers(urls), 60_000)).toBe(`# ${broken} does not respond
# HELP orders Orders
# TYPE orders gauge
orders{process="${first}",service="shop"} 1
orders{process="${second}",service="shop"} 2
# HELP limit Limit
# TYPE limit gauge
limit{process="${first}",service="shop"} 9
limit{process="${second}",service="shop"} 9
`);
});
