/**
 * The simulation of transactions (`npm run simulate -- --transactions`): whole brokers and real clients in virtual
 * time, under faults from a seed. See CONTRIBUTING.md#search-for-rare-faults.
 *
 * Two workers, each with either protocol version, copy one topic to another, and abort, stall and die. Brokers fail one
 * at a time. No reader may see an aborted record, each input must have exactly one output, and no transaction may stay
 * open.
 *
 * Disk errors and unclean elections are not injected. A broker loses power only while every ISR has two members,
 * because the last member may lose acknowledged records with its page cache (R20). The search for faults covers
 * those cases.
 */
import assert from 'node:assert/strict';
import { checkHistory } from '@seatlog/history';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import { MAX_DELAY_MS, type CoordinatorNemesis } from './nemesis.ts';
import { COMPACTED, type SeedOptions, type SeedResult, SeedRun } from './seed-run.ts';
import { TransactionCluster } from './transaction-cluster.ts';
import { stableOffset } from './wire-producer.ts';
import { PARTITIONS, Workload } from './workload.ts';

const INPUTS_PER_PARTITION = 10;
const BROKER_FAULTS = 3;

export async function simulate(options: SeedOptions): Promise<SeedResult> {
  const { seed } = options;
  const random = new SeededRandom(seed);
  // All keys of `in` and `out` differ, so the cleaner may only remove aborted records there.
  await using cluster = await TransactionCluster.create(seed, random.oneIn(2) ? COMPACTED : {});
  const run = new SeedRun(options, cluster, random);
  const workload = new Workload(cluster, random, run.trace);
  if (seed % 4 === 0) workload.groupProtocol = 'consumer';
  await cluster.wait(workload.writeInputs(INPUTS_PER_PARTITION));
  const result = await run.underFaults(workload, async (nemesis) => {
    watchStableOffsets(cluster);
    const hasReadAll = workload.startReader();
    await runFaults(cluster, workload, nemesis, random);
    await verify(cluster, workload, hasReadAll);
  });
  return { ...result, acknowledged: workload.committed };
}

async function runFaults(
  cluster: TransactionCluster,
  workload: Workload,
  nemesis: CoordinatorNemesis,
  random: SeededRandom,
): Promise<void> {
  for (const slot of [0, 1]) workload.replaceWorker(slot);
  const work = async (): Promise<void> => {
    await cluster.advance(random.below(2000));
    if (random.oneIn(3)) workload.replaceWorker(random.below(2));
  };
  for (let round = 0; round < BROKER_FAULTS; round += 1) {
    await work();
    await nemesis.disturbBroker(work);
  }
  nemesis.isActive = false;
  workload.hasFaults = false;
  await cluster.advance(MAX_DELAY_MS);
}

async function verify(cluster: TransactionCluster, workload: Workload, hasReadAll: () => boolean): Promise<void> {
  const isDone = (): boolean =>
    PARTITIONS.every((partition) => stableOffset(cluster, partition) === INPUTS_PER_PARTITION);
  await cluster.until(isDone, 'the offsets of all inputs are committed');
  await cluster.settle();
  const hasReadAgain = workload.startReader();
  await cluster.until(() => hasReadAll() && hasReadAgain(), 'the readers have reached the end');
  const committedOffsets = new Map(PARTITIONS.map((partition) => [`in-${partition}`, INPUTS_PER_PARTITION]));
  // Records get their offsets when they arrive, so the writes of two transactions may interleave (G0).
  const anomaly = checkHistory(workload.recorder.history, committedOffsets).find(({ type }) => type !== 'G0');
  assert(anomaly === undefined, `${anomaly?.type}: ${anomaly?.message}`);
}

/** X2: the last stable offset of a leader never decreases. */
function watchStableOffsets(cluster: TransactionCluster): void {
  const seen = new WeakMap<ReadablePartition, { leaderEpoch: number; lastStableOffset: number }>();
  const check = (): void => {
    for (const replica of cluster.replicas.filter(({ isLeader }) => isLeader)) {
      const { leaderEpoch, lastStableOffset } = replica;
      const before = seen.get(replica);
      if (before?.leaderEpoch === leaderEpoch && lastStableOffset < before.lastStableOffset) {
        throw new Error(`the last stable offset never decreases: ${replica.topic}-${replica.index}`);
      }
      seen.set(replica, { leaderEpoch, lastStableOffset });
    }
    cluster.clock.schedule(10, check);
  };
  check();
}
