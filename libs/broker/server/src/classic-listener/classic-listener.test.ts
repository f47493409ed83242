import { apis, Compression, decodeRecords, encodeTransactionMarkerBatch, ProtocolError } from '@seatlog/kafka-protocol';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import type { Network } from '@seatlog/runtime';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../config/load.ts';
import { nodeNetwork } from '../network/node-network.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { batchOf, startTestBroker } from '../testing/test-broker.ts';
import { decodeClassicRequest } from './classic-codec.ts';

const SETTINGS = { 'seatlog.classic.listener': '127.0.0.1:0' };
const ZERO = '0000000000000000';
const NONE = 'ffffffffffffffff';
// Their checksums were computed with Python's zlib.crc32.
const VALUE_RECORD = '0000000000000000 00000000000003e8 00000001 6b 00000001 76 21bd3f45';
const NULL_RECORD = '0000000000000001 00000000000003e8 00000001 6b ffffffff 404f26f0';

const hex = (text: string): string => text.replaceAll(' ', '');

function portIn(logLines: readonly Record<string, unknown>[]): number | undefined {
  return logLines.find(({ msg }) => msg === 'Classic listener started')?.['port'] as number | undefined;
}

/** Sends one frame. Resolves to the response without its length, or to `closed`. */
function exchange(network: Network, port: number | undefined, request: string): Promise<string> {
  const frame = Buffer.from(`00000000${hex(request)}`, 'hex');
  frame.writeInt32BE(frame.length - 4);
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0);
    const stream = network.connect(
      { host: '127.0.0.1', port: port ?? 0 },
      {
        memory: () => Buffer.alloc(4096),
        connected: () => stream.write([frame], frame.length, () => {}),
        refused: (reason) => reject(new Error(reason)),
        ended: () => resolve('closed'),
        received: (memory, length) => {
          received = Buffer.concat([received, memory.subarray(0, length)]);
          if (received.length < 4 || received.length < 4 + received.readInt32BE()) return;
          stream.destroy();
          resolve(received.toString('hex', 4));
        },
      },
    );
  });
}

// Topics and groups have names of one letter: `0001 61` is "a".
describe('the classic listener', () => {
  const test = fixtureOfSuite(() => startTestBroker({ settings: SETTINGS }));

  async function expectResponse(request: string, response: string): Promise<void> {
    expect(await exchange(nodeNetwork, portIn(test.logLines), request)).toBe(hex(response));
  }

  it('K20: creates topics', async () => {
    await expectResponse('02 0001 61 00000001', '02 00');
    await expectResponse('02 0001 61 00000001', '02 01');
    await expectResponse('02 0001 7a ffffffff', '02 02');
    await expectResponse('02 0002 2e2e 00000001', '02 02');
  });

  it('H1, H3, H4: shares its logs with the Kafka port', async () => {
    await test.createTopic('b');
    const client = await test.connect();
    const records = batchOf({ key: 'k', values: ['v', null], timestamp: 1000, compression: Compression.gzip });
    await client.request(apis.produce, 7, {
      acks: -1,
      timeoutMs: 60_000,
      topicData: [{ name: 'b', partitionData: [{ index: 0, records }] }],
    });
    await expectResponse(`01 0001 62 00000000 ${ZERO} 00001000`, `01 00 00000002 ${VALUE_RECORD} ${NULL_RECORD}`);
    await expectResponse(`01 0001 62 00000000 ${ZERO} 00000000`, `01 00 00000001 ${VALUE_RECORD}`);
    await expectResponse('01 0001 62 00000000 0000000000000001 00001000', `01 00 00000001 ${NULL_RECORD}`);
    await expectResponse('01 0001 62 00000000 0000000000000002 00001000', '01 00 00000000');
    await expectResponse('01 0001 62 00000000 0000000000000003 00001000', '01 03 00000000');
    await expectResponse(`01 0001 62 00000001 ${ZERO} 00001000`, '01 01 00000000');

    await expectResponse(
      '00 0001 62 00000000 00000002 ffffffff 00000001 76 00000001 6b ffffffff',
      '00 00 00000000 0000000000000002 00000002',
    );
    const partitions = [{ partition: 0, fetchOffset: 2, partitionMaxBytes: 1000 }];
    const { responses } = await client.request(apis.fetch, 11, {
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic: 'b', partitions }],
    });
    const fetched = decodeRecords(responses[0]!.partitions[0]!.records!);
    expect(fetched.map(({ key, value }) => [key && [...key], value && [...value]])).toEqual([
      [null, [0x76]],
      [[0x6b], null],
    ]);
  });

  it('H2: selects a partition by the hash of the first key, or round-robin', async () => {
    await test.createTopic('c', {}, 7);
    // 31 + 97 = 128 is 2 modulo 7, and 31 - 125 = -94 is 4.
    for (const [key, partition] of [
      ['00000001 61', 2],
      ['00000001 83', 4],
      ['ffffffff', 0],
      ['ffffffff', 1],
    ]) {
      await expectResponse(
        `00 0001 63 ffffffff 00000002 ${key} 00000000 00000001 7a 00000000`,
        `00 00 0000000${partition} ${ZERO} 00000002`,
      );
    }
  });

  it('H3: validates records like the Kafka port', async () => {
    await test.createTopic('d', { 'cleanup.policy': 'compact' });
    await expectResponse('00 0001 64 00000000 00000001 ffffffff 00000000', `00 02 00000000 ${NONE} 00000000`);
    await expectResponse('00 0001 64 00000000 00000000', `00 02 00000000 ${NONE} 00000000`);
    await expectResponse('00 0001 7a ffffffff 00000001 ffffffff 00000000', `00 01 ffffffff ${NONE} 00000000`);
  });

  it('H4: skips aborted records and markers, and stops at an open transaction', async () => {
    await test.createTopic('e');
    const { log, leaderEpoch } = test.broker.services.replicas.partition('e', 0)!;
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true, timestamp: 1000 };
    const batches = [
      batchOf({ ...producer, values: ['x'.repeat(2 ** 21)] }),
      batchOf({ key: 'k', values: [null], timestamp: 1000 }),
      encodeTransactionMarkerBatch({ ...producer, outcome: 'abort', coordinatorEpoch: 0 }),
      batchOf({ ...producer, producerId: 8, values: ['open'] }),
    ];
    for (const batch of batches)
      await new Promise((resolve) => log.append(batch, leaderEpoch, resolve, { origin: 'broker' }));
    await expectResponse(`01 0001 65 00000000 ${ZERO} 00001000`, `01 00 00000001 ${NULL_RECORD}`);
  });

  it('H6: rejects commits for a group with members', async () => {
    await test.createTopic('f');
    await expectResponse('04 0001 67 0001 66 00000000', `04 00 ${NONE}`);
    await expectResponse('04 0001 67 0001 66 00000001', `04 01 ${NONE}`);
    await expectResponse('03 0001 67 0001 66 00000000 0000000000000005', '03 00');
    const client = await test.connect();
    await client.request(apis.joinGroup, 3, {
      groupId: 'g',
      memberId: '',
      sessionTimeoutMs: 120_000,
      rebalanceTimeoutMs: 120_000,
      protocolType: 'test',
      protocols: [{ name: 'any', metadata: new Uint8Array(0) }],
    });
    await expectResponse('03 0001 67 0001 66 00000000 0000000000000006', '03 02');
    await expectResponse('04 0001 67 0001 66 00000000', '04 00 0000000000000005');
  });

  it.each([
    ['an empty frame', ''],
    ['an unknown API key', '05'],
    ['missing bytes', '02 0001 61 0000'],
    ['leftover bytes', '02 0001 61 00000001 00'],
    ['more records than bytes', '00 0001 61 00000000 7fffffff'],
    ['a negative length', '00 0001 61 00000000 00000001 fffffffc 00000000'],
  ])('H6: closes the connection after %s', (_, request) => expectResponse(request, 'closed'));

  it('H6: decodes or rejects any damaged frame', async () => {
    const damage = fc.array(fc.tuple(fc.nat(21), fc.constantFrom(0, 1, 2, 3, 4, 0x7f, 0x80, 0xff)), { maxLength: 4 });
    await fc.assert(
      fc.property(damage, (changes) => {
        const frame = Buffer.from(hex('00 0001 61 00000000 00000001 00000001 6b 00000001 76'), 'hex');
        for (const [position, byte] of changes) frame[position] = byte;
        try {
          const request = decodeClassicRequest(frame);
          if (request.type === 'produce') expect([...request.records].length).toBeLessThanOrEqual(1);
        } catch (error) {
          expect(error).toBeInstanceOf(ProtocolError);
        }
      }),
      { numRuns: 1000 },
    );
  });

  it('H7: is off by default, and is not advertised', async () => {
    await using plain = await startTestBroker();
    expect(portIn(plain.logLines)).toBeUndefined();
    expect(test.broker.listeners.map(({ name }) => name)).toEqual(['PLAINTEXT']);
  });

  it.each([
    { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' },
    { listeners: 'SASL_PLAINTEXT://:9092' },
    { listeners: 'PLAINTEXT://:9092,SSL://:9093' },
  ])('H7: cannot be enabled together with %o', (security) => {
    const overrides = new Map(Object.entries({ ...SETTINGS, ...security }));
    expect(() => loadConfig({ overrides })).toThrow(/seatlog.classic.listener.*neither/);
  });
});

it('H5: every broker accepts commits, and only the leader accepts records', async () => {
  await using cluster = new MemoryCluster({
    voters: [1, 2, 3],
    settings: { ...SETTINGS, 'offsets.topic.num.partitions': '1' },
  });
  await cluster.start([1, 2, 3]);
  await cluster.createTopic(1, 'a', [[1]]);
  await cluster.advance(1000);
  const send = (id: number, request: string) =>
    cluster.wait(exchange(cluster.network, portIn(cluster.node(id).logLines), request));
  for (const id of [1, 2, 3]) {
    expect(await send(id, `03 0001 67 0001 61 00000000 000000000000000${id}`)).toBe('0300');
    expect(await send((id % 3) + 1, '04 0001 67 0001 61 00000000')).toBe(`0400000000000000000${id}`);
    expect(await send(id, '00 0001 61 00000000 00000001 ffffffff 00000000')).toMatch(id === 1 ? /^0000/ : /^0004/);
  }
});
