// @module-tag long
import { apis } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { produceRequest } from '../testing/requests.ts';
import { batchOf } from '../testing/test-broker.ts';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

const PARTITIONS = 12;
const BURSTS = 60;
const BURST = 8;
const SEED = 17;

/** Replicas of a partition: its leader, then the other two brokers. */
const assignment = (partition: number): readonly number[] => [0, 1, 2].map((place) => 1 + ((partition + place) % 3));

it('R19: acks=all completes through events alone, without any time passing, whatever the timing of fetches', async () => {
  const cluster = await ReplicatedCluster.start(3);
  const random = new SeededRandom(SEED);
  await cluster.assignTopic(
    'many',
    Array.from({ length: PARTITIONS }, (_, partition) => assignment(partition)),
  );
  await cluster.advance(1000);
  const produce = (partition: number) => {
    const records = batchOf({ values: ['v'], timestamp: cluster.clock.now() });
    return cluster.ask(assignment(partition)[0] ?? 1, apis.produce, 9, produceRequest('many', records, { partition }));
  };
  for (let burst = 0; burst < BURSTS; burst++) {
    const requests = [];
    for (let count = 0; count < BURST; count++) {
      requests.push(produce(random.below(PARTITIONS)));
      for (let turns = random.below(4); turns > 0; turns--) cluster.turns.end();
    }
    const pending = await Promise.all(requests);
    await cluster.settle();
    expect(pending.filter(({ result }) => result?.type !== 'response')).toEqual([]);
    // Some bursts arrive while fetches are delayed, others while they are in flight.
    await cluster.advance(random.below(3) * 200);
  }
});
