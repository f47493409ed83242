import { apis, ByteWriter, decodeResponse, encodeRequest } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { defineHandler, type HandlerDefinition } from './handler.ts';
import { createLogger, type Logger } from '../logger.ts';
import { createMetrics } from '../metrics.ts';
import { Exchange, type ExchangeOwner } from '../network/exchange.ts';
import { Router } from './router.ts';
import type { BrokerServices } from './services.ts';

class TestConnection implements ExchangeOwner {
  readonly listenerName = 'PLAINTEXT';
  readonly clientHost = '127.0.0.1';
  isOpen = true;
  closedBecause: string | null = null;

  responded(): void {}

  closeWithReason(reason: string): void {
    this.closedBecause ??= reason;
    this.isOpen = false;
  }
}

interface Scenario {
  readonly connection: TestConnection;
  readonly exchange: Exchange;
  readonly router: Router;
  readonly lines: readonly string[];
  readonly released: () => number;
}

function scenario(table: readonly HandlerDefinition[], frame: Uint8Array): Scenario {
  const lines: string[] = [];
  const log: Logger = createLogger({ now: () => 0, monotonic: () => 0 }, 'debug', (line) => lines.push(line));
  // The handlers in these tests use only these services.
  const services = { log, metrics: createMetrics() } as unknown as BrokerServices;
  const router = new Router(table, services);
  const connection = new TestConnection();
  let releases = 0;
  const lease = {
    bytes: frame,
    release: () => {
      releases += 1;
    },
  };
  const exchange = new Exchange(connection, lease, router.isPipelined(frame));
  return { connection, exchange, router, lines, released: () => releases };
}

function bytesOf(exchange: Exchange): Uint8Array {
  const output = new ByteWriter();
  exchange.writeTo(output);
  return output.toBytes();
}

function heartbeatFrame(): Uint8Array {
  const body = { groupId: 'g', generationId: 1, memberId: 'm' };
  return Buffer.concat(encodeRequest(apis.heartbeat, 3, 42, 'client', body)).subarray(4);
}

describe('Router', () => {
  it('passes the decoded request and its context to the handler, and encodes the response', () => {
    let seen: unknown;
    const heartbeat = defineHandler(apis.heartbeat, () => (request, context, respond) => {
      seen = { ...request, clientId: context.clientId, version: context.apiVersion };
      respond({ errorCode: 27 });
    });
    const { exchange, router, released } = scenario([heartbeat], heartbeatFrame());
    router.begin(exchange);
    expect(seen).toMatchObject({ groupId: 'g', memberId: 'm', clientId: 'client', version: 3 });
    const frame = bytesOf(exchange).subarray(4);
    expect(decodeResponse(apis.heartbeat, 3, frame)).toMatchObject({
      correlationId: 42,
      body: { errorCode: 27 },
    });
    expect(released()).toBe(1);
  });

  it('notifies the handler when its response has been sent, so that it can release the memory', () => {
    let isSent = false;
    const heartbeat = defineHandler(apis.heartbeat, () => (_request, context, respond) => {
      context.onSent(() => (isSent = true));
      respond({ errorCode: 0 });
    });
    const { exchange, router } = scenario([heartbeat], heartbeatFrame());
    router.begin(exchange);
    expect(isSent).toBe(false);
    exchange.finished();
    expect(isSent).toBe(true);
  });

  it('closes the connection if the handler throws, logs the reason, and releases the memory', () => {
    const heartbeat = defineHandler(apis.heartbeat, () => () => {
      throw new TypeError('a defect');
    });
    const { connection, exchange, router, lines, released } = scenario([heartbeat], heartbeatFrame());
    router.begin(exchange);
    expect(connection.closedBecause).toBe('request failed');
    expect(lines.join('')).toContain('a defect');
    expect(released()).toBe(1);
  });

  it('closes the connection if a response cannot be encoded in the requested version', () => {
    const heartbeat = defineHandler(apis.heartbeat, () => (_request, _context, respond) => {
      respond({ errorCode: 1_000_000 });
    });
    const { connection, exchange, router } = scenario([heartbeat], heartbeatFrame());
    router.begin(exchange);
    expect(connection.closedBecause).toContain('VALUE_OUT_OF_RANGE');
    expect(bytesOf(exchange)).toHaveLength(0);
  });

  it('sends one response and logs a second one', () => {
    const heartbeat = defineHandler(apis.heartbeat, () => (_request, _context, respond) => {
      respond({ errorCode: 0 });
      respond({ errorCode: 1 });
    });
    const { exchange, router, lines } = scenario([heartbeat], heartbeatFrame());
    router.begin(exchange);
    const frame = bytesOf(exchange).subarray(4);
    expect(decodeResponse(apis.heartbeat, 3, frame).body.errorCode).toBe(0);
    expect(lines.join('')).toContain('twice');
  });
});
