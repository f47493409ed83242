// @module-tag long
/**
 * Groups on complete nodes that are killed, lose power, are paused and return, in a random order drawn from a seed
 * (F28). Acknowledged commits must be readable wherever the group is served. Writes are synced before they are
 * acknowledged, so a power failure cannot lose them.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { NodeFaults } from '../testing/node-faults.ts';
import { SeatsCluster } from '../testing/seats-cluster.ts';
import { GROUP_CLUSTER_SETTINGS, GroupClient, NOBODY } from './testing/group-client.ts';

const NODES = [1, 2, 3];
const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const SEEDS = Number(process.env['HISTORY_SEEDS'] ?? 2);
const STEPS = 120;
/** Longer than a node needs to notice that it was fenced. Until then it may return stale data. */
const ZOMBIE_MS = 4000;

describe('a group in a cluster with random faults', () => {
  it.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + 100 + index))(
    'F28: loses no acknowledged commit (seed %i)',
    async (seed) => {
      const settings = { ...GROUP_CLUSTER_SETTINGS, 'log.flush.interval.messages': '1' };
      await using cluster = await new SeatsCluster({ voters: NODES, seed, settings }).startAll();
      const random = new SeededRandom(seed);
      const [faults, group] = [new NodeFaults(cluster, random), new GroupClient(cluster)];
      const commits: Promise<unknown>[] = [];
      const acknowledged: number[] = [];
      const commit = async (id: number, offset: number): Promise<void> => {
        if ((await group.commit(id, offset, NOBODY).catch(() => null)) === ErrorCode.NONE) acknowledged.push(offset);
      };
      const staleUntil = new Map<number, number>();
      const expectAcknowledgedCommits = async (id: number): Promise<void> => {
        const [minimum, isZombie] = [
          Math.max(-1, ...acknowledged),
          cluster.clock.monotonic() < (staleUntil.get(id) ?? 0),
        ];
        const committed = await group.committed(id);
        if (committed !== null && !isZombie)
          expect(committed, faults.scenario.join(', ')).toBeGreaterThanOrEqual(minimum);
      };
      await group.coordinator(1);
      for (let step = 0; step < STEPS; step += 1) {
        const percent = random.below(100);
        if (percent < 55) {
          // Nodes that do not coordinate the group must reject the commit.
          for (const id of faults.running) commits.push(commit(id, commits.length));
          await cluster.advance(random.below(60));
        } else if (percent < 75) {
          for (const id of faults.running) if (!faults.paused.has(id)) await expectAcknowledgedCommits(id);
        } else if (percent < 92 || !faults.isWhole) {
          // A paused node resumes next, and gets a commit before it notices that it was fenced.
          for (const id of faults.paused) {
            staleUntil.set(id, cluster.clock.monotonic() + ZOMBIE_MS);
            commits.push(commit(id, commits.length));
          }
          await faults.disturbOne();
        } else await cluster.advance(random.below(2000));
      }
      await faults.repair();
      await cluster.advance(ZOMBIE_MS);
      await cluster.wait(Promise.all(commits));
      expect(await group.committed(await group.coordinator(1))).toBeGreaterThanOrEqual(Math.max(...acknowledged));
      expect(acknowledged.length).toBeGreaterThan(10);
    },
  );
});
