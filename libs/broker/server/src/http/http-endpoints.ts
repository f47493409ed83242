/**
 * HTTP server of a node: `/healthz`, `/readyz`, `/livez`, `/metrics` and `/state`, and on brokers `/events` and
 * `/partitions`. It is read-only, limits connections and request times, and binds the loopback interface by default.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from '../logger.ts';
import type { NodeState } from '../node-options.ts';
import type { LoadProgress } from '../replicas/broker-metadata-publisher.ts';
import type { Shortage } from '@seatlog/commit-log';
import type { BrokerEvents } from './broker-events.ts';

const MAX_CONNECTIONS = 64;
const REQUEST_TIMEOUT_MS = 5000;
const KEEP_ALIVE_MS = 5000;
const MAX_HEADER_BYTES = 8192;
const LOOPBACK = '127.0.0.1';

export interface Health {
  /** True from the end of the startup until the shutdown begins, except while disk space or open files are lacking. */
  readonly ready: boolean;
  readonly state: NodeState;
  readonly loading?: LoadProgress;
  readonly diskFull?: boolean;
  readonly outOfFiles?: boolean;
}

/** Returns the fields of `Health` that name the shortages. */
export function shortageHealth(shortages: readonly (Shortage | null)[]): Pick<Health, 'diskFull' | 'outOfFiles'> {
  return {
    ...(shortages.includes('LOG_OUT_OF_SPACE') ? { diskFull: true } : {}),
    ...(shortages.includes('LOG_OUT_OF_FILES') ? { outOfFiles: true } : {}),
  };
}

export interface HttpHandlers {
  health(): Health;
  /** Whether a broker is in the ISR of all its partitions. */
  readonly isInSync?: () => boolean;
  metrics(): string;
  /** Updates what `health` and `metrics` report. */
  readonly refresh?: (done: () => void) => void;
  state(): object;
  readonly events?: BrokerEvents;
  readonly partitions?: (url: URL) => HttpReply;
}

export interface HttpReply {
  readonly status: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers?: Readonly<Record<string, number>>;
}

export class HttpEndpoints {
  readonly #handlers: HttpHandlers;
  readonly #log: Logger;
  readonly #server: Server;

  constructor(handlers: HttpHandlers, log: Logger) {
    this.#handlers = handlers;
    this.#log = log;
    this.#server = createServer(
      {
        requestTimeout: REQUEST_TIMEOUT_MS,
        headersTimeout: REQUEST_TIMEOUT_MS,
        keepAliveTimeout: KEEP_ALIVE_MS,
        maxHeaderSize: MAX_HEADER_BYTES,
      },
      (request, response) => this.#serve(request, response),
    );
    this.#server.maxConnections = MAX_CONNECTIONS;
  }

  listen(endpoint: { readonly host: string; readonly port: number }): Promise<{ host: string; port: number }> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(endpoint.port, endpoint.host || LOOPBACK, () => {
        this.#server.off('error', reject);
        this.#server.on('error', (error) => this.#log.warn('HTTP server error', { error }));
        // The cast is safe: a TCP server that listens has an AddressInfo; strings belong to pipes, null to unbound
        // servers.
        const { address, port } = this.#server.address() as AddressInfo;
        resolve({ host: address, port });
      });
    });
  }

  close(): void {
    this.#handlers.events?.stop();
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      response.writeHead(405, { allow: 'GET, HEAD' }).end();
      return;
    }
    const address = `http://${request.headers.host ?? LOOPBACK}${request.url}`;
    if (!URL.canParse(address))
      return send(response, jsonReply(400, { detail: 'The URL or the Host header is not valid.' }));
    const url = new URL(address);
    const { refresh } = this.#handlers;
    const respond = (): void => this.#respond(url, request, response);
    if (refresh !== undefined && ['/healthz', '/readyz', '/metrics'].includes(url.pathname)) refresh(respond);
    else respond();
  }

  #respond(url: URL, request: IncomingMessage, response: ServerResponse): void {
    try {
      const { events } = this.#handlers;
      if (url.pathname === '/events' && events !== undefined && request.method === 'GET') {
        events.connect(response, url.searchParams.get('after') ?? request.headersDistinct['last-event-id']?.[0]);
      } else send(response, this.#reply(url));
    } catch (error) {
      this.#log.error('HTTP request failed', { path: url.pathname, error });
      if (!response.headersSent) response.writeHead(500).end();
    }
  }

  #reply(url: URL): HttpReply {
    const { partitions } = this.#handlers;
    if (url.pathname.startsWith('/partitions/') && partitions !== undefined) return partitions(url);
    switch (url.pathname) {
      case '/healthz': {
        const health = this.#handlers.health();
        return jsonReply(health.ready ? 200 : 503, health);
      }
      // A rolling restart waits for this before it stops the next node.
      case '/readyz': {
        const health = this.#handlers.health();
        const ready = health.ready && this.#handlers.isInSync?.() !== false;
        return jsonReply(ready ? 200 : 503, { ...health, ready });
      }
      // A restart frees no space, and loads no partition faster.
      case '/livez':
        return jsonReply(200, { state: this.#handlers.health().state });
      case '/metrics':
        return { status: 200, type: 'text/plain; version=0.0.4; charset=utf-8', body: this.#handlers.metrics() };
      case '/state':
        return jsonReply(200, this.#handlers.state());
      default: {
        const ofBroker = partitions === undefined ? [] : ['/events', '/partitions/'];
        return jsonReply(404, { paths: ['/healthz', '/readyz', '/livez', '/metrics', '/state', ...ofBroker] });
      }
    }
  }
}

export function jsonReply(status: number, value: object): HttpReply {
  return { status, type: 'application/json', body: JSON.stringify(value) };
}

function send(response: ServerResponse, { status, type, body, headers }: HttpReply): void {
  response.writeHead(status, { ...headers, 'content-type': type, 'content-length': Buffer.byteLength(body) }).end(body);
}
