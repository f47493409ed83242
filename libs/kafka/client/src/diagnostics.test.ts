import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createHarness } from './testing/harness.ts';

function messagesOf(name: string): object[] {
  const messages: object[] = [];
  const listener = (message: unknown): void => void messages.push(message as object);
  subscribe(`seatlog:kafka:${name}`, listener);
  onTestFinished(() => void unsubscribe(`seatlog:kafka:${name}`, listener));
  return messages;
}

describe('the diagnostics channels', () => {
  it('report each request with its size, its duration and its error', async () => {
    const { cluster, client, mockTime } = createHarness({ clientId: 'shop' });
    const producer = client.producer();
    await mockTime.until(producer.send({ topic: 't', value: '' }));
    const requests = messagesOf('request');
    cluster.latencyMs = 20;
    await mockTime.until(producer.send({ topic: 't', value: 'x'.repeat(10_000) }));
    const produce = { clientId: 'shop', host: 'broker-1', port: 9092, api: 'Produce' };
    const { version } = cluster.requests.at(-1)!;
    const requestBytes = expect.toSatisfy((bytes: number) => bytes > 10_000 && bytes < 10_200);
    expect(requests.splice(0)).toEqual([{ ...produce, version, durationMs: 40, requestBytes, error: null }]);
    let count = 0;
    cluster.script(apis.produce, () => (++count === 1 ? 'close-before' : 'handle'));
    await mockTime.until(producer.send({ topic: 't', value: '' }));
    expect(requests[0]).toMatchObject({ ...produce, error: { code: 'CONNECTION_CLOSED' } });
  });

  it('report a connection when it is ready, and once when it closes', async () => {
    const { cluster, client, mockTime } = createHarness({ clientId: 'shop' });
    const connections = messagesOf('connection');
    await mockTime.until(client.admin().listTopics());
    cluster.disconnect(1);
    await mockTime.until(client.close());
    const address = { clientId: 'shop', host: 'bootstrap', port: 9092 };
    expect(connections).toMatchObject([
      { ...address, state: 'ready', error: null },
      { ...address, state: 'closed', error: { code: 'CONNECTION_CLOSED' } },
    ]);
  });

  const NOWHERE = { topic: null, partition: null };
  const T0 = { topic: 't', partition: 0 };
  it.each([
    ['metadata', apis.metadata, NOWHERE],
    ['init-producer-id', apis.initProducerId, NOWHERE],
    ['produce', apis.produce, T0],
    ['group', apis.joinGroup, NOWHERE],
    ['fetch', apis.fetch, T0],
  ])('count the retries of the operation %s', async (operation, api, place) => {
    const { cluster, client, mockTime, write } = createHarness({ clientId: 'shop' });
    const retries = messagesOf('retry');
    let count = 0;
    cluster.script(api, () => (++count <= 2 ? 'close-before' : 'handle'));
    await write(['a']);
    const consumer = client.consumer({ groupId: 'g', topics: ['t'], autoOffsetReset: 'earliest' });
    const batches = consumer.batches();
    await mockTime.until(batches.next());
    await mockTime.until(batches.return!());
    const retry = { clientId: 'shop', operation, ...place, code: 'CONNECTION_CLOSED' };
    expect(retries).toEqual([1, 2].map((attempt) => ({ ...retry, attempt })));
  });

  it('name the error of a broker that causes a retry', async () => {
    const { cluster, write } = createHarness({ brokerCount: 2 });
    await write(['a']);
    const retries = messagesOf('retry');
    cluster.partition('t', 0).moveTo(2);
    cluster.respond(
      apis.initProducerId,
      { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, producerId: -1, producerEpoch: -1 },
      { errorCode: ErrorCode.NONE, producerId: 7, producerEpoch: 0 },
    );
    await write(['b']);
    expect(retries).toMatchObject([{ code: 'COORDINATOR_LOAD_IN_PROGRESS' }, { code: 'NOT_LEADER_OR_FOLLOWER' }]);
  });
});
