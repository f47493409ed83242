// @module-tag long
/**
 * Moves a partition while nodes are killed, lose power, pause and return in a random order from a seed (KIP-455, F20).
 * Each acknowledged record must be at its offset, once, on every replica. Writes are flushed before they are
 * acknowledged.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { AcknowledgedWrites } from '../testing/acknowledged-writes.ts';
import { NodeFaults } from '../testing/node-faults.ts';
import { SeatsCluster } from '../testing/seats-cluster.ts';

const NODES = [1, 2, 3, 4];
const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const SEEDS = Number(process.env['HISTORY_SEEDS'] ?? 2);
const STEPS = 100;
const SETTINGS = {
  'log.flush.interval.messages': '1',
  'replica.lag.time.max.ms': '4000',
  'leader.imbalance.check.interval.seconds': '20',
};

describe('a partition that is reassigned in an unstable cluster', () => {
  it.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
    'F20: loses no acknowledged record (seed %i)',
    async (seed) => {
      await using cluster = new SeatsCluster({ voters: [1, 2, 3], brokers: NODES, seed, settings: SETTINGS });
      await cluster.startAll([1, 2, 3], { 'min.insync.replicas': '2' });
      const random = new SeededRandom(seed);
      const [faults, writes] = [new NodeFaults(cluster, random), new AcknowledgedWrites(cluster)];
      const moves: Promise<unknown>[] = [];
      const elections: Promise<unknown>[] = [];
      for (let step = 0; step < STEPS; step += 1) {
        const percent = random.below(100);
        if (percent < 50) {
          // Brokers that do not lead must reject the record. A paused one reads it first when it resumes.
          for (const id of faults.running) writes.send(id);
          await cluster.advance(random.below(80));
        } else if (percent < 68) {
          const replicas = percent < 52 ? null : random.shuffled(NODES).slice(0, 2 + random.below(2));
          moves.push(cluster.move(faults.pick(), replicas).catch(() => null));
        } else if (percent < 72) elections.push(cluster.elect(faults.pick()).catch(() => null));
        else if (percent < 87 || !faults.isWhole) await faults.disturbOne();
        else await cluster.advance(random.below(1500));
      }
      await faults.repair();
      await cluster.wait(Promise.all([...moves, ...elections]));
      expect(await writes.findings(), faults.scenario.join(', ')).toEqual([]);
      await cluster.until(() => cluster.haveSameMetadata(NODES), 'all nodes know the replicas');
      expect(writes.offsets.size).toBeGreaterThan(10);
      expect((await Promise.all(moves)).filter((code) => code === ErrorCode.NONE).length).toBeGreaterThan(3);
    },
  );
});
