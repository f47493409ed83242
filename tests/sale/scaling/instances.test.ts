/** Set BROKERS to run the sale on other brokers, such as Apache Kafka. */
import { startRedisCluster } from '@seatlog/local-stack';
import { externalServices } from '@seatlog/ticketing-stack';
import { expect, it, onTestFinished } from 'vitest';
import { SaleStack } from '../faults/sale-stack.ts';
import { loggingProcessesIn, reportLogTails } from '../../log-tails.ts';
import { startRelay } from './relay.ts';
import { expectCleanSale, startSharedSale, TOKEN_SECRET } from './shared-sale.ts';

it('T33: a sale on three APIs, two projectors, two workers and a Redis Cluster ends with a clean audit', {
  tags: 'long',
}, async () => {
  const redis = await startRedisCluster();
  onTestFinished(async () => redis[Symbol.asyncDispose]());
  const appEnvironment = { TOKEN_SECRET, PARTITION_KEY: 'section' };
  const external = externalServices({ BROKERS: process.env['BROKERS'], REDIS_URL: redis.url });
  const stack = await SaleStack.start({
    events: [],
    workers: 2,
    seatMap: true,
    durable: false,
    external,
    appEnvironment,
  });
  onTestFinished(() => stack[Symbol.asyncDispose]());
  reportLogTails(() => loggingProcessesIn(stack.dataDirectory));
  const [projector, ...apis] = await Promise.all([
    stack.startAnother('seat-projector', 'seat-projector-2', { ...appEnvironment, CONSUMER_GROUP: 'seat-map-2' }),
    stack.startAnother('booking-api', 'booking-api-2', appEnvironment),
    stack.startAnother('booking-api', 'booking-api-3', appEnvironment),
  ]);
  const apiUrls = [stack.endpoints.bookingApiUrl, ...apis.map(({ url }) => url)];
  const mapUrls = [stack.endpoints.apps['seat-projector'] ?? '', projector.url];
  using balancer = await startRelay('127.0.0.1', apiUrls);
  const instances = { url: `http://${balancer.address}`, apiUrls, mapUrls };

  const sale = await startSharedSale(stack, instances);
  await expectCleanSale(stack, sale, instances);
  const spanning = `SELECT order_id FROM reservations WHERE status = 'CONFIRMED'
    GROUP BY order_id HAVING count(DISTINCT source_partition) > 1`;
  expect(await stack.rows(spanning)).not.toEqual([]);
});
