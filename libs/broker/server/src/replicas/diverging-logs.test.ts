/** Followers whose logs differ from their leader's, in orders of events that random faults rarely produce. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { expect, it } from 'vitest';
import { batchOf } from '../testing/test-broker.ts';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

/** Broker 1 writes `alone` records that no follower gets. Then broker 2 replaces it, and commits `committed` records. */
async function diverge(alone: number, committed: number): Promise<ReplicatedCluster> {
  const cluster = await ReplicatedCluster.checked();
  cluster.cuts.isolate(1, [2, 3]);
  for (let index = 0; index < alone; index++) await cluster.produce(1, 'seats', ['lost'], { acks: 1 });
  cluster.fence(1);
  await cluster.advance(600);
  for (let index = 0; index < committed; index++) await cluster.produce(2, 'seats', ['committed']);
  expect(cluster.highWatermarks('seats', [2])).toEqual([1 + committed]);
  return cluster;
}

async function deleteRecords(cluster: ReplicatedCluster, leader: number, offset: number): Promise<void> {
  const topics = [{ name: 'seats', partitions: [{ partitionIndex: 0, offset }] }];
  await cluster.request(leader, apis.deleteRecords, 2, { topics, timeoutMs: 5000 });
}

it('KAFKA-14704, R4: a follower truncates before it applies the high watermark of the same response', async () => {
  const cluster = await diverge(2, 4);
  cluster.unfence(1);
  await cluster.converge();
  expect(cluster.replica(1, 'seats').lastTruncation).toMatchObject({ from: 3, to: 1 });
});

it.each([
  ['R24: a log that diverges below the start of the leader’s log is deleted completely', 3],
  ['R23: a log that ends at the start of the leader’s log, in an epoch without records, is deleted', 2],
])('%s', async (_, alone) => {
  const cluster = await diverge(alone, 2);
  await deleteRecords(cluster, 2, 3);
  cluster.unfence(1);
  await cluster.converge();
  expect(cluster.messages(1)).toContainEqual(expect.stringContaining('starts at offset 3; deleting the local log'));
  const { logStartOffset, logEndOffset } = cluster.replica(1, 'seats');
  expect([logStartOffset, logEndOffset]).toEqual([3, 3]);
});

it('R26: an empty log that starts after the end of an unclean leader’s log restarts there', async () => {
  const cluster = await ReplicatedCluster.checked([1, 2], 1, { 'unclean.leader.election.enable': 'true' });
  cluster.checker?.lossyBrokers.add(2);
  await cluster.fail(2);
  await cluster.produce(1, 'seats', ['lost', 'lost']);
  await deleteRecords(cluster, 1, 3);
  // An empty log has no epochs after a start, so the leader cannot tell where it diverges.
  await cluster.stop(1);
  await cluster.restart(2);
  await cluster.converge();
  expect([1, 2].map((id) => cluster.replica(id, 'seats').logEndOffset)).toEqual([1, 1]);
});

it('KAFKA-13141, R23: a diverging fetch does not count as progress', async () => {
  const cluster = await ReplicatedCluster.checked([1, 2]);
  cluster.cuts.isolate(1, [2]);
  await cluster.produce(1, 'seats', ['lost', 'lost', 'lost'], { acks: 1 });
  await cluster.moveLeader('seats', 2);
  const pending = await cluster.produce(2, 'seats', ['b']);
  // The former leader fetches from beyond the end of the new leader's log, and cannot write what it gets.
  cluster.disk(1).completions = 'held';
  cluster.cuts.heal();
  await cluster.until(() => cluster.messages(1).join().includes('Truncating partition'), 'broker 1 has fetched');
  expect(pending()).toBeNull();
  await cluster.converge();
  expect(pending()?.errorCode).toBe(ErrorCode.NONE);
});

it('KIP-279, R24: logs converge after quick leader changes', async () => {
  const cluster = await ReplicatedCluster.checked([1, 2, 3], 1);
  for (const [round, next] of [2, 1, 2, 1].entries()) {
    const { leader } = cluster.partition('seats');
    cluster.cuts.isolate(leader, [next, 3]);
    expect((await cluster.produce(leader, 'seats', [`round ${round}`], { acks: 1 }))()?.errorCode).toBe(ErrorCode.NONE);
    await cluster.moveLeader('seats', next);
    cluster.cuts.heal();
    await cluster.advance(round % 2 === 0 ? 5 : 400);
  }
  await cluster.converge();
});

it('KAFKA-10706, R24: an epoch without records is removed from the epoch cache', async () => {
  const cluster = await ReplicatedCluster.checked();
  await cluster.moveLeader('seats', 2);
  for (const leader of [3, 1]) {
    await cluster.moveLeader('seats', leader);
    await cluster.produce(leader, 'seats', ['b']);
    await cluster.advance(600);
  }
  await cluster.converge();
  const epochsOf = (id: number): number[] => cluster.replica(id, 'seats').log.leaderEpochs.map(({ epoch }) => epoch);
  for (const id of [1, 2, 3]) expect(epochsOf(id)).toEqual([0, 2, 3]);
});

it('KAFKA-18723, R28: a follower never appends batches of a later epoch than its fetch', async () => {
  const cluster = await ReplicatedCluster.checked();
  // This is what a fetch reads if its leader is elected again while it responds.
  const leader = cluster.replica(1, 'seats');
  leader.log.append(batchOf({ values: ['later'], timestamp: cluster.clock.now() }), leader.leaderEpoch + 1, () => {});
  await cluster.advance(600);
  expect([1, 2, 3].map((id) => cluster.replica(id, 'seats').logEndOffset)).toEqual([2, 1, 1]);
});

it('R21: a leader forgets what followers reported if another broker may have led in between', async () => {
  const cluster = await ReplicatedCluster.checked();
  const logEnds = (): number[] => [1, 2, 3].map((id) => cluster.replica(id, 'seats').logEndOffset);
  cluster.cuts.isolate(1, [2]);
  await cluster.produce(1, 'seats', ['b'], { acks: 1 });
  expect(logEnds()).toEqual([2, 1, 2]);
  // Broker 1 misses the epoch of broker 2, in which broker 3 truncates the record that it has reported.
  cluster.pause(1);
  await cluster.advance(600);
  await cluster.moveLeader('seats', 2);
  await cluster.advance(600);
  cluster.pause(3);
  cluster.cuts.heal();
  await cluster.moveLeader('seats', 1);
  cluster.resume(1);
  await cluster.advance(2000);
  expect(logEnds()).toEqual([2, 2, 1]);
  expect(cluster.highWatermarks('seats', [1])).toEqual([1]);
  await cluster.converge();
});
