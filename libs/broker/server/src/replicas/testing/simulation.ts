/**
 * The simulation of an operated cluster (`npm run simulate -- --operations`): whole brokers and real clients in virtual
 * time, while an operator works on the topics and brokers fail. See CONTRIBUTING.md#search-for-rare-faults.
 *
 * Busy and quiet times alternate. A fetch session that has missed a change shows only in a quiet time, because the
 * next record of the partition would repair it.
 */
import assert from 'node:assert/strict';
import { apis } from '@seatlog/kafka-protocol';
import { SeededRandom } from '@seatlog/runtime/testing';
import { DEFAULT_LIMITS } from '../../network/peer-connections.ts';
import { type CoordinatorNemesis, MAX_DELAY_MS } from '../../transactions/testing/nemesis.ts';
import { type SeedOptions, type SeedResult, SeedRun } from '../../transactions/testing/seed-run.ts';
import { BROKERS, LAG_TIME_MS, TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import { Operator } from './operator.ts';
import { Traffic } from './traffic.ts';

const ROUNDS = 2;
const ACTIONS_PER_STAGE = 3;
/** No sessions, only those of followers, those of some consumers too, and all. */
const SESSION_SLOTS = ['0', '2', '3', '1000', '1000', '1000'];

export async function simulate(options: SeedOptions): Promise<SeedResult> {
  const random = new SeededRandom(options.seed);
  const [slots = ''] = random.shuffled(SESSION_SLOTS);
  await using cluster = await TransactionCluster.create(
    options.seed,
    { 'segment.bytes': '1500' },
    {
      'auto.create.topics.enable': 'false',
      'max.incremental.fetch.session.cache.slots': slots,
      'replica.fetch.response.max.bytes': random.oneIn(2) ? '1' : '1000000',
    },
  );
  const run = new SeedRun(options, cluster, random);
  const traffic = new Traffic(cluster, random, run.trace);
  const operator = new Operator(cluster, random, traffic, run.trace);
  const work = async (): Promise<void> => {
    for (let count = 0; count < ACTIONS_PER_STAGE; count += 1) {
      traffic.act();
      await cluster.advance(random.below(100));
      await operator.act();
      await cluster.advance(random.below(random.oneIn(2) ? 40 : 800));
    }
  };
  await operator.repair();
  const result = await run.underFaults(traffic, async (nemesis) => {
    for (let round = 0; round < ROUNDS; round += 1) {
      nemesis.isActive = true;
      await work();
      await (random.oneIn(3) ? work() : nemesis.disturbBroker(work, ['process', 'stop', 'pause', 'isolate', 'cut']));
      await calmDown(cluster, nemesis, operator, traffic);
    }
    await verifyQuietFollowers(cluster, traffic);
  });
  return { ...result, acknowledged: traffic.acknowledged };
}

async function calmDown(
  cluster: TransactionCluster,
  nemesis: CoordinatorNemesis,
  operator: Operator,
  traffic: Traffic,
): Promise<void> {
  nemesis.isActive = false;
  await cluster.advance(MAX_DELAY_MS);
  await operator.repair();
  await traffic.finishWrites();
  await cluster.until(() => isWhole(cluster), 'all replicas are in sync');
  await cluster.until(
    () => isWhole(cluster) && haveLeaderOffsets(cluster),
    'all replicas have the offsets of their leaders',
  );
  await traffic.verify();
}

function isWhole({ image }: TransactionCluster): boolean {
  return [...image.topics.values()]
    .flatMap(({ partitions }) => partitions)
    .every(
      ({ leader, isr, replicas, removingReplicas }) =>
        leader >= 0 && isr.length === replicas.length && removingReplicas.length === 0,
    );
}

function haveLeaderOffsets(cluster: TransactionCluster): boolean {
  return cluster.replicas.every(({ topic, index, highWatermark, logEndOffset, logStartOffset }) => {
    const leader = cluster.services(cluster.leaderOf(topic, index))?.replicas.partition(topic, index);
    return (
      highWatermark === leader?.logEndOffset &&
      logEndOffset === highWatermark &&
      logStartOffset >= leader.logStartOffset
    );
  });
}

/** R32, R33: after a quiet time, followers have the whole lag time for the next record, and no more. */
async function verifyQuietFollowers(cluster: TransactionCluster, traffic: Traffic): Promise<void> {
  const countEvictions = (): number =>
    BROKERS.reduce((sum, id) => sum + (cluster.services(id)?.fetchSessions.evictionCount ?? 0), 0);
  // A leader that began to connect to the controller during a cut cannot change its ISR until that attempt has failed.
  await cluster.advance(DEFAULT_LIMITS.connectTimeoutMs);
  const evictions = countEvictions();
  await cluster.advance(LAG_TIME_MS);
  const { leaderId, isr } = cluster.replica('in');
  const isrSize = (): number => cluster.replica('in').isr.length;
  assert.equal(countEvictions(), evictions, 'no session in use is evicted');
  const held = cluster.hold(leaderId, apis.fetch);
  traffic.write('in', 0);
  // Long enough for one check of the lag.
  await cluster.advance(LAG_TIME_MS / 2 + 50);
  assert.equal(isrSize(), isr.length, 'a quiet follower stays in the ISR');
  await cluster.advance(2 * LAG_TIME_MS);
  assert.equal(isrSize(), 1, 'a follower that does not fetch leaves the ISR');
  held.release();
}
