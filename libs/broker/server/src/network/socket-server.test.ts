import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { until } from '@seatlog/local-stack';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type LogFields, type Logger, silentLogger } from '../logger.ts';
import type { RequestProcessor } from './connection.ts';
import type { Exchange } from './exchange.ts';
import { nodeNetwork } from './node-network.ts';
import { type ServerLimits, SocketServer } from './socket-server.ts';

const DEADLINE_MS = 60_000;

const limits: ServerLimits = {
  maxFrameBytes: 100_000_000,
  maxIdleMs: 600_000,
  frameTimeoutMs: 30_000,
  maxWaitingRequests: 500,
  maxRequestBytes: 4_000_000,
  maxUnsentBytes: 1_000_000,
  maxConnections: 10_000,
  maxConnectionsPerHost: 10_000,
  backlog: 511,
};

/** The first byte of a test request selects how it is handled. */
const PIPELINED = 1;
const PLAIN = 2;

function request(type: number, id: number, padding = 0): Buffer {
  const frame = Buffer.alloc(4 + 5 + padding);
  frame.writeInt32BE(5 + padding, 0);
  frame.writeUInt8(type, 4);
  frame.writeInt32BE(id, 5);
  return frame;
}

/** Ids of the requests, read when they started, because the bytes of pipelined requests are not valid later. */
const ids = new WeakMap<Exchange, number>();
const idOf = (exchange: Exchange): number => ids.get(exchange) ?? -1;

function responseTo(exchange: Exchange): Uint8Array {
  const response = Buffer.alloc(8);
  response.writeInt32BE(4, 0);
  response.writeInt32BE(idOf(exchange), 4);
  return response;
}

/** Collects the started requests. The test responds later, or immediately with `immediateResponse`. */
class TestProcessor implements RequestProcessor {
  readonly begun: Exchange[] = [];
  immediateResponse: ((exchange: Exchange) => readonly Uint8Array[] | null) | null = null;

  isPipelined(frame: Uint8Array): boolean {
    return frame[0] === PIPELINED;
  }

  begin(exchange: Exchange): void {
    this.begun.push(exchange);
    ids.set(exchange, Buffer.from(exchange.frame.bytes).readInt32BE(1));
    if (this.immediateResponse !== null) {
      const chunks = this.immediateResponse(exchange);
      exchange.frame.release();
      exchange.respond(chunks);
    }
  }
}

class RecordingLog implements Logger {
  readonly lines: { message: string; fields: LogFields | undefined }[] = [];
  readonly debug = silentLogger.debug;
  readonly info = silentLogger.info;
  readonly error = silentLogger.error;
  warn(message: string, fields?: LogFields): void {
    this.lines.push({ message, fields });
  }
  with(): Logger {
    return this;
  }
}

function collectIds(socket: Socket): number[] {
  const ids: number[] = [];
  let rest = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 8) {
      ids.push(rest.readInt32BE(4));
      rest = rest.subarray(8);
    }
  });
  return ids;
}

/** A client that is still sending sees either an end or a reset of its connection. */
async function closed(socket: Socket): Promise<void> {
  socket.resume();
  await until('the connection closes', () => socket.closed);
}

describe('SocketServer', () => {
  async function start(change: Partial<ServerLimits> = {}, isServing = true) {
    const [processor, log] = [new TestProcessor(), new RecordingLog()];
    const server = new SocketServer({
      listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 0 }],
      limits: { ...limits, ...change },
      clock: systemClock,
      timers: systemTimers,
      log,
      processor,
      network: nodeNetwork,
    });
    const [bound] = await server.listen();
    onTestFinished(() => {
      server.stopAccepting();
      server.closeAll();
    });
    if (isServing) server.serve();
    const open = async (): Promise<Socket> => {
      const socket = connect(bound?.port ?? 0, '127.0.0.1').on('error', () => {});
      onTestFinished(() => void socket.destroy());
      await once(socket, 'connect');
      return socket;
    };
    return { server, processor, log, open };
  }

  it('responds in the order of the requests, whatever the order of the handlers', async () => {
    const { processor, open } = await start();
    const socket = await open();
    const ids = collectIds(socket);
    socket.write(Buffer.concat([1, 2, 3].map((id) => request(PIPELINED, id))));
    await until('all pipelined requests begin', () => processor.begun.length === 3);
    for (const exchange of [...processor.begun].reverse()) exchange.respond([responseTo(exchange)]);
    await until('three responses', () => ids.length === 3);
    expect(ids).toEqual([1, 2, 3]);
  });

  it('starts a regular request only when all earlier ones have a response, and pipelined ones only after it', async () => {
    const { processor, open } = await start();
    const socket = await open();
    const ids = collectIds(socket);
    const sent = [request(PIPELINED, 1), request(PIPELINED, 2), request(PLAIN, 3), request(PIPELINED, 4)];
    socket.write(Buffer.concat(sent));
    const respondTo = async (id: number, begunSoFar: number): Promise<void> => {
      await until(`request ${id} begins`, () => processor.begun.some((exchange) => idOf(exchange) === id));
      expect(processor.begun.length).toBe(begunSoFar);
      const exchange = processor.begun.find((candidate) => idOf(candidate) === id);
      exchange?.respond([responseTo(exchange)]);
    };
    await respondTo(1, 2);
    await respondTo(2, 2);
    await respondTo(3, 3);
    await respondTo(4, 4);
    await until('four responses', () => ids.length === 4);
    expect(ids).toEqual([1, 2, 3, 4]);
  });

  it('receives a complete frame of several megabytes', async () => {
    const { processor, open } = await start();
    const socket = await open();
    const big = request(PLAIN, 9, 5_000_000);
    big.fill(7, 9);
    socket.write(Buffer.concat([big, request(PLAIN, 10)]));
    await until('the request begins', () => processor.begun.length === 1);
    const [exchange] = processor.begun;
    expect(exchange?.frame.bytes.length).toBe(5_000_005);
    expect(exchange?.frame.bytes.subarray(5).every((byte) => byte === 7)).toBe(true);
    exchange?.respond(null);
    await until('the one after it begins', () => processor.begun.length === 2);
  });

  it.each([
    ['a negative size', Buffer.from([0xff, 0xff, 0xff, 0xf0]), 'is negative'],
    ['the largest size', Buffer.from([0x7f, 0xff, 0xff, 0xff]), 'exceeds the maximum'],
    ['an HTTP request', Buffer.from('GET / HTTP/1.1\r\n\r\n'), 'HTTP request'],
    ['a TLS handshake', Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01]), 'TLS handshake'],
  ])('F40: closes the connection on %s', async (_what, bytes, reason) => {
    const { processor, log, server, open } = await start();
    const socket = await open();
    socket.write(bytes);
    await closed(socket);
    expect(processor.begun).toEqual([]);
    expect(server.connectionCount).toBe(0);
    expect(log.lines[0]?.fields?.['reason']).toContain(reason);
  });

  it('F41: closes connections with incomplete frames after the timeout, even if bytes keep trickling in', async () => {
    const { server, open } = await start({ frameTimeoutMs: 100 });
    const silent = await open();
    const dripping = await open();
    silent.write(request(PLAIN, 1).subarray(0, 6));
    dripping.write(Buffer.from([0, 0, 1, 0]));
    const drip = setInterval(() => dripping.write(Buffer.from([0])), 20);
    onTestFinished(() => clearInterval(drip));
    await Promise.all([closed(silent), closed(dripping)]);
    expect(server.connectionCount).toBe(0);
  });

  it('F41: 1,000 connections with an incomplete frame use memory in proportion to their bytes', async () => {
    const { server, processor, open } = await start();
    const before = process.memoryUsage().arrayBuffers;
    const sockets: Socket[] = [];
    // In groups that fit into the backlog.
    while (sockets.length < 1000) sockets.push(...(await Promise.all(Array.from({ length: 20 }, open))));
    // Announces 50 MB and sends 20 bytes.
    for (const socket of sockets) socket.write(Buffer.concat([Buffer.from([3, 0, 0, 0]), Buffer.alloc(20)]));
    await until('all are accepted', () => server.connectionCount === sockets.length);
    const probe = await open();
    probe.write(request(PLAIN, 1));
    await until('another client is served', () => processor.begun.length === 1);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(16_000_000);
  });

  it('closes idle connections, but none with a request in flight', async () => {
    // Long enough for the request to arrive before its connection counts as idle.
    const { server, processor, open } = await start({ maxIdleMs: 1000 });
    const delayed = await open();
    delayed.write(request(PLAIN, 1));
    await until('the request begins', () => processor.begun.length === 1);
    const idle = await open();
    await closed(idle);
    expect(server.connectionCount).toBe(1);
  });

  it('F47: limits the unsent responses of a client that never reads, and serves others', async () => {
    const { processor, server, open } = await start();
    const response = Buffer.alloc(100_000);
    let responded = 0;
    processor.immediateResponse = (exchange) => {
      if (idOf(exchange) >= 0) return [responseTo(exchange)];
      responded += 1;
      return [response];
    };
    const pausedClient = await open();
    pausedClient.pause();
    const many = Buffer.concat(Array.from({ length: 2000 }, () => request(PLAIN, -1)));
    for (let round = 0; round < 20; round += 1) pausedClient.write(many);
    const other = await open();
    const ids = collectIds(other);
    other.write(request(PLAIN, 5));
    await until('the other client has a response', () => ids.length === 1);
    await until('the limit is reached', () => server.limits.maxUnsentBytes / response.length < responded);
    other.write(request(PLAIN, 6));
    await until('the other client has another response', () => ids.length === 2);
    // The kernel buffers some responses. The others are limited by the limit plus one response. The client requested
    // 40,000.
    expect(responded).toBeLessThan(1000);
  });

  it('stops reading while too many requests wait, and resumes afterwards', async () => {
    const { processor, open } = await start({ maxWaitingRequests: 10 });
    const socket = await open();
    const ids = collectIds(socket);
    const count = 50_000;
    for (let id = 0; id < count; id += 1) socket.write(request(PLAIN, id));
    await until('the first begins', () => processor.begun.length === 1);
    const [first] = processor.begun;
    processor.immediateResponse = (exchange) => [responseTo(exchange)];
    first?.respond([responseTo(first)]);
    await until('all have a response', () => ids.length === count);
    expect(ids.every((id, index) => id === index)).toBe(true);
  });

  it('starts pipelined requests up to the limit on their bytes, but at least one', async () => {
    const { processor, open } = await start({ maxRequestBytes: 3000 });
    const socket = await open();
    const ids = collectIds(socket);
    const sent = [request(PIPELINED, 1, 5000), ...[2, 3, 4, 5, 6].map((id) => request(PIPELINED, id, 1000))];
    socket.write(Buffer.concat(sent));
    await until('the first begins', () => processor.begun.length === 1);
    const respond = (index: number): void => {
      const exchange = processor.begun[index];
      exchange?.respond([responseTo(exchange)]);
    };
    respond(0);
    await until('two more fit into the limit', () => processor.begun.length === 3);
    for (const index of [1, 2, 3, 4, 5]) {
      respond(index);
      const begun = Math.min(index + 3, sent.length);
      await until(`one more begins after response ${index}`, () => processor.begun.length === begun);
    }
    await until('all have a response', () => ids.length === 6);
    expect(ids).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it('refuses connections above the limits, and accepts new ones when others have closed', async () => {
    const { server, open } = await start({ maxConnections: 2 });
    const first = await open();
    await open();
    const third = await open();
    await closed(third);
    expect(server.connectionCount).toBe(2);
    first.destroy();
    await until('the first is closed', () => server.connectionCount === 1);
    await open();
    await until('another is accepted', () => server.connectionCount === 2);
  });

  it('lets early connections wait until it serves, and then serves them', async () => {
    const { server, processor, open } = await start({}, false);
    (await open()).write(request(PLAIN, 1));
    expect(processor.begun).toEqual([]);
    server.serve();
    await until('the request begins', () => processor.begun.length === 1);
  });

  it('notifies a delayed request of its lost connection', async () => {
    const { processor, open } = await start();
    const socket = await open();
    socket.write(request(PLAIN, 1));
    await until('the request begins', () => processor.begun.length === 1);
    let notifications = 0;
    processor.begun[0]?.onDisconnect(() => {
      notifications += 1;
    });
    socket.destroy();
    await until('the handler is notified', () => notifications === 1);
    processor.begun[0]?.respond([Buffer.alloc(1)]);
    expect(notifications).toBe(1);
  });

  it('drains: completes the requests in flight, then closes the connections', async () => {
    const { processor, server, open } = await start();
    const socket = await open();
    const ids = collectIds(socket);
    socket.write(Buffer.concat([request(PLAIN, 1), request(PLAIN, 2)]));
    await until('the request begins', () => processor.begun.length === 1);
    let drained = false;
    server.stopAccepting();
    server.drain(DEADLINE_MS, () => {
      drained = true;
    });
    const [exchange] = processor.begun;
    exchange?.respond(exchange === undefined ? null : [responseTo(exchange)]);
    await closed(socket);
    await until('the server reports it', () => drained);
    expect(ids).toEqual([1]);
    expect(processor.begun.length).toBe(1);
  });
});
