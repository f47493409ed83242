import { describe, expect, it } from 'vitest';
import { createClient } from './client.ts';
import { withDefaults } from './options.ts';
import { createHarness } from './testing/harness.ts';

describe('options', () => {
  const named = (name: string, hint: string) =>
    expect.objectContaining({
      code: 'INVALID_CONFIGURATION',
      message: expect.stringContaining(`unknown option ${name}`),
      hint: expect.stringContaining(hint),
    });

  it.each([
    ['requestTimeout', 'requestTimeoutMs'],
    ['bootstrapServers', 'brokers'],
    ['tls', 'use ssl'],
    ['zzz', 'use one of these options: brokers, clientId'],
  ])('an unknown client option %s is an error that names the nearest one', (name, hint) => {
    expect(() => createHarness({ [name]: true })).toThrow(named(name, hint));
  });

  it('an unknown option of any other call is an error too', async () => {
    const { client } = createHarness();
    const producer = client.producer();
    const unknown: object = { sginal: new AbortController().signal };
    const wrong = named('sginal', 'signal');
    expect(() => client.producer({ ...unknown })).toThrow(named('sginal', ''));
    expect(() => client.consumer({ fromBeginning: true } as object)).toThrow(named('fromBeginning', 'autoOffsetReset'));
    await expect(producer.send({ topic: 't', value: 'x' }, unknown)).rejects.toEqual(wrong);
    await expect(producer.sendAll('t', [], unknown)).rejects.toEqual(wrong);
    await expect(producer.whenReady('t', unknown)).rejects.toEqual(wrong);
    await expect(producer.flush(unknown)).rejects.toEqual(wrong);
    await expect(producer.close({ timeout: 5 } as object)).rejects.toEqual(named('timeout', 'timeoutMs'));
    const consumer = client.consumer();
    expect(() => consumer.batches(unknown)).toThrow(wrong);
    expect(() => consumer.polls(unknown)).toThrow(wrong);
    await expect(consumer.run({ eachMessage: () => undefined } as never)).rejects.toEqual(
      named('eachMessage', 'handler'),
    );
    await expect(consumer.close({ timeout: 5 } as object)).rejects.toEqual(named('timeout', 'timeoutMs'));
    const admin = client.admin();
    for (const call of [
      admin.createTopics([], unknown),
      admin.deleteTopics([], unknown),
      admin.listTopics(unknown),
      admin.describeTopics([], unknown),
      admin.createPartitions({}, unknown),
      admin.deleteRecords([], unknown),
      admin.describeConfigs([], unknown),
      admin.alterConfigs([], unknown),
      admin.listGroups(unknown),
      admin.describeGroups([], unknown),
      admin.deleteGroups([], unknown),
      admin.fetchOffsets('g', unknown),
      admin.commitOffsets('g', [], unknown),
      admin.listOffsets([], 'latest', unknown),
      admin.describeCluster(unknown),
    ]) {
      await expect(call).rejects.toEqual(wrong);
    }
    await expect(client.close({ timeout: 5 } as object)).rejects.toEqual(named('timeout', 'timeoutMs'));
  });

  it('an unknown setting of a new topic is an error, because the topic would get the default', async () => {
    const { mockTime, client } = createHarness();
    const topic = { name: 't', numPartitions: 6 };
    await expect(mockTime.until(client.admin().createTopics([topic]))).rejects.toEqual(
      named('numPartitions', 'partitions'),
    );
  });

  const refused = (message: string) =>
    expect.objectContaining({ code: 'INVALID_CONFIGURATION', message: expect.stringContaining(message) });

  it.each([
    [{ transactionalId: 'a', acks: 1 }, 'transactionalId requires idempotence'],
    [{ transactionalId: '' }, 'transactionalId is empty'],
    [{ lingerMs: 100, requestTimeoutMs: 900, deliveryTimeoutMs: 999 }, 'less than lingerMs + requestTimeoutMs (1000)'],
    [{ compression: 'brotli' as never }, 'compression'],
  ] as const)('rejects the producer options %j', (options, message) => {
    expect(() => createHarness().client.producer(options)).toThrow(refused(message));
  });

  it.each([
    [{ assignors: [] }, 'assignors is empty'],
    [{ groupId: 'g', autoCommitIntervalMs: 1 }, 'requires a subscription'],
    [{ remoteAssignor: 'range' }, 'remoteAssignor does not apply'],
    [{ groupProtocol: 'consumer', sessionTimeoutMs: 9000 }, 'sessionTimeoutMs does not apply'],
    [{ groupProtocol: 'share' as never }, 'groupProtocol'],
    [{ isolationLevel: 'serializable' as never }, 'isolationLevel'],
  ] as const)('rejects the consumer options %j', (options, message) => {
    expect(() => createHarness().client.consumer(options)).toThrow(refused(message));
  });

  it('rejects TLS options that cannot work', () => {
    const clientWith = (ssl: unknown) => () => createClient({ brokers: 'a:1', ssl: ssl as never });
    expect(clientWith('true')).toThrow(refused('ssl is a string'));
    expect(clientWith({ ca: '/etc/ca.pem' })).toThrow(refused('ssl is invalid: ca is not in PEM format'));
    expect(clientWith({ key: '/etc/key.pem' })).toThrow(refused('ssl is invalid'));
    expect(() => createHarness({ ssl: true })).toThrow(refused('cannot be combined with ports.connector'));
  });

  it('rounds durations and sizes up, and accepts Infinity', () => {
    const defaults = { lingerMs: 0, batchSize: 1, retries: 0 };
    const rounded = withDefaults('producer', { lingerMs: 0.2, batchSize: Infinity, retries: 2 }, defaults);
    expect(rounded).toEqual({ lingerMs: 1, batchSize: 2 ** 31 - 1, retries: 2 });
    for (const wrong of [{ lingerMs: -0.2 }, { retries: 1.5 }])
      expect(() => withDefaults('producer', { ...defaults, ...wrong }, defaults)).toThrow(/is -?\d\.\d/);
  });

  it('rejects numbers and names that are out of range', () => {
    const { client } = createHarness();
    const invalid = (hint: string) => expect.objectContaining({ code: 'INVALID_CONFIGURATION', hint });
    expect(() => createHarness({ requestTimeoutMs: -1 })).toThrow(invalid('use an integer of at least 0'));
    expect(() => client.producer({ lingerMs: '5' as never })).toThrow(invalid('use an integer of at least 0'));
    expect(() => client.producer({ bufferMemory: 0 })).toThrow(invalid('use an integer of at least 1'));
    expect(() => client.producer({ acks: 2 as never })).toThrow(invalid('use all, -1, 0, 1'));
    expect(() => client.consumer({ autoOffsetReset: 'beginning' as never })).toThrow(
      invalid('use earliest, latest, none'),
    );
  });
});
