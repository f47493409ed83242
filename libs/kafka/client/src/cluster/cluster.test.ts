import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { describe, expect, it, vi } from 'vitest';
import { createHarness, failure } from '../testing/harness.ts';

/** `opened` has the host of each attempt to connect. */
function setUp(options: Parameters<typeof createHarness>[0] = {}) {
  const harness = createHarness(options);
  const { cluster, mockTime, client } = harness;
  const opened: { host: string; at: number }[] = [];
  const { connector } = cluster;
  const open = connector.open.bind(connector);
  vi.spyOn(connector, 'open').mockImplementation((host, port, events) => {
    opened.push({ host, at: mockTime.monotonic() });
    return open(host, port, events);
  });
  const listTopics = () => mockTime.until(client.admin().listTopics());
  return { ...harness, opened, listTopics };
}

describe('the first connection', () => {
  const brokers = 'broker-1:9092,broker-2:9092,broker-3:9092';

  it('goes to one broker, which differs between clients', async () => {
    const hosts = new Set<string>();
    for (let seed = 1; seed <= 12; seed++) {
      const { opened, listTopics, mockTime } = setUp({ brokers, brokerCount: 3, seed });
      await listTopics();
      await mockTime.advance(5000);
      expect(opened).toHaveLength(1);
      hosts.add(opened[0]!.host);
    }
    expect(hosts.size).toBe(3);
  });

  it('tries further brokers while none responds, and takes the first that does', async () => {
    const { cluster, opened, listTopics, mockTime } = setUp({ brokers, brokerCount: 3 });
    let count = 0;
    cluster.script(apis.apiVersions, () => (++count <= 2 ? 'drop-request' : 'handle'));
    expect(await listTopics()).toMatchObject([{ name: 't' }]);
    expect(opened.map(({ at }) => at)).toEqual([0, 401, 1401]);
    expect(mockTime.monotonic()).toBeLessThan(2100);
  });

  it('tries the next broker at once after a refusal, and fails only after all have refused', async () => {
    const { cluster, client, opened, mockTime } = setUp({ brokers, brokerCount: 3 });
    for (const id of cluster.brokerIds) cluster.stop(id);
    const error = await mockTime.until(failure(client.admin().listTopics({ timeoutMs: 10 })));
    expect(error).toMatchObject({ code: 'CONNECTION_FAILED', retriable: true });
    expect(opened.map(({ at }) => at).slice(0, 3)).toEqual([0, 1, 2]);
    expect(new Set(opened.map(({ host }) => host)).size).toBe(3);
  });

  it('fails with the error of ApiVersions', async () => {
    const { cluster, client, mockTime } = setUp();
    cluster.respond(apis.apiVersions, { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] });
    expect(await mockTime.until(failure(client.admin().listTopics({ timeoutMs: 500 })))).toMatchObject({
      code: 'CONNECTION_FAILED',
      message: expect.stringContaining('ApiVersions failed with INVALID_REQUEST'),
    });
  });
});

describe('a connection', () => {
  it('is replaced before the broker closes it for being idle', async () => {
    const { opened, listTopics, mockTime } = setUp();
    const counts = [];
    for (const idleMs of [0, 539_000, 539_000, 540_000]) {
      await mockTime.advance(idleMs);
      await listTopics();
      counts.push(opened.length);
    }
    expect(counts).toEqual([1, 1, 1, 2]);
  });

  it.each([{ host: 'broker-01' }, { port: 9093 }])('follows its broker to the address %o', async (address) => {
    const { cluster, client, opened, mockTime } = setUp({ metadataMaxAgeMs: 1000 });
    const producer = client.producer();
    const send = async () => {
      await mockTime.advance(1500);
      await mockTime.until(producer.send({ topic: 't', value: 'a' }));
      return opened.splice(0).map(({ host }) => host);
    };
    await send();
    expect(await send()).toEqual([]);
    const brokers = [{ nodeId: 1, host: 'broker-1', port: 9092, ...address }];
    cluster.script(apis.metadata, () => ({ alter: (response) => ({ ...(response as object), brokers }) }));
    expect(await send()).toEqual([brokers[0]!.host]);
  });

  it('is opened again after a pause that grows to a second, and starts small after a success', async () => {
    const { cluster, opened, listTopics, mockTime } = setUp({ retryBackoffMs: 1, retryBackoffMaxMs: 1 });
    const pausesDuring = async (outageMs: number) => {
      cluster.stop(1);
      mockTime.schedule(outageMs, () => cluster.start(1));
      await listTopics();
      const times = opened.splice(0).map(({ at }) => at);
      return times.slice(1).map((at, index) => at - times[index]!);
    };
    const pauses = await pausesDuring(4000);
    [50, 100, 200, 400, 800, 1000].forEach((ms, index) => expect(Math.abs(pauses[index]! / ms - 1)).toBeLessThan(0.25));
    expect((await pausesDuring(100))[0]).toBeLessThan(200);
  });

  it.each([
    [ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'SECURITY_PROTOCOL_MISMATCH'],
    [ErrorCode.ILLEGAL_SASL_STATE, 't'],
  ])('that is closed at its first request probes for SASL, and the response %i means %s', async (errorCode, result) => {
    const { cluster, listTopics } = setUp();
    cluster.respond(apis.saslHandshake, { errorCode, mechanisms: ['PLAIN'] });
    let count = 0;
    cluster.script(apis.metadata, () => (++count === 1 ? 'close-before' : 'handle'));
    const outcome = await listTopics().then(
      ([topic]) => topic?.name,
      ({ code }) => code,
    );
    expect([outcome, cluster.bodiesOf(apis.saslHandshake)[0]]).toEqual([result, { mechanism: '' }]);
  });

  it('that has served a request does not probe for SASL', async () => {
    const { cluster, listTopics } = setUp();
    cluster.respond(apis.saslHandshake, { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms: [] });
    await listTopics();
    cluster.disconnect(1);
    await listTopics();
    expect(cluster.countOf('SaslHandshake')).toBe(0);
  });

  it('is not opened after the client has closed', async () => {
    const { client, opened, mockTime, write } = setUp();
    await write(['a']);
    await mockTime.until(client.close());
    opened.length = 0;
    const admin = client.admin();
    const calls = [() => admin.listTopics(), () => admin.listGroups(), () => admin.deleteTopics(['t'])];
    for (const call of calls) expect(await mockTime.until(failure(call()))).toMatchObject({ code: 'CLIENT_CLOSED' });
    expect(opened).toEqual([]);
  });
});

describe('the metadata', () => {
  const T0 = { topic: 't', partition: 0, offset: 0 };

  it('is refreshed when it is metadataMaxAgeMs old', async () => {
    const { cluster, mockTime, write } = setUp({ metadataMaxAgeMs: 10_000 });
    await write(['a']);
    await mockTime.advance(35_000);
    expect(cluster.countOf('Metadata')).toBe(4);
  });

  it('is requested again, with a growing backoff, after a broker has not responded for five seconds', async () => {
    const { cluster, client, mockTime } = setUp({ retryBackoffMs: 10_000, retryBackoffMaxMs: 100_000 });
    const times: number[] = [];
    cluster.script(apis.metadata, () => (times.push(mockTime.monotonic()) <= 2 ? 'drop-request' : 'handle'));
    await mockTime.until(client.producer().whenReady('t'));
    const [first, second, third] = times as [number, number, number];
    expect([second - first, third - second].map((ms) => Math.round(ms / 10_000))).toEqual([1, 2]);
  });

  it.each([
    ['UNKNOWN_TOPIC_OR_PARTITION', { code: 'METADATA_TIMEOUT', cause: { code: 'UNKNOWN_TOPIC_OR_PARTITION' } }],
    ['NONE', { code: 'METADATA_TIMEOUT', retriable: true, cause: { code: 'LEADER_NOT_AVAILABLE' } }],
    ['TOPIC_AUTHORIZATION_FAILED', { code: 'TOPIC_AUTHORIZATION_FAILED', retriable: false }],
  ] as const)('explains why a topic with no partitions and the error %s cannot be used', async (code, error) => {
    const { cluster, client, mockTime } = setUp();
    const topics: ResponseInput<typeof apis.metadata>['topics'] = [
      { name: 't', errorCode: ErrorCode[code], partitions: [] },
    ];
    cluster.script(apis.metadata, () => ({ alter: (response) => ({ ...(response as object), topics }) }));
    const deletion = failure(client.admin().deleteRecords([T0], { timeoutMs: 2000 }));
    expect(await mockTime.until(deletion)).toMatchObject({ failures: [{ item: 't-0', error }] });
  });

  it('of a topic is awaited by the first call that needs it, and not requested by the second', async () => {
    const { cluster, client, mockTime } = setUp();
    const listOffsets = () => mockTime.until(client.admin().listOffsets([T0], 'latest', { timeoutMs: 20 }));
    expect([await listOffsets(), await listOffsets()]).toMatchObject([[{ offset: 0 }], [{ offset: 0 }]]);
    await mockTime.advance(1000);
    expect(cluster.countOf('Metadata')).toBe(1);
  });

  it('is awaited no longer than the signal of a call allows', async () => {
    const { cluster, client, mockTime } = setUp();
    cluster.script(apis.metadata, () => 'drop-request');
    const abort = new AbortController();
    mockTime.schedule(100, () => abort.abort('bored'));
    const error = await mockTime.until(failure(client.admin().listGroups({ signal: abort.signal })));
    expect([error, mockTime.monotonic()]).toMatchObject([{ code: 'ABORTED', retriable: false, cause: 'bored' }, 100]);
  });
});
