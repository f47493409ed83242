/** Orders of requests that random faults rarely produce. They run as tests, and against the mutants of the protocol. */
import assert from 'node:assert/strict';
import { apis, ZERO_UUID } from '@seatlog/kafka-protocol';
import { TransactionCluster } from './transaction-cluster.ts';
import { outputLog, stableOffset, WireProducer } from './wire-producer.ts';

/** Longer than the backoffs of the brokers, and shorter than their timeouts. */
const A_WHILE_MS = 300;

const equal = (actual: unknown, expected: unknown): void =>
  assert.deepEqual(actual, expected, `expected ${JSON.stringify(expected)}, but got ${JSON.stringify(actual)}`);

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

const scenarios = {
  'late-end-version-1': async (cluster) => equal(await lateEnd(cluster, 1), 'a commit b commit'),

  'late-end-version-2': async (cluster) => equal(await lateEnd(cluster, 2), 'a commit b abort'),

  async 'late-batch'(cluster) {
    const producer = await WireProducer.begin(cluster, 1);
    await producer.end('abort');
    equal(await cluster.wait(producer.produce('late')), 'TRANSACTION_ABORTABLE');
    equal(outputLog(cluster), 'a abort');
  },

  async 'late-confirmation'(cluster) {
    const producer = new WireProducer(cluster, 1);
    await producer.init();
    await producer.add();
    const confirmation = cluster.hold(1, apis.addPartitionsToTxn, 'response');
    const late = producer.produce('late');
    await cluster.advance(A_WHILE_MS);
    await producer.end('abort');
    await cluster.settle();
    confirmation.release();
    equal(await cluster.wait(late), 'TRANSACTION_ABORTABLE');
    equal(outputLog(cluster), 'abort');
  },

  async 'slow-coordinator'(cluster) {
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
    equal([outputLog(cluster), held.requests.length], ['a b', 1]);
    held.release();
    equal([...new Set(await cluster.wait(Promise.all(responses)))], ['NONE']);
    equal(outputLog(cluster), 'a b 1 2 3 4 5 x');
  },

  async 'slow-markers'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    const markers = cluster.hold(2, apis.writeTxnMarkers);
    equal(await producer.end('commit'), 'NONE');
    equal(await producer.copy().write('b'), 'NOT_ENOUGH_REPLICAS');
    const retry = producer.produce('b');
    await cluster.advance(50);
    markers.release();
    equal([await cluster.wait(retry), outputLog(cluster)], ['NONE', 'a commit b']);
  },

  async 'lost-marker-response'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    const responses = cluster.hold(2, apis.writeTxnMarkers, 'response');
    await producer.end('commit');
    responses.disconnect();
    await cluster.settle();
    equal([responses.requests.length, outputLog(cluster)], [1, 'a commit']);
  },

  async 'late-marker'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    const late = cluster.hold(2, apis.writeTxnMarkers);
    await producer.end('commit');
    late.disconnect();
    await cluster.settle();
    await producer.write('b');
    late.release();
    await cluster.advance(A_WHILE_MS);
    equal([late.requests.length, outputLog(cluster)], [1, 'a commit b']);
  },

  async 'coordinator-dies-after-decision'(cluster) {
    const producer = await WireProducer.begin(cluster, 1);
    const late = cluster.hold(2, apis.writeTxnMarkers);
    await producer.end('commit');
    late.stopHolding();
    equal(outputLog(cluster), 'a');
    await cluster.failOver(1);
    equal(outputLog(cluster), 'a commit');
    await producer.write('b');
    late.release();
    await cluster.advance(A_WHILE_MS);
    equal(outputLog(cluster), 'a commit b');
  },

  async 'coordinator-dies-before-replication'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    cluster.hold(1, apis.fetch);
    await cluster.advance(2 * A_WHILE_MS);
    const commit = producer.sendEnd('commit').catch(() => 'no response');
    await cluster.advance(A_WHILE_MS);
    await cluster.failOver(1);
    equal([await commit, await producer.end('abort')], ['no response', 'NONE']);
    await cluster.settle();
    equal(outputLog(cluster), 'a abort');
  },

  async 'leader-dies-before-replication'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    cluster.hold(2, apis.fetch);
    await cluster.advance(2 * A_WHILE_MS);
    await producer.end('abort');
    equal([outputLog(cluster), cluster.replica('out').lastStableOffset], ['a abort', 0]);
    await cluster.failOver(2);
    await cluster.settle();
    for (const id of [1, 3]) {
      const { log } = cluster.replica('out', 0, id);
      equal([log.lastStableOffset, log.abortedTransactions(0, 1).length], [2, 1]);
    }
  },

  async 'deleted-topic'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    await producer.commitOffset(5);
    await cluster.request(1, apis.deleteTopics, 6, {
      topics: [{ name: 'out', topicId: ZERO_UUID }],
      topicNames: [],
      timeoutMs: 5000,
    });
    await producer.end('commit');
    await cluster.settle();
    equal(stableOffset(cluster), 5);
  },

  async 'producer-dies'(cluster) {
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
    equal(outputLog(cluster), 'stage-2 stage-3 commit abort');
    const resumed = [];
    for (const producer of producers) resumed.push(await producer.write('resumed'));
    equal(resumed, ['NONE', 'INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_EPOCH', 'NONE']);
  },

  async successor(cluster) {
    const zombie = await WireProducer.begin(cluster, 1);
    await zombie.end('commit');
    await cluster.settle();
    await new WireProducer(cluster, 1).init();
    equal(await zombie.write('b'), 'INVALID_PRODUCER_EPOCH');
  },

  async 'group-coordinator-dies'(cluster) {
    const producer = await WireProducer.begin(cluster, 2);
    for (const [offset, outcome] of [
      [5, 'commit'],
      [6, 'abort'],
    ] as const) {
      await producer.commitOffset(offset);
      await producer.end(outcome);
      await cluster.settle();
      equal(stableOffset(cluster), 5);
    }
    await producer.commitOffset(7);
    await cluster.failOver(3);
    equal(stableOffset(cluster), 'UNSTABLE_OFFSET_COMMIT');
    await producer.end('commit');
    await cluster.settle();
    equal(stableOffset(cluster), 7);
  },
} satisfies Record<string, (cluster: TransactionCluster) => Promise<void>>;

export type ScenarioName = keyof typeof scenarios;

export function scenarioNamed(name: string): (() => Promise<void>) | undefined {
  if (!Object.hasOwn(scenarios, name)) return undefined;
  return async () => {
    await using cluster = await TransactionCluster.create();
    await scenarios[name as ScenarioName](cluster);
  };
}
