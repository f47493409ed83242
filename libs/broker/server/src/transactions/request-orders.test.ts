/** Transactions on three brokers, with orders of requests that random faults rarely produce. */
import { apis, ZERO_UUID } from '@seatlog/kafka-protocol';
import { expect, test } from 'vitest';
import { TransactionCluster } from './testing/transaction-cluster.ts';
import { outputLog, stableOffset, WireProducer } from './testing/wire-producer.ts';

/** Longer than the backoffs of the brokers, and shorter than their timeouts. */
const A_WHILE_MS = 300;

// oxlint-disable-next-line no-empty-pattern -- Vitest finds the dependencies of a fixture in this pattern.
const it = test.extend('cluster', async ({}, { onCleanup }) => {
  const cluster = await TransactionCluster.create();
  onCleanup(() => cluster[Symbol.asyncDispose]());
  return cluster;
});

async function lateEnd(cluster: TransactionCluster, version: 1 | 2): Promise<string> {
  const producer = await WireProducer.begin(cluster, version);
  const late = producer.copy();
  await producer.end('commit');
  await producer.write('b');
  await late.end('commit');
  await producer.end('abort');
  await cluster.settle();
  return outputLog(cluster);
}

it('X24: a late EndTxn ends the next transaction in version 1 (KAFKA-17754)', async ({ cluster }) => {
  expect(await lateEnd(cluster, 1)).toEqual('a commit b commit');
});

it('X25: a late EndTxn has no effect in version 2', async ({ cluster }) => {
  expect(await lateEnd(cluster, 2)).toEqual('a commit b abort');
});

it('X11: a batch after the end is rejected (KAFKA-14402)', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 1);
  await producer.end('abort');
  expect(await cluster.wait(producer.produce('late'))).toEqual('TRANSACTION_ABORTABLE');
  expect(outputLog(cluster)).toEqual('a abort');
});

it('X12: a batch is rejected if the marker overtakes its confirmation (KAFKA-14884)', async ({ cluster }) => {
  const producer = new WireProducer(cluster, 1);
  await producer.init();
  await producer.add();
  const confirmation = cluster.hold(1, apis.addPartitionsToTxn, 'response');
  const late = producer.produce('late');
  await cluster.advance(A_WHILE_MS);
  await producer.end('abort');
  await cluster.settle();
  confirmation.release();
  expect(await cluster.wait(late)).toEqual('TRANSACTION_ABORTABLE');
  expect(outputLog(cluster)).toEqual('abort');
});

it('X15, X17: batches wait in order for one request, and other producers do not wait', async ({ cluster }) => {
  const ongoing = await WireProducer.begin(cluster, 2);
  const first = new WireProducer(cluster, 2, 'first');
  const second = new WireProducer(cluster, 2, 'second');
  for (const producer of [first, second]) await producer.init();
  const held = cluster.hold(1, apis.addPartitionsToTxn);
  const responses = [
    ...['1', '2', '3', '4', '5'].map((value) => first.produce(value)),
    second.produce('x'),
    ongoing.produce('b'),
  ];
  await cluster.advance(A_WHILE_MS);
  expect([outputLog(cluster), held.requests.length]).toEqual(['a b', 1]);
  held.release();
  expect([...new Set(await cluster.wait(Promise.all(responses)))]).toEqual(['NONE']);
  expect(outputLog(cluster)).toEqual('a b 1 2 3 4 5 x');
});

it('X16, X24: the commit does not wait for markers, and the next batch only briefly', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  const markers = cluster.hold(2, apis.writeTxnMarkers);
  expect(await producer.end('commit')).toEqual('NONE');
  expect(await producer.copy().write('b')).toEqual('NOT_ENOUGH_REPLICAS');
  const retry = producer.produce('b');
  await cluster.advance(50);
  markers.release();
  expect([await cluster.wait(retry), outputLog(cluster)]).toEqual(['NONE', 'a commit b']);
});

it('X4, X26: a marker is sent again, and written once (KAFKA-19999)', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  const responses = cluster.hold(2, apis.writeTxnMarkers, 'response');
  await producer.end('commit');
  responses.disconnect();
  await cluster.settle();
  expect([responses.requests.length, outputLog(cluster)]).toEqual([1, 'a commit']);
});

it('X4, X30: a late marker does not end the next transaction in version 2 (KAFKA-19446)', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  const late = cluster.hold(2, apis.writeTxnMarkers);
  await producer.end('commit');
  late.disconnect();
  await cluster.settle();
  await producer.write('b');
  late.release();
  await cluster.advance(A_WHILE_MS);
  expect([late.requests.length, outputLog(cluster)]).toEqual([1, 'a commit b']);
});

it('X27, F30: the next coordinator writes the markers, and fences the old ones', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 1);
  const late = cluster.hold(2, apis.writeTxnMarkers);
  await producer.end('commit');
  late.stopHolding();
  expect(outputLog(cluster)).toEqual('a');
  await cluster.failOver(1);
  expect(outputLog(cluster)).toEqual('a commit');
  await producer.write('b');
  late.release();
  await cluster.advance(A_WHILE_MS);
  expect(outputLog(cluster)).toEqual('a commit b');
});

it('X20, F30: a decision has no effect before it is replicated', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  cluster.hold(1, apis.fetch);
  await cluster.advance(2 * A_WHILE_MS);
  const commit = producer.sendEnd('commit').catch(() => 'no response');
  await cluster.advance(A_WHILE_MS);
  await cluster.failOver(1);
  expect([await commit, await producer.end('abort')]).toEqual(['no response', 'NONE']);
  await cluster.settle();
  expect(outputLog(cluster)).toEqual('a abort');
});

it('X2, X9, X26: a marker counts when it is replicated, also on followers', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  cluster.hold(2, apis.fetch);
  await cluster.advance(2 * A_WHILE_MS);
  await producer.end('abort');
  expect([outputLog(cluster), cluster.replica('out').lastStableOffset]).toEqual(['a abort', 0]);
  await cluster.failOver(2);
  await cluster.settle();
  for (const id of [1, 3]) {
    const { log } = cluster.replica('out', 0, id);
    expect([log.lastStableOffset, log.abortedTransactions(0, 1).length]).toEqual([2, 1]);
  }
});

it('X26: a transaction completes without its deleted topic', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  await producer.commitOffset(5);
  await cluster.request(1, apis.deleteTopics, 6, {
    topics: [{ name: 'out', topicId: ZERO_UUID }],
    topicNames: [],
    timeoutMs: 5000,
  });
  await producer.end('commit');
  await cluster.settle();
  expect(stableOffset(cluster)).toEqual(5);
});

it('X28, F30: the next coordinator ends the transactions of dead producers, and fences them', async ({ cluster }) => {
  const producers = ['idle', 'added', 'written', 'decided'].map((id) => new WireProducer(cluster, 1, id));
  for (const [stage, producer] of producers.entries()) {
    await producer.init(3000);
    if (stage >= 1) await producer.add(1);
    if (stage >= 2) await producer.write(`stage-${stage}`);
    if (stage >= 3) await producer.end('commit');
  }
  await cluster.advance(A_WHILE_MS);
  await cluster.failOver(1);
  await cluster.settle();
  expect(outputLog(cluster)).toEqual('stage-2 stage-3 commit abort');
  const resumed = [];
  for (const producer of producers) resumed.push(await producer.write('resumed'));
  expect(resumed).toEqual(['NONE', 'INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH', 'NONE']);
});

it('X21, X29: a new producer fences an idle one', async ({ cluster }) => {
  const zombie = await WireProducer.begin(cluster, 1);
  await zombie.end('commit');
  await cluster.settle();
  await new WireProducer(cluster, 1).init();
  expect(await zombie.write('b')).toEqual('INVALID_PRODUCER_EPOCH');
});

it('X31, X34, X35: offsets wait for their marker, also at the next coordinator', async ({ cluster }) => {
  const producer = await WireProducer.begin(cluster, 2);
  for (const [offset, outcome] of [
    [5, 'commit'],
    [6, 'abort'],
  ] as const) {
    await producer.commitOffset(offset);
    await producer.end(outcome);
    await cluster.settle();
    expect(stableOffset(cluster)).toEqual(5);
  }
  await producer.commitOffset(7);
  await cluster.failOver(3);
  expect(stableOffset(cluster)).toEqual('UNSTABLE_OFFSET_COMMIT');
  await producer.end('commit');
  await cluster.settle();
  expect(stableOffset(cluster)).toEqual(7);
});
