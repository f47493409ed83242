import { apis } from '@seatlog/kafka-protocol';
import { TRANSACTION_STATE_TOPIC } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { countLateTransactions } from '../http/broker-metrics-text.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { simulate } from './testing/simulation.ts';
import { TransactionCluster } from './testing/transaction-cluster.ts';
import { WireProducer } from './testing/wire-producer.ts';

describe('transactions on three brokers', () => {
  const first = Number(process.env['FAULT_SEED'] ?? 1);
  const seeds = Array.from({ length: Number(process.env['HISTORY_SEEDS'] ?? 1) }, (_, index) => first + index);
  it.each([...seeds, 911_994])(
    'F30: process each input exactly once under the faults of seed %i',
    { tags: 'long' },
    async (seed) => {
      expect(await simulate({ seed })).toMatchObject({ failure: null });
    },
  );

  it('X10: count as late when they are open for much longer than any timeout', async () => {
    await using cluster = await TransactionCluster.create();
    await WireProducer.begin(cluster, 2);
    const counts = [1_199_000, 2000].map((milliseconds) => {
      cluster.clock.jump(milliseconds);
      const services = cluster.services(2);
      return services && countLateTransactions(services);
    });
    expect(counts).toEqual([0, 1]);
  });

  it('X18, X30: have their coordinator in a compacted topic, which is created on first use', async () => {
    await using cluster = new MemoryCluster({
      voters: [1, 2, 3],
      settings: { 'transaction.state.log.num.partitions': '3' },
    });
    await cluster.start([1, 2, 3]);
    // The hash codes of the keys are 99, 97 and 98.
    const { coordinators } = await cluster.request(1, apis.findCoordinator, 4, {
      keyType: 1,
      coordinatorKeys: ['c', 'a', 'b'],
    });
    const { topics, features } = cluster.quorum(1).image;
    expect(topics.get(TRANSACTION_STATE_TOPIC)?.partitions.map(({ leader }) => leader)).toEqual(
      coordinators.map(({ nodeId }) => nodeId),
    );
    expect(features.get('transaction.version')).toBe(2);
    const resources = [
      {
        resourceType: 2,
        resourceName: TRANSACTION_STATE_TOPIC,
        configurationKeys: ['cleanup.policy', 'min.insync.replicas'],
      },
    ];
    const { results } = await cluster.request(1, apis.describeConfigs, 4, { resources });
    expect(results[0]?.configs.map(({ value }) => value)).toEqual(['compact', '2']);
  });
});
