// @module-tag long
/** The SDK and kafkajs on a broker process that has a listener for each security protocol. */
import { randomBytes } from 'node:crypto';
import { createClient, type SaslOptions, type SecurityOptions } from '@seatlog/kafka-client';
import {
  type BrokerServer,
  createClusterSecurity,
  freePort,
  issueCertificate,
  startBroker,
} from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../log-tails.ts';

const folder = folderOfSuite();
const security = await createClusterSecurity(folder);
const ports = {
  SASL_SSL: await freePort(),
  SSL: await freePort(),
  OPTIONAL: await freePort(),
  PLAINTEXT: await freePort(),
  CONTROLLER: await freePort(),
};
const ssl = { ca: security.authority.cert };
const withCertificate = { ...ssl, ...(await issueCertificate('alice', security.authority)) };
const withForgedCertificate = { ...ssl, ...(await issueCertificate('node', await issueCertificate('authority'))) };
const admin = { mechanism: 'scram-sha-512', username: security.username, password: security.password } as const;
const alice = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
let broker: BrokerServer;

type ListenerName = keyof typeof ports;

function connect(listener: ListenerName, options: SecurityOptions) {
  return createClient({ brokers: `127.0.0.1:${ports[listener]}`, ...options });
}

async function start(): Promise<void> {
  const listeners = Object.entries(ports)
    .map(([name, port]) => `${name}://127.0.0.1:${port}`)
    .join(',');
  const properties = {
    ...security.properties,
    listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map': 'OPTIONAL:SSL,CONTROLLER:SSL',
    'listener.name.optional.ssl.client.auth': 'requested',
    'inter.broker.listener.name': 'SSL',
    'ssl.principal.mapping.rules': 'RULE:CN=(alice),O=Seatlog/$1/,DEFAULT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    'listener.name.sasl_ssl.plain.sasl.jaas.config': 'PlainLoginModule required user_alice="secret";',
    'offsets.topic.num.partitions': '1',
  };
  broker = await startBroker({ dataDirectory: folder, ports: { controller: ports.CONTROLLER }, properties });
}

beforeAll(async () => {
  await start();
  await using client = connect('SASL_SSL', { ssl, sasl: admin });
  await client.admin().createTopics([{ name: 'seats', partitions: 1 }]);
  await client.admin().createAcls([
    { principal: 'User:alice', operation: 'ALL', resourceType: 'TOPIC', resourceName: 'se', patternType: 'PREFIXED' },
    { principal: 'User:alice', operation: 'READ', resourceType: 'GROUP', resourceName: '*' },
  ]);
  await client.admin().alterUserScramCredentials([
    { user: 'alice', mechanism: 'scram-sha-256', password: 'secret' },
    { user: 'alice', mechanism: 'scram-sha-512', password: 'secret', iterations: 8192 },
  ]);
});
beforeEach(() => reportLogTails(() => [broker.process]));
afterAll(() => broker.stop());

describe.each([
  ['PLAIN', 'SASL_SSL', { ssl, sasl: alice }],
  ['SCRAM-SHA-256', 'SASL_SSL', { ssl, sasl: { ...alice, mechanism: 'scram-sha-256' } }],
  ['SCRAM-SHA-512', 'SASL_SSL', { ssl, sasl: { ...alice, mechanism: 'scram-sha-512' } }],
  ['a client certificate', 'SSL', { ssl: withCertificate }],
] as const)('with %s', (groupId, listener, options) => {
  it('the SDK writes and reads a record that spans many TLS records', async () => {
    await using client = connect(listener, options);
    const value = randomBytes(500_000);
    const { offset } = await client.producer().send({ topic: 'seats', value });
    for await (const batch of client.consumer({ groupId, topics: ['seats'], autoOffsetReset: 'earliest' }).batches()) {
      const record = batch.records.find((candidate) => candidate.offset === offset);
      if (record === undefined) continue;
      expect(value.equals(record.value!)).toBe(true);
      break;
    }
    expect.assertions(1);
  });

  it('kafkajs lists the permitted topics', async () => {
    const kafkajs = new Kafka({
      brokers: [`localhost:${ports[listener]}`],
      logLevel: logLevel.NOTHING,
      connectionTimeout: 60_000,
      // kafkajs modifies its options.
      ...structuredClone(options),
    }).admin();
    onTestFinished(() => kafkajs.disconnect());
    await kafkajs.connect();
    expect(await kafkajs.listTopics()).toEqual(['seats']);
  });
});

const oauth: SaslOptions = { mechanism: 'oauthbearer', token: () => 'token' };

it.each<[string, string, ListenerName, SecurityOptions]>([
  ['SECURITY_PROTOCOL_MISMATCH', 'requires TLS', 'SASL_SSL', {}],
  ['SECURITY_PROTOCOL_MISMATCH', 'requires SASL with PLAIN or', 'SASL_SSL', { ssl }],
  ['SECURITY_PROTOCOL_MISMATCH', 'does not use SASL', 'PLAINTEXT', { sasl: alice }],
  ['SSL_HANDSHAKE_FAILED', 'certificate', 'SASL_SSL', { ssl: true, sasl: alice }],
  ['SSL_HANDSHAKE_FAILED', 'altnames', 'SASL_SSL', { ssl: { ...ssl, servername: 'other' }, sasl: alice }],
  ['SSL_HANDSHAKE_FAILED', 'certificate required', 'SSL', { ssl }],
  ['UNSUPPORTED_SASL_MECHANISM', 'supports PLAIN, SCRAM', 'SASL_SSL', { ssl, sasl: oauth }],
  [
    'SASL_AUTHENTICATION_FAILED',
    'invalid username or password',
    'SASL_SSL',
    { ssl, sasl: { ...admin, password: 'wrong' } },
  ],
  ['AUTHORIZATION_FAILED', 'AUTHORIZATION_FAILED', 'OPTIONAL', { ssl }],
])('S7: producer, consumer and admin fail with %s: %s', async (code, message, listener, options) => {
  await using client = connect(listener, options);
  const outcomes = await Promise.allSettled([
    client.producer().send({ topic: 'seats', value: 'a' }),
    client
      .consumer({ groupId: 'denied', topics: ['seats'] })
      .batches()
      .next(),
    client.admin().describeAcls(),
  ]);
  const reason = { code: expect.stringContaining(code), message: expect.stringContaining(message), retriable: false };
  expect(outcomes).toMatchObject([{ reason }, { reason }, { reason }]);
});

it.each<[string, ListenerName, SecurityOptions]>([
  ['TLS without a TLS listener', 'PLAINTEXT', { ssl }],
  ['a forged certificate', 'SSL', { ssl: withForgedCertificate }],
  ['a forged optional certificate', 'OPTIONAL', { ssl: withForgedCertificate }],
  ['a user at the controller', 'CONTROLLER', { ssl: withCertificate }],
])('S1: the broker disconnects %s', async (_, listener, options) => {
  await using client = connect(listener, options);
  // The client retries until its time limit. On a slow machine, an attempt can end with a timeout instead.
  const attempt = () => client.admin().deleteAcls([{ principal: 'User:none' }], { timeoutMs: 200 });
  await expect.poll(() => attempt().then(() => 'served', String)).toContain('closed');
});

it('reports a denied topic for each attempt, and uses it as soon as an ACL allows it', async () => {
  await using superUser = connect('SASL_SSL', { ssl, sasl: admin });
  await using client = connect('SASL_SSL', { ssl, sasl: alice });
  await superUser.admin().createTopics([{ name: 'orders', partitions: 1 }]);
  const producer = client.producer();
  const send = () => producer.send({ topic: 'orders', value: 'a' });
  const denial = { code: 'TOPIC_AUTHORIZATION_FAILED' };
  await expect(send()).rejects.toMatchObject(denial);
  await expect(send()).rejects.toMatchObject(denial);
  await expect(
    client
      .consumer({ groupId: 'g', topics: ['orders'] })
      .batches()
      .next(),
  ).rejects.toMatchObject(denial);
  const acl = { principal: 'User:alice', operation: 'WRITE', resourceType: 'TOPIC', resourceName: 'orders' } as const;
  await superUser.admin().createAcls([acl]);
  await expect.poll(send).toMatchObject({ offset: 0 });
  await superUser.admin().deleteAcls([acl]);
  await expect(send()).rejects.toMatchObject({ ...denial, outcome: 'not-written' });
});

it('S8: applies a DENY for the name that Kafka gives a certificate', async () => {
  await using superUser = connect('SASL_SSL', { ssl, sasl: admin });
  await using client = connect('SSL', { ssl: { ...ssl, ...(await issueCertificate('a=b', security.authority)) } });
  const topics = async () => (await client.admin().listTopics()).map(({ name }) => name);
  const resource = { operation: 'ALL', resourceType: 'TOPIC', resourceName: 'seats' } as const;
  await superUser.admin().createAcls([{ ...resource, principal: 'User:*' }]);
  await expect.poll(topics).toEqual(['seats']);
  const principal = String.raw`User:CN=a\=b,O=Seatlog`;
  await superUser.admin().createAcls([{ ...resource, principal, permissionType: 'DENY' }]);
  await expect.poll(topics).toEqual([]);
  await superUser.admin().deleteAcls([resource]);
});

it('S6: keeps ACLs, deletions and a changed initial password after a restart', async () => {
  {
    await using client = connect('SASL_SSL', { ssl, sasl: admin });
    expect(await client.admin().deleteAcls([{ resourceType: 'GROUP' }])).toMatchObject([{ operation: 'READ' }]);
    await client.admin().alterUserScramCredentials([{ user: 'alice', mechanism: 'scram-sha-256', password: null }]);
    await client.admin().alterUserScramCredentials([{ user: 'admin', mechanism: 'scram-sha-512', password: 'pä,=ss' }]);
  }
  await broker.stop();
  await start();
  await using client = connect('SASL_SSL', { ssl, sasl: { ...admin, password: 'pä,=ss' } });
  expect(await client.admin().describeAcls()).toMatchObject([
    { resourceName: 'se', patternType: 'PREFIXED', host: '*' },
  ]);
  expect(await client.admin().describeUserScramCredentials({ users: ['alice'] })).toEqual([
    { user: 'alice', credentials: [{ mechanism: 'scram-sha-512', iterations: 8192 }] },
  ]);
});
