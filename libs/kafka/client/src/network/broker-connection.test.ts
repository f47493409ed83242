import { apis, encodeResponse, ErrorCode, type SaslClient } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { KafkaClientError } from '../errors.ts';
import type { Connector, Link, LinkEvents } from '../ports.ts';
import { createSaslClient } from '../security/sasl-options.ts';
import { failure } from '../testing/harness.ts';
import { MockTime } from '../testing/mock-time.ts';
import { BrokerConnection } from './broker-connection.ts';

/** The remote end of a connection, controlled by the test. */
class Peer implements Link {
  readonly pendingBytes = 0;
  readonly frames: Buffer[] = [];
  events!: LinkEvents;
  destroyed = false;

  write(parts: readonly Uint8Array[]): void {
    this.frames.push(Buffer.concat(parts));
  }

  destroy(): void {
    this.destroyed = true;
  }

  /** Correlation id of the last request. */
  get correlationId(): number {
    return this.frames.at(-1)?.readInt32BE(8) ?? -1;
  }

  get version(): number {
    return this.frames.at(-1)?.readInt16BE(6) ?? -1;
  }

  send(parts: readonly Uint8Array[]): void {
    const bytes = Buffer.concat(parts);
    const target = this.events.target();
    bytes.copy(target);
    this.events.received(bytes.length);
  }

  /** Completes the version negotiation. */
  negotiate(): void {
    this.events.connected();
    const apiKeys = [apis.metadata, apis.saslHandshake, apis.saslAuthenticate].map(({ key }) => ({
      apiKey: key,
      minVersion: 0,
      maxVersion: 12,
    }));
    this.send(encodeResponse(apis.apiVersions, this.version, this.correlationId, { errorCode: 0, apiKeys }));
  }

  respondWithMetadata(correlationId = this.correlationId): void {
    this.send(encodeResponse(apis.metadata, 12, correlationId, { brokers: [], topics: [] }));
  }
}

function open(sasl?: SaslClient): {
  readonly mockTime: MockTime;
  readonly peer: Peer;
  readonly connection: BrokerConnection;
  readonly events: string[];
  readonly errors: KafkaClientError[];
} {
  const mockTime = new MockTime();
  const peer = new Peer();
  const connector: Connector = {
    open: (_host, _port, events) => {
      peer.events = events;
      return peer;
    },
  };
  const events: string[] = [];
  const errors: KafkaClientError[] = [];
  const connection = new BrokerConnection(
    'b',
    9092,
    {
      clientId: 'c',
      sasl,
      connectTimeoutMs: 1000,
      requestTimeoutMs: 500,
      receiveFrameMaxBytes: 10_000,
      ports: { clock: mockTime, timers: mockTime, turns: mockTime, random: mockTime, connector },
    },
    {
      ready: () => void events.push('ready'),
      drained: () => void events.push('drained'),
      closed: (error) => {
        events.push(error.code);
        errors.push(error);
      },
    },
  );
  return { mockTime, peer, connection, events, errors };
}

const metadata = { topics: [] };

describe('broker connection', () => {
  it('negotiates versions, then matches responses in the order of the requests', async () => {
    const { mockTime, peer, connection, events } = open();
    expect(() => connection.call(apis.metadata, 12, metadata, () => undefined)).toThrow('closed');
    peer.negotiate();
    expect(events).toEqual(['ready']);
    const first = connection.request(apis.metadata, metadata);
    const firstId = peer.correlationId;
    const second = connection.request(apis.metadata, metadata);
    expect(connection.inFlightCount).toBe(2);
    peer.respondWithMetadata(firstId);
    await mockTime.until(first);
    peer.respondWithMetadata();
    await mockTime.until(second);
    expect(connection.inFlightCount).toBe(0);
  });

  it('F45: falls back to a version of ApiVersions that the broker supports', () => {
    const { peer, events } = open();
    peer.events.connected();
    expect(peer.version).toBe(apis.apiVersions.maxVersion);
    const rejection = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: apis.apiVersions.key, minVersion: 0, maxVersion: 2 }],
    };
    peer.send(encodeResponse(apis.apiVersions, 0, peer.correlationId, rejection));
    expect(peer.version).toBe(2);
    peer.send(encodeResponse(apis.apiVersions, 2, peer.correlationId, { errorCode: 0, apiKeys: [] }));
    expect(events).toEqual(['ready']);
  });

  it('rejects an unsupported API before anything is sent', async () => {
    const { peer, connection } = open();
    peer.negotiate();
    const sent = peer.frames.length;
    expect(await failure(connection.request(apis.produce, { acks: 1, timeoutMs: 1, topicData: [] }))).toMatchObject({
      code: 'API_NOT_SUPPORTED',
      retriable: false,
    });
    expect(peer.frames.length).toBe(sent);
  });

  it('fails if the connection is not established in time', async () => {
    const { mockTime, peer, events } = open();
    await mockTime.advance(1001);
    expect(events).toEqual(['CONNECTION_FAILED']);
    expect(peer.destroyed).toBe(true);
  });

  it('F41: closes the connection when a response is overdue, and fails all requests in flight', async () => {
    const { mockTime, peer, connection, events } = open();
    peer.negotiate();
    const first = failure(connection.request(apis.metadata, metadata));
    await mockTime.advance(300);
    const second = failure(connection.request(apis.metadata, metadata));
    const patient = failure(connection.request(apis.metadata, metadata, { timeoutMs: 60_000 }));
    await mockTime.advance(250);
    for (const promise of [first, second, patient]) {
      expect(await mockTime.until(promise)).toMatchObject({ code: 'REQUEST_TIMEOUT', retriable: true });
    }
    expect(events).toEqual(['ready', 'REQUEST_TIMEOUT']);
    expect(peer.destroyed).toBe(true);
  });

  it('F23: closes the connection on a response to another request', async () => {
    const { mockTime, peer, connection } = open();
    peer.negotiate();
    const request = failure(connection.request(apis.metadata, metadata));
    peer.respondWithMetadata(4711);
    expect(await mockTime.until(request)).toMatchObject({ code: 'MALFORMED_RESPONSE' });
    expect(connection.isClosed).toBe(true);
  });

  it('F40: closes the connection on an invalid frame', async () => {
    const { mockTime, peer, connection } = open();
    peer.negotiate();
    const request = failure(connection.request(apis.metadata, metadata));
    peer.send([Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')]);
    expect(await mockTime.until(request)).toMatchObject({ code: 'MALFORMED_RESPONSE' });
    expect(peer.destroyed).toBe(true);
  });

  it('reports a listener that requires TLS', () => {
    const { peer, connection, errors } = open();
    peer.events.connected();
    // Fatal alert "protocol version".
    peer.send([Uint8Array.of(0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x46)]);
    expect(connection.isClosed).toBe(true);
    expect(errors).toMatchObject([
      {
        code: 'SECURITY_PROTOCOL_MISMATCH',
        retriable: false,
        message: 'cannot connect to b:9092: the listener requires TLS',
      },
    ]);
    const silent = open();
    silent.peer.events.connected();
    silent.peer.events.closed(null);
    expect(silent.errors).toMatchObject([
      { code: 'CONNECTION_FAILED', message: expect.stringContaining('may require TLS') },
    ]);
  });

  it('closes the connection on a response without a request', () => {
    const { peer, events } = open();
    peer.negotiate();
    peer.respondWithMetadata(1);
    expect(events).toEqual(['ready', 'MALFORMED_RESPONSE']);
  });

  it('fails all requests in flight when the broker closes the connection', async () => {
    const { mockTime, peer, connection, events } = open();
    peer.negotiate();
    const request = failure(connection.request(apis.metadata, metadata));
    peer.events.closed(new Error('ECONNRESET'));
    expect(await mockTime.until(request)).toMatchObject({ code: 'CONNECTION_CLOSED', retriable: true });
    expect(events).toEqual(['ready', 'CONNECTION_CLOSED']);
    expect(() => connection.call(apis.metadata, 12, metadata, () => undefined)).toThrow('closed');
  });
});

describe('broker connection with a session that has almost expired', () => {
  async function openSession() {
    let tokens = 0;
    const opened = open(
      createSaslClient({
        mechanism: 'oauthbearer',
        token: () => ({ value: `t${++tokens}`, extensions: { pool: 'p' } }),
      }),
    );
    const { mockTime, peer } = opened;
    const accept = async (): Promise<void> => {
      const sent = peer.frames.length;
      peer.send(encodeResponse(apis.saslHandshake, 1, peer.correlationId, { errorCode: 0, mechanisms: [] }));
      await expect
        .poll(() => peer.frames[sent]?.toString())
        .toContain(`n,,\x01auth=Bearer t${tokens + 1}\x01pool=p\x01\x01`);
      const body = { errorCode: 0, errorMessage: null, authBytes: new Uint8Array(0), sessionLifetimeMs: 10_000 };
      peer.send(encodeResponse(apis.saslAuthenticate, 2, peer.correlationId, body));
    };
    peer.negotiate();
    await accept();
    await expect.poll(() => opened.events).toEqual(['ready']);
    await mockTime.advance(9000);
    peer.frames.length = 0;
    return { ...opened, accept };
  }

  it('S2: re-authenticates with a new token, and then sends the requests in order', async () => {
    const { peer, connection, accept } = await openSession();
    const apiKeys = () => peer.frames.map((frame) => frame.readInt16BE(4));
    connection.call(apis.metadata, 12, metadata, () => {});
    connection.call(apis.listGroups, 0, {}, () => {});
    expect(apiKeys()).toEqual([apis.saslHandshake.key]);
    await accept();
    await expect.poll(() => apiKeys().slice(2)).toEqual([apis.metadata.key, apis.listGroups.key]);
  });

  it('times out a request that waits for the re-authentication', async () => {
    const { mockTime, connection } = await openSession();
    const error = await mockTime.until(failure(connection.request(apis.metadata, metadata)));
    expect(error.code).toBe('REQUEST_TIMEOUT');
  });
});
