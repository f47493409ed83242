// @module-tag long
/**
 * Three voters on slow disks, driven by a seed. Topics are created while nodes are killed or lose power, one or all
 * simultaneously, with syncs in flight, small segments and many snapshots. After a power failure, data that was not
 * synced is kept or lost at random.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { NodeFaults } from '../testing/node-faults.ts';

const SEEDS = Number(process.env['POWER_CUT_SEEDS'] ?? 2);
const FIRST_SEED = Number(process.env['POWER_CUT_SEED'] ?? 1);
const ROUNDS = 14;
const VOTERS = [1, 2, 3];
const SETTINGS = { 'metadata.log.max.record.bytes.between.snapshots': '1500', 'metadata.log.segment.bytes': '2048' };
const MAX_PAUSE_MS = 30;

/** In each millisecond, every disk executes up to three of its pending operations. */
function slowDownDisks(cluster: MemoryCluster, random: SeededRandom): void {
  for (const { files } of cluster.nodes) {
    files.completions = 'held';
    for (let count = random.below(4); count > 0 && files.heldCompletions.length > 0; count -= 1) files.deliver();
  }
  cluster.clock.schedule(1, () => slowDownDisks(cluster, random));
}

it.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
  'F2, F26: loses no acknowledged metadata, whichever nodes lose power (seed %i)',
  async (seed) => {
    await using cluster = new MemoryCluster({ voters: VOTERS, seed, settings: SETTINGS });
    const random = new SeededRandom(seed);
    const faults = new NodeFaults(cluster, random);
    slowDownDisks(cluster, random);
    await cluster.startAll();
    const requests: Promise<string | null>[] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      for (let count = random.below(6); count > 0; count -= 1) {
        const name = `topic-${requests.length}`;
        // If the node dies before it responds, the result is unknown.
        const response = cluster.createTopic(faults.pick(), name).catch(() => null);
        requests.push(response.then((errorCode) => (errorCode === ErrorCode.NONE ? name : null)));
        await (random.oneIn(2) ? response : cluster.advance(random.below(MAX_PAUSE_MS)));
      }
      if (!faults.isWhole && random.oneIn(2)) await faults.repair();
      else if (faults.isWhole || random.oneIn(3)) {
        for (const id of random.oneIn(5) ? faults.running : [faults.pick()]) faults.kill(id);
      }
      if (faults.running.length < 2) await faults.repair();
    }
    await faults.repair();
    const acknowledged = (await cluster.wait(Promise.all(requests))).filter((name) => name !== null);
    await cluster.until(() => cluster.haveSameMetadata(VOTERS), 'all have the same metadata');
    expect([...cluster.image.topics.keys()], faults.scenario.join(', ')).toEqual(expect.arrayContaining(acknowledged));
    expect(cluster.nodes.flatMap(({ fatal }) => fatal)).toEqual([]);
  },
);
