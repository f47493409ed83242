// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { MetadataImage, PartitionImage } from '../image/metadata-image.ts';
import { isActive, LeaderRecoveryState, NO_LEADER } from '../image/metadata-image.ts';
import { TestCluster, testSchema } from '../testing/cluster.ts';
import type { ClusterStep } from '../testing/cluster-scenario.ts';
import { clusterStories, runScenario } from '../testing/cluster-scenario.ts';
import { isReassignmentInProgress } from './replica-assignment.ts';
import { minInsyncReplicas } from './leadership-rules.ts';

interface Located {
  readonly topic: string;
  readonly key: string;
  readonly partition: PartitionImage;
}

function partitionsOf(image: MetadataImage): readonly Located[] {
  return [...image.topics.values()].flatMap(({ id, name, partitions }) =>
    partitions.map((partition) => ({ topic: name, key: `${id}-${partition.index}`, partition })),
  );
}

function violationsOf(image: MetadataImage, { topic, partition }: Located, elr: boolean): readonly string[] {
  const { leader, isr, replicas, addingReplicas, removingReplicas, lastKnownElr } = partition;
  const active = (id: number): boolean => isActive(image.brokers.get(id));
  const minimum = Math.min(minInsyncReplicas(image, testSchema, topic), replicas.length);
  const lists = [isr, partition.elr, lastKnownElr, addingReplicas, removingReplicas];
  // A reassignment ends as soon as it is complete. After an unclean election it ends with the next change.
  const staying = isr.filter((id) => !removingReplicas.includes(id));
  const isDue = staying.length > 0 && addingReplicas.every((id) => isr.includes(id));
  const isRecovering = partition.leaderRecoveryState === LeaderRecoveryState.RECOVERING;
  const violations: Readonly<Record<string, boolean>> = {
    'no replicas': replicas.length === 0,
    'replica without a directory': partition.directories.length !== replicas.length,
    'duplicate id': [replicas, ...lists].some((ids) => new Set(ids).size !== ids.length),
    'id outside the replicas': lists.flat().some((id) => !replicas.includes(id)),
    'replica is both adding and removing': addingReplicas.some((id) => removingReplicas.includes(id)),
    'leader outside the ISR': leader !== NO_LEADER && !isr.includes(leader),
    'inactive leader': leader !== NO_LEADER && !active(leader),
    'inactive ISR member': !isr.every(active) && (elr || isr.length !== 1),
    'eligible leader replica in the ISR': isr.some((id) => partition.elr.includes(id)),
    'eligible leader replicas despite a sufficient ISR':
      elr && isr.length >= minimum && partition.elr.length + lastKnownElr.length > 0,
    'eligible leader replicas although the feature is disabled': !elr && partition.elr.length > 0,
    'completed reassignment is still in progress':
      isReassignmentInProgress(partition) && leader !== NO_LEADER && isDue && !isRecovering,
  };
  return Object.keys(violations).filter((problem) => violations[problem] === true);
}

/** Checks that epochs increase with every change, and that an epoch never has two leaders. */
class EpochChecker {
  readonly #last = new Map<string, PartitionImage>();

  check(image: MetadataImage): void {
    for (const { key, partition } of partitionsOf(image)) {
      const before = this.#last.get(key);
      this.#last.set(key, partition);
      if (before === undefined || before === partition) continue;
      expect(partition.partitionEpoch).toBeGreaterThan(before.partitionEpoch);
      expect(partition.leaderEpoch).toBeGreaterThanOrEqual(before.leaderEpoch);
      const left = before.replicas.some((id) => !partition.replicas.includes(id));
      if (partition.leader !== before.leader || left) {
        expect(partition.leaderEpoch).toBeGreaterThan(before.leaderEpoch);
      }
    }
  }
}

/**
 * Tracks which replicas have all acknowledged records, assuming constant writes. While the ISR reaches the minimum,
 * these are exactly the ISR members. Below the minimum, nothing is acknowledged. After an unclean election, only the
 * records of the new leader count, and every replica that was complete before still is.
 */
class AcknowledgedChecker {
  readonly #holders = new Map<string, Set<number>>();
  readonly #leaders = new Map<string, number>();

  check(image: MetadataImage, step: ClusterStep): void {
    for (const { key, topic, partition } of partitionsOf(image)) {
      const { isr, leader, replicas } = partition;
      const holders = this.#holders.get(key) ?? new Set(isr);
      this.#holders.set(key, holders);
      if (step.type === 'crash' || step.type === 'forget') holders.delete(step.broker);
      // Leaders propose only replicas that have caught up.
      if (step.type === 'synchronize') for (const id of isr) holders.add(id);
      const recovered = partition.leaderRecoveryState === LeaderRecoveryState.RECOVERED;
      if (leader === NO_LEADER) continue;
      if (recovered && leader !== this.#leaders.get(key)) expect([...holders]).toContain(leader);
      this.#leaders.set(key, leader);
      const minimum = Math.min(minInsyncReplicas(image, testSchema, topic), replicas.length);
      if (isr.length >= minimum) this.#holders.set(key, new Set(isr));
      else for (const id of isr) holders.add(id);
    }
  }
}

/** Initial brokers and topics, so that even short histories test something. */
const beginning: readonly ClusterStep[] = [
  ...[1, 2, 3, 4].map((broker): ClusterStep => ({ type: 'start', broker })),
  ...['a', 'b'].map((topic): ClusterStep => ({ type: 'create', topic, partitions: 2, replicas: 3 })),
];
const histories = clusterStories.map((scenario) => [...beginning, ...scenario]);

describe('random controller histories', () => {
  it('R20: keep every image valid, with and without eligible leader replicas', async () => {
    await fc.assert(
      fc.property(histories, fc.boolean(), (scenario, elr) => {
        const epochs = new EpochChecker();
        const cluster = new TestCluster();
        if (!elr) {
          const name = 'eligible.leader.replicas.version';
          cluster.append([{ type: 'FeatureLevelRecord', name, featureLevel: 0 }]);
        }
        runScenario(
          scenario,
          ({ image }) => {
            for (const located of partitionsOf(image)) {
              const problems = violationsOf(image, located, elr);
              if (problems.length > 0) throw new Error(`${located.topic}: ${problems.join('; ')}`);
            }
            epochs.check(image);
          },
          cluster,
        );
      }),
      { numRuns: 800 },
    );
  });

  it('R20: only elect leaders with all acknowledged records, unless the partition is RECOVERING', async () => {
    await fc.assert(
      fc.property(histories, (scenario) => {
        const acknowledged = new AcknowledgedChecker();
        runScenario(scenario, ({ image }, step) => acknowledged.check(image, step));
      }),
      { numRuns: 800 },
    );
  });
});
