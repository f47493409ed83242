/** Replicas that join and leave the ISR, in orders of events that random faults rarely produce. */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { CONTROLLER, ReplicatedCluster } from './testing/replicated-cluster.ts';

/** Produces a record, and cuts one direction after broker 2 has received it and before it reports that. */
async function produceAndCut(cluster: ReplicatedCluster, from: number, to: number) {
  const disk = cluster.disk(2);
  disk.completions = 'held';
  const response = await cluster.produce(1, 'seats', ['b']);
  cluster.cuts.cut(from, to);
  disk.completions = 'immediate';
  disk.deliverAll();
  await cluster.settle();
  const { logEndOffset, highWatermark } = cluster.replica(2, 'seats');
  expect([logEndOffset, highWatermark]).toEqual([2, 1]);
  return response;
}

describe('a follower that does not know that its last record is committed', () => {
  it('KIP-101, R24: keeps that record when it restarts', async () => {
    const cluster = await ReplicatedCluster.checked([1, 2]);
    expect((await produceAndCut(cluster, 1, 2))()?.errorCode).toBe(ErrorCode.NONE);
    await cluster.stop(2);
    await cluster.restart(2);
    await cluster.fail(1);
    const { isLeader, logEndOffset } = cluster.replica(2, 'seats');
    expect([isLeader, logEndOffset]).toEqual([true, 2]);
    await cluster.converge();
  });

  it('KAFKA-7128, R12: as the next leader, adds no replica to the ISR before the start of its epoch', async () => {
    const cluster = await ReplicatedCluster.checked();
    cluster.cuts.isolate(1, [3]);
    cluster.fence(3);
    await cluster.settle();
    expect((await produceAndCut(cluster, 1, 2))()?.errorCode).toBe(ErrorCode.NONE);
    cluster.unfence(3);
    // Broker 3 learns of the new leader and fetches at its high watermark, but cannot write the record that it gets.
    cluster.pause(2);
    await cluster.moveLeader('seats', 2);
    cluster.disk(3).completions = 'held';
    cluster.resume(2);
    await cluster.advance(2000);
    expect(cluster.replica(2, 'seats').describeReplication().followers).toContainEqual(
      expect.objectContaining({ brokerId: 3, logEndOffset: 1 }),
    );
    expect(cluster.isr('seats')).toEqual([1, 2]);
    await cluster.converge();
  });
});

it('R14, R18: acks=all does not wait for a replica whose broker shuts down', async () => {
  const cluster = await ReplicatedCluster.checked();
  cluster.cuts.isolate(1, [3]);
  const pending = await cluster.produce(1, 'seats', ['b']);
  await cluster.advance(500);
  expect(pending()).toBeNull();
  await cluster.stop(3);
  expect(pending()?.errorCode).toBe(ErrorCode.NONE);
  await cluster.converge();
});

it('KIP-903, F24: a broker that restarts with an empty disk is not added to the ISR by a late proposal', async () => {
  const cluster = await ReplicatedCluster.checked();
  cluster.fence(3);
  await cluster.advance(600);
  const proposals = cluster.holdRequests();
  cluster.unfence(3);
  await cluster.until(() => proposals.held.length > 0, 'the leader proposes broker 3');
  proposals.stopHolding();
  await cluster.fail(3);
  cluster.wipe(3);
  cluster.checker?.lossyBrokers.add(3);
  cluster.cuts.isolate(1, [3]);
  await cluster.restart(3);
  proposals.release();
  await cluster.advance(100);
  expect(cluster.isr('seats')).toEqual([1, 2]);
  await cluster.converge();
});

it('KIP-966, R20: after the last ISR member fails, a replica that stopped cleanly before becomes the leader', async () => {
  const cluster = await ReplicatedCluster.checked();
  for (const id of [2, 3]) await cluster.stop(id);
  expect((await cluster.produce(1, 'seats', ['rejected']))()?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect((await cluster.produce(1, 'seats', ['lost'], { acks: 1 }))()?.errorCode).toBe(ErrorCode.NONE);
  await cluster.fail(1);
  expect(cluster.partition('seats')).toMatchObject({ leader: -1, elr: [3, 1] });
  await cluster.restart(3);
  expect(cluster.partition('seats')).toMatchObject({ leader: 3, leaderRecoveryState: 0 });
  await cluster.converge();
});

it('KIP-966: a smaller ISR takes effect together with its min.insync.replicas', async () => {
  const cluster = await ReplicatedCluster.checked([1, 2], 1, { 'replica.lag.time.max.ms': '1000' });
  cluster.cuts.isolate(1, [2]);
  const pending = await cluster.produce(1, 'seats', ['b']);
  // The leader cannot write its metadata log, so it gets the response to its proposal but not the new minimum.
  cluster.disk(1).completions = 'held';
  cluster.setTopicConfig('seats', 'min.insync.replicas', '2');
  await cluster.advance(2000);
  expect(cluster.partition('seats')).toMatchObject({ isr: [1], elr: [2] });
  expect(pending()).toBeNull();
  await cluster.fail(1);
  expect(cluster.partition('seats').leader).toBe(2);
  await cluster.converge();
});

describe('without ELR', () => {
  it('R14, R20: a partition waits for the last member of its ISR', async () => {
    const cluster = await ReplicatedCluster.checked();
    cluster.disableElr();
    for (const id of [2, 3]) await cluster.fail(id);
    expect((await cluster.produce(1, 'seats', ['b'], { acks: 1 }))()?.errorCode).toBe(ErrorCode.NONE);
    await cluster.fail(1);
    expect(cluster.partition('seats')).toMatchObject({ leader: -1, isr: [1], elr: [] });
    for (const id of [2, 3]) await cluster.restart(id);
    await cluster.advance(3000);
    expect(cluster.partition('seats').leader).toBe(-1);
    await cluster.restart(1);
    expect(cluster.partition('seats')).toMatchObject({ leader: 1, leaderRecoveryState: 0 });
    await cluster.converge();
  });

  it('F2, F21: a replaced leader may commit records that the new leader has lost', async () => {
    const cluster = await ReplicatedCluster.checked([1, 2], 1);
    cluster.checker?.lossyBrokers.add(2);
    cluster.disableElr();
    const pending = await produceAndCut(cluster, 2, 1);
    cluster.cuts.isolate(1, [CONTROLLER]);
    await cluster.advance(600);
    cluster.fence(1);
    await cluster.settle();
    cluster.disk(2).crash({ type: 'power', unsynced: 'lost' });
    await cluster.fail(2);
    await cluster.restart(2);
    const { isLeader, logEndOffset } = cluster.replica(2, 'seats');
    expect([isLeader, logEndOffset]).toEqual([true, 0]);
    // The report of broker 2 reaches broker 1 before the news that it was replaced.
    cluster.cuts.heal();
    await cluster.settle();
    expect(pending()?.errorCode).toBe(ErrorCode.NONE);
    cluster.unfence(1);
    await cluster.converge();
    expect((await cluster.produce(2, 'seats', ['c']))()?.errorCode).toBe(ErrorCode.NONE);
  });
});
