import { once } from 'node:events';
import { apis, ErrorCode, passwordClient } from '@seatlog/kafka-protocol';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../logger.ts';
import { nodeNetwork } from '../network/node-network.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { batchOf } from '../testing/test-broker.ts';
import type { WireClient } from '../testing/wire-client.ts';
import { logIn, startSaslBroker } from './testing/sasl-broker.ts';

const metadata = (client: WireClient) => client.request(apis.metadata, 12, { topics: [] });
const saslMessage = (client: WireClient, text: string) =>
  client.request(apis.saslAuthenticate, 2, { authBytes: Buffer.from(text) });

describe('a SASL listener', () => {
  const broker = fixtureOfSuite(() =>
    startSaslBroker({ settings: { 'authorizer.class.name': '', 'seatlog.frame.timeout.ms': '600000' } }),
  );

  async function afterHandshake(mechanism: string, version = 1): Promise<WireClient> {
    const client = await broker.connect();
    await client.request(apis.saslHandshake, version, { mechanism });
    return client;
  }

  it('S1: serves only ApiVersions before and nothing during the authentication', async () => {
    const client = await broker.connect();
    expect((await client.request(apis.apiVersions, 0, {})).errorCode).toBe(ErrorCode.NONE);
    const topicData = [{ name: 'seats', partitionData: [{ index: 0, records: batchOf({ values: ['a'] }) }] }];
    await expect(client.request(apis.produce, 9, { acks: 1, timeoutMs: 0, topicData })).rejects.toThrow('closed');
    await expect(metadata(await afterHandshake('PLAIN'))).rejects.toThrow('closed');
  });

  it.each([
    ['PLAIN', '\0alice\0wrong'],
    ['PLAIN', '\0nobody\0secret'],
    ['PLAIN', 'admin\0alice\0secret'],
    ['PLAIN', ''],
    ['SCRAM-SHA-256', 'n,,n=nobody,r=a'],
    ['SCRAM-SHA-256', 'n,a=admin,n=alice,r=a'],
    ['SCRAM-SHA-256', 'p=tls-unique,,n=alice,r=a'],
  ])('S1: rejects the %s message %j and closes the connection', async (mechanism, message) => {
    const client = await afterHandshake(mechanism);
    expect((await saslMessage(client, message)).errorCode).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED);
    await client.closed();
  });

  it('S1: does not serve a request that follows a wrong password in the same packet', async () => {
    const client = await afterHandshake('PLAIN');
    client.socket.cork();
    const outcomes = Promise.allSettled([saslMessage(client, '\0alice\0wrong'), metadata(client)]);
    client.socket.uncork();
    expect((await outcomes)[1].status).toBe('rejected');
  });

  it('S1: verifies SCRAM proofs', async () => {
    await metadata(await logIn(await broker.connect(), 'alice', 'SCRAM-SHA-256'));
    await expect(logIn(await broker.connect(), 'alice', 'SCRAM-SHA-256', 'wrong')).rejects.toThrow(
      'invalid username or password',
    );
  });

  it('accepts messages without a header after SaslHandshake 0', async () => {
    const { socket } = await afterHandshake('PLAIN', 0);
    socket.removeAllListeners('data').write(Buffer.concat([Buffer.of(0, 0, 0, 13), Buffer.from('\0alice\0secret')]));
    expect(await once(socket, 'data')).toEqual([Buffer.alloc(4)]);
  });

  it('S1: limits the size of requests before the authentication', async () => {
    const client = await broker.connect();
    client.socket.write(Buffer.alloc(1_000_000, 1));
    await client.closed();
  });

  it('S2: lets only the same user re-authenticate', async () => {
    const client = await logIn(await broker.connect(), 'alice');
    await metadata(await logIn(client, 'alice'));
    await expect(logIn(client, 'admin')).rejects.toThrow('Authentication failed');
  });

  it('keeps passwords out of DescribeConfigs and the log', () => {
    const values = broker.broker.services.config.describe().map(({ value, synonyms }) => [value, synonyms]);
    expect(JSON.stringify([values, broker.logLines])).not.toContain('secret');
  });
});

it('S2: a node re-authenticates its connection to another node before the session expires', async () => {
  await using test = await startSaslBroker({ settings: { 'connections.max.reauth.ms': '1000000' } });
  const clock = new ManualClock();
  const login = { username: 'alice', password: 'secret' };
  let authentications = 0;
  const network = { ...nodeNetwork, sasl: passwordClient('SCRAM-SHA-256', login, () => `n${++authentications}`) };
  const connect = vi.spyOn(network, 'connect');
  const channel = peerChannel({ name: 'test', clientId: 'test', network, clock, timers: clock, log: silentLogger });
  const peer = { id: 1, ...test.broker.listeners[0]! };
  const send = () => new Promise((resolve) => channel.send(peer, apis.listGroups, 0, {}, { timeoutMs: 1 }, resolve));
  for (const elapsedMs of [0, 800_000, 100_000]) {
    clock.advance(elapsedMs);
    expect(await Promise.all([send(), send()])).toMatchObject([{ type: 'response' }, { type: 'response' }]);
  }
  expect([authentications, connect.mock.calls.length]).toEqual([2, 1]);
  login.password = 'wrong';
  clock.advance(900_000);
  expect(await send()).toMatchObject({ type: 'failed', reason: expect.stringContaining('Authentication failed') });
  channel.close();
});

it('S1: closes a connection that does not authenticate in time', async () => {
  await using broker = await startSaslBroker({ settings: { 'seatlog.frame.timeout.ms': '20' } });
  await (await broker.connect()).closed();
});

it('S2: closes a connection that is used after its session has expired', async () => {
  await using broker = await startSaslBroker({ settings: { 'connections.max.reauth.ms': '20' } });
  const client = await logIn(await broker.connect(), 'alice');
  await expect.poll(() => metadata(client).then(() => 'served', String)).toContain('closed');
});

it.each([
  [{ 'sasl.enabled.mechanisms': '' }, 'sasl.enabled.mechanisms: is required'],
  [{ 'sasl.enabled.mechanisms': 'GSSAPI' }, '"GSSAPI" is not one of'],
  [
    { 'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256' },
    'scram-sha-256.sasl.jaas.config: must contain the username',
  ],
  [{ listeners: 'SSL://127.0.0.1:0' }, 'ssl.keystore.location: is required'],
  [{ listeners: 'SSL://127.0.0.1:0', 'ssl.client.auth': 'required' }, 'ssl.truststore.location: is required'],
  [{ 'authorizer.class.name': 'com.example.Authorizer' }, 'authorizer.class.name'],
  [{ 'seatlog.http.records': 'true' }, 'would bypass'],
  [{ 'super.users': 'User:a,User:b' }, 'super.users'],
  [{ 'seatlog.scram.initial.credentials': 'admin:secret' }, 'must be a list of entries'],
])('does not start with %j', async (settings, message) => {
  await expect(startSaslBroker({ settings })).rejects.toThrow(message);
});
