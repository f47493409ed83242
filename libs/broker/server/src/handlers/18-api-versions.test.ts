import { connect } from 'node:net';
import { apis, decodeResponse, ErrorCode } from '@seatlog/kafka-protocol';
import { until } from '@seatlog/local-stack';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { startTestBroker } from '../testing/test-broker.ts';
import { handlerTable } from './index.ts';

const broker = fixtureOfSuite(startTestBroker);

const software = { clientSoftwareName: 'wire-client', clientSoftwareVersion: '1.0' };

describe('ApiVersions', () => {
  it.each([0, 1, 2, 3, 4])('returns exactly the handler table, version %d', async (version) => {
    const client = await broker.connect();
    const response = await client.request(apis.apiVersions, version, software);
    expect(response.errorCode).toBe(0);
    expect(response.apiKeys.map(({ apiKey }) => apiKey)).toEqual(
      handlerTable.map(({ api }) => api.key).sort((left, right) => left - right),
    );
    const produce = response.apiKeys.find(({ apiKey }) => apiKey === 0);
    expect(produce).toMatchObject({ minVersion: 0, maxVersion: 12 });
  });

  it('returns the metadata version, and features with minimum level 0 only to clients that accept them', async () => {
    const client = await broker.connect();
    const third = await client.request(apis.apiVersions, 3, software);
    const fourth = await client.request(apis.apiVersions, 4, software);
    expect(third.supportedFeatures.map(({ name }) => name)).toContain('metadata.version');
    expect(third.finalizedFeatures.map(({ name }) => name)).toContain('metadata.version');
    expect(third.supportedFeatures.every(({ minVersion }) => minVersion > 0)).toBe(true);
    expect(fourth.supportedFeatures.some(({ minVersion }) => minVersion === 0)).toBe(true);
  });

  it('F45: responds to an unsupported version in version 0, with error 35 and its own range', async () => {
    const client = await broker.connect();
    const frame = await client.responseTo(client.sendRaw(18, 99));
    const { body } = decodeResponse(apis.apiVersions, 0, frame);
    expect(body).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 4 }],
    });
    expect((await client.request(apis.apiVersions, 0, {})).errorCode).toBe(0);
  });

  it.each([
    ['an unknown key', 999, 0],
    ['a negative key', -1, 0],
    ['a version above the range', 1, 99],
    ['a version below the range', 0, 2],
    ['a declared API that is not served', 52, 0],
  ])('F45: closes the connection on %s', async (_what, key, version) => {
    const client = await broker.connect();
    client.sendRaw(key, version);
    await client.closed();
    expect(client.isClosed).toBe(true);
  });

  it.each([
    ['no header', Buffer.from([0, 0, 0, 3, 0, 18, 0])],
    ['an empty frame', Buffer.from([0, 0, 0, 0])],
    ['a client id that exceeds the frame', Buffer.from([0, 0, 0, 10, 0, 3, 0, 1, 0, 0, 0, 1, 0x7f, 0xff])],
    ['a count of 2^31-1', Buffer.from([0, 0, 0, 14, 0, 3, 0, 1, 0, 0, 0, 1, 0xff, 0xff, 0x7f, 0xff, 0xff, 0xff])],
  ])('F42: closes the connection on %s', async (_what, bytes) => {
    const socket = connect(broker.broker.listeners[0]?.port ?? 0, '127.0.0.1');
    socket.on('error', () => {});
    socket.write(bytes);
    socket.resume();
    await until('the connection closes', () => socket.closed);
  });
});
