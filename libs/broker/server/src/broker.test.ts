import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { MemoryFileSystem } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { fetchRequest, valuesIn } from './testing/requests.ts';
import { batchOf, startTestBroker, type TestBroker } from './testing/test-broker.ts';

const append = (broker: TestBroker, topic: string, value: string) =>
  broker.produce(topic, batchOf({ values: [value] }));

async function readAll(broker: TestBroker, topic: string): Promise<string[]> {
  const client = await broker.connect();
  const { responses } = await client.request(apis.fetch, 11, fetchRequest(topic));
  return valuesIn(responses[0]?.partitions[0]?.records);
}

const partitionOf = (broker: TestBroker, topic: string) => broker.broker.services.replicas.partition(topic, 0);

describe('a restarted broker', () => {
  it('keeps its records, its high watermark and its topics, and leads in a later epoch', async () => {
    await using first = await startTestBroker();
    await first.createTopic('kept', { 'retention.ms': '123456789' });
    await append(first, 'kept', 'a');
    await append(first, 'kept', 'b');
    const epoch = partitionOf(first, 'kept')?.leaderEpoch ?? -1;
    await first.broker.stop();

    await using second = await startTestBroker({ fileSystem: first.fileSystem });
    const partition = partitionOf(second, 'kept');
    expect(await readAll(second, 'kept')).toEqual(['a', 'b']);
    expect(partition?.highWatermark).toBe(2);
    expect(partition?.config['retention.ms']).toBe(123_456_789);
    expect(partition?.leaderEpoch).toBeGreaterThan(epoch);
    expect((await append(second, 'kept', 'c'))?.baseOffset).toBe(2);
    expect(partition?.log.leaderEpochs.map(({ startOffset }) => startOffset)).toEqual([0, 2]);
  });

  it('F12: rejects the directory of another node or cluster, and releases all resources', async () => {
    await using first = await startTestBroker({ settings: { 'cluster.id': '4L6g3nShT-eMCtK--X86sw' } });
    await first.broker.stop();
    const disk = first.fileSystem;
    await expect(startTestBroker({ fileSystem: disk, settings: { 'node.id': '9' } })).rejects.toMatchObject({
      code: 'LOG_DIRECTORY_FOREIGN',
    });
    await expect(
      startTestBroker({ fileSystem: disk, settings: { 'cluster.id': 'AAAAAAAAAAAAAAAAAAAABw' } }),
    ).rejects.toMatchObject({ code: 'LOG_DIRECTORY_FOREIGN' });
    await using again = await startTestBroker({ fileSystem: disk });
    expect(again.broker.services.metadata.clusterId).toBe('4L6g3nShT-eMCtK--X86sw');
  });

  it('releases its directory if a socket cannot be bound', async () => {
    await using first = await startTestBroker();
    const taken = first.broker.listeners[0]?.port ?? 0;
    const disk = new MemoryFileSystem();
    const settings = { listeners: `PLAINTEXT://127.0.0.1:${taken}` };
    await expect(startTestBroker({ fileSystem: disk, settings })).rejects.toMatchObject({
      code: 'EADDRINUSE',
    });
    await using _restarted = await startTestBroker({ fileSystem: disk });
  });
});

describe('a broker with a failing disk', () => {
  it('F8: rejects appends to the failed partition, but serves its records and the other partitions', async () => {
    await using broker = await startTestBroker();
    await broker.createTopic('failing');
    await broker.createTopic('healthy');
    await append(broker, 'failing', 'a');
    broker.fileSystem.fault = ({ name, path }) =>
      name === 'write' && path.includes('failing-0') ? { code: 'EIO' } : undefined;
    expect((await append(broker, 'failing', 'b'))?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect((await append(broker, 'failing', 'c'))?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect((await append(broker, 'healthy', 'd'))?.errorCode).toBe(ErrorCode.NONE);
    expect(await readAll(broker, 'failing')).toEqual(['a']);
    broker.fileSystem.fault = () => undefined;
  });

  it('F7: accepts appends again once there is free space, and is alive but not ready meanwhile', async () => {
    await using broker = await startTestBroker({ settings: { 'seatlog.http.listener': '127.0.0.1:0' } });
    const get = (path: string) => fetch(`http://127.0.0.1:${broker.broker.http?.port}${path}`);
    const probes = async () => [
      (await get('/healthz')).status,
      (await get('/livez')).status,
      /^seatlog_broker_disk_full (.)$/m.exec(await (await get('/metrics')).text())?.[1],
    ];
    await broker.createTopic('full');
    await append(broker, 'full', 'a');
    broker.fileSystem.fault = ({ name }) => (name === 'write' ? { code: 'ENOSPC' } : undefined);
    expect((await append(broker, 'full', 'b'))?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect(await probes()).toEqual([503, 200, '1']);
    broker.fileSystem.fault = () => undefined;
    expect(await probes()).toEqual([200, 200, '0']);
    expect(await append(broker, 'full', 'c')).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 1 });
    expect(await readAll(broker, 'full')).toEqual(['a', 'c']);
  });
});

describe('topic changes', () => {
  it('take effect immediately: a deletion ends waiting requests, and the name can be reused', async () => {
    await using broker = await startTestBroker();
    await broker.createTopic('again');
    await append(broker, 'again', 'old');
    const before = partitionOf(broker, 'again')?.topicId;
    const client = await broker.connect();
    await client.request(apis.deleteTopics, 5, { topicNames: ['again'], timeoutMs: 5000 });
    expect(partitionOf(broker, 'again')).toBeUndefined();
    expect((await append(broker, 'again', 'x'))?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    await broker.createTopic('again');
    expect(partitionOf(broker, 'again')?.topicId).not.toBe(before);
    expect((await append(broker, 'again', 'new'))?.baseOffset).toBe(0);
    expect(await readAll(broker, 'again')).toEqual(['new']);
  });
});

describe('a stopping broker', () => {
  it('responds to waiting fetches, closes its connections and stops', async () => {
    await using broker = await startTestBroker();
    await broker.createTopic('stopping');
    const client = await broker.connect();
    const response = client.request(apis.fetch, 11, fetchRequest('stopping', {}, { maxWaitMs: 60_000 }));
    await until('the fetch waits', () => partitionOf(broker, 'stopping')?.delayedFetches.count === 1);
    await broker.broker.stop();
    expect((await response).responses[0]?.partitions[0]?.errorCode).toBe(0);
    await client.closed();
    expect(broker.logLines.map(({ msg }) => msg)).toContain('Broker stopped');
  });
});

describe('the HTTP server', () => {
  it('reports the lag of groups', async () => {
    await using broker = await startTestBroker({ settings: { 'seatlog.http.listener': '127.0.0.1:0' } });
    await broker.createTopic('read');
    for (const value of ['a', 'b', 'c']) await append(broker, 'read', value);
    const client = await broker.connect();
    const commit = async () => {
      await client.request(apis.findCoordinator, 2, { key: 'g' });
      const topics = [
        { name: 'read', partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }] },
      ];
      const response = await client.request(apis.offsetCommit, 7, { groupId: 'g', topics });
      return response.topics[0]?.partitions[0]?.errorCode;
    };
    await expect.poll(commit).toBe(ErrorCode.NONE);
    const metrics = await fetch(`http://127.0.0.1:${broker.broker.http?.port}/metrics`);
    expect(await metrics.text()).toContain('kafka_consumergroup_lag{consumergroup="g",topic="read",partition="0"} 2\n');
    await client.request(apis.deleteRecords, 1, {
      topics: [{ name: 'read', partitions: [{ partitionIndex: 0, offset: 3 }] }],
      timeoutMs: 60_000,
    });
    const later = await fetch(`http://127.0.0.1:${broker.broker.http?.port}/metrics`);
    expect(await later.text()).toContain('kafka_consumergroup_lag{consumergroup="g",topic="read",partition="0"} 0\n');
  });

  it('serves health, metrics and state', async () => {
    await using broker = await startTestBroker({ settings: { 'seatlog.http.listener': '127.0.0.1:0' } });
    await broker.createTopic('shown');
    await append(broker, 'shown', 'a');
    const { host, port } = broker.broker.http ?? { host: '', port: 0 };
    const get = (path: string, init?: RequestInit): Promise<Response> => fetch(`http://${host}:${port}${path}`, init);

    const health = await get('/healthz');
    expect([health.status, await health.json()]).toEqual([200, { ready: true, state: 'running' }]);

    const metrics = await (await get('/metrics')).text();
    expect(metrics).toContain('kafka_topic_partition_current_offset{topic="shown",partition="0"} 1\n');
    expect(metrics).toMatch(/^kafka_server_brokertopicmetrics_messagesin_total 1$/m);
    expect(metrics).toMatch(/^kafka_controller_kafkacontroller_activecontrollercount 1$/m);

    const state = (await (await get('/state')).json()) as { broker: object; partitions: object[] };
    expect(state.broker).toMatchObject({ nodeId: 1, state: 'running', controllerId: 1 });
    expect(state.partitions).toContainEqual(
      expect.objectContaining({
        topic: 'shown',
        partition: 0,
        highWatermark: 1,
        logEndOffset: 1,
        leader: 1,
        isr: [1],
      }),
    );

    expect((await get('/nothing')).status).toBe(404);
    expect((await get('/state', { method: 'POST' })).status).toBe(405);
  });
});
