import { apis } from '@seatlog/kafka-protocol';
import { TRANSACTION_STATE_TOPIC } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { countLateTransactions } from '../http/broker-metrics-text.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { scenarioNamed, type ScenarioName } from './testing/scenarios.ts';
import { simulate } from './testing/simulation.ts';
import { TransactionCluster } from './testing/transaction-cluster.ts';
import { WireProducer } from './testing/wire-producer.ts';

const titles: Record<ScenarioName, string> = {
  'late-end-version-1': 'X24: a late EndTxn ends the next transaction in version 1 (KAFKA-17754)',
  'late-end-version-2': 'X25: a late EndTxn has no effect in version 2',
  'late-batch': 'X11: a batch after the end is rejected (KAFKA-14402)',
  'late-confirmation': 'X12: a batch is rejected if the marker overtakes its confirmation (KAFKA-14884)',
  'slow-coordinator': 'X15, X17: batches wait in order for one request, and other producers do not wait',
  'slow-markers': 'X16, X24: the commit does not wait for markers, and the next batch only briefly',
  'lost-marker-response': 'X4, X26: a marker is sent again, and written once (KAFKA-19999)',
  'late-marker': 'X4, X30: a late marker does not end the next transaction in version 2 (KAFKA-19446)',
  'coordinator-dies-after-decision': 'X27, F30: the next coordinator writes the markers, and fences the old ones',
  'coordinator-dies-before-replication': 'X20, F30: a decision has no effect before it is replicated',
  'leader-dies-before-replication': 'X2, X9, X26: a marker counts when it is replicated, also on followers',
  'deleted-topic': 'X26: a transaction completes without its deleted topic',
  'producer-dies': 'X28, F30: the next coordinator ends the transactions of dead producers, and fences them',
  successor: 'X21, X29: a new producer fences an idle one',
  'group-coordinator-dies': 'X31, X34, X35: offsets wait for their marker, also at the next coordinator',
};

describe('transactions on three brokers', () => {
  it.each(Object.entries(titles).map(([name, title]) => [title, name]))('%s', (_, name) => scenarioNamed(name)?.());

  const first = Number(process.env['FAULT_SEED'] ?? 1);
  const seeds = Array.from({ length: Number(process.env['HISTORY_SEEDS'] ?? 1) }, (_, index) => first + index);
  it.each([...seeds, 911_994])('F30: process each input exactly once under the faults of seed %i', async (seed) => {
    expect(await simulate({ seed })).toMatchObject({ failure: null });
  });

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
