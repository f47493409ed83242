/**
 * The connections of one buyer, which no other buyer shares. Like a browser, the buyer opens one when it has no idle
 * one. It uses plain sockets, because a client of undici costs more CPU time to create than the shop needs to refuse an
 * order, so a load generator would fall behind before the shop.
 */
import { lookup, type LookupAddress } from 'node:dns';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { TURN_WAIT_MS } from '@seatlog/contracts/queue-progress';
import {
  type ApiRequest,
  type ApiResponse,
  apiResponse,
  type NoResponse,
  noResponse,
  type Transport,
} from './http-client.ts';
import { type ParsedResponse, ResponseParser } from './response-parser.ts';

/** All sockets read into it, and their parsers copy what they keep. That is cheaper than a stream for each. */
const READ_BUFFER = Buffer.allocUnsafe(65_536);

/** What the buyers of one shop have in common: its addresses, and the certificates that they trust. */
export class Destination {
  readonly url: string;
  readonly #url: URL;
  readonly #prefix: string;
  readonly #tls;
  #addresses: LookupAddress[] | null = null;

  constructor(url: string) {
    this.url = url;
    this.#url = new URL(url);
    this.#prefix = this.#url.pathname.replace(/\/$/, '');
    this.#tls = this.#url.protocol === 'https:' ? createSecureContext() : null;
  }

  /** The bytes are only valid during the call of `onBytes`. */
  connect(onBytes: (bytes: Buffer) => void): Socket {
    const host = this.#url.hostname.replace(/^\[|\]$/g, '');
    const port = Number(this.#url.port || (this.#tls === null ? 80 : 443));
    const callback = (length: number): true => {
      onBytes(READ_BUFFER.subarray(0, length));
      return true;
    };
    const options = { host, port, lookup: this.#lookup, onread: { buffer: READ_BUFFER, callback } };
    if (this.#tls === null) return connect(options);
    return connectTls({ ...options, secureContext: this.#tls, ...(isIP(host) === 0 && { servername: host }) });
  }

  /** A reset frees the port at once. After an orderly close, it stays in use for a minute, and a crowd runs out of ports. */
  close(socket: Socket): void {
    if (this.#tls === null && !socket.connecting && !socket.destroyed) socket.resetAndDestroy();
    else socket.destroy();
  }

  format({ method, path, headers = {}, body = '' }: ApiRequest): string {
    let head = `${method} ${this.#prefix}${path} HTTP/1.1\r\nhost: ${this.#url.host}\r\n`;
    for (const name in headers) head += `${name}: ${headers[name]}\r\n`;
    return method === 'GET' ? `${head}\r\n` : `${head}content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
  }

  /** Keeps the first answer of the resolver, because its four threads would otherwise be a queue in front of the shop. */
  readonly #lookup: LookupFunction = (host, { all }, done) => {
    const answer = (found: LookupAddress[]): void =>
      all === true ? done(null, found) : done(null, found[0]?.address ?? '', found[0]?.family);
    if (this.#addresses !== null) return process.nextTick(answer, this.#addresses);
    lookup(host, { all: true }, (error, found) =>
      error === null ? answer((this.#addresses = found)) : done(error, ''),
    );
  };
}

export class OwnConnections implements Transport {
  readonly #destination: Destination;
  readonly #patienceMs: number | (() => number);
  readonly #connections: Connection[] = [];

  /** A request fails with `ETIMEDOUT` if its response is not complete after `patienceMs`, including the time to connect. */
  constructor(destination: Destination, patienceMs: number | (() => number)) {
    this.#destination = destination;
    this.#patienceMs = patienceMs;
  }

  /** Whether the next request uses a connection that an earlier one has opened. */
  get hasIdleConnection(): boolean {
    return this.#connections.find(({ state }) => state !== 'busy')?.state === 'idle';
  }

  send(request: ApiRequest): Promise<ApiResponse | NoResponse> {
    const sentAt = performance.now();
    const index = this.#connections.findIndex(({ state }) => state !== 'busy');
    const found = this.#connections[index];
    const connection = found?.state === 'idle' ? found : new Connection(this.#destination);
    this.#connections[index < 0 ? this.#connections.length : index] = connection;
    const patienceMs = typeof this.#patienceMs === 'number' ? this.#patienceMs : this.#patienceMs();
    // A buyer who asks the shop to wait has that much more patience.
    return connection.send(request, sentAt, patienceMs + (request.headers?.['prefer'] ? TURN_WAIT_MS : 0));
  }

  destroy(): Promise<void> {
    for (const connection of this.#connections) connection.fail({ message: 'the buyer has left' });
    return Promise.resolve();
  }
}

interface Exchange {
  readonly parser: ResponseParser;
  readonly request: ApiRequest;
  readonly sentAt: number;
  readonly timer: NodeJS.Timeout;
  readonly resolve: (response: ApiResponse | NoResponse) => void;
}

/** Has one request in flight at a time. */
class Connection {
  readonly #destination: Destination;
  readonly #socket: Socket;
  #exchange: Exchange | null = null;
  /** Set while the rest of a stream arrives. */
  #onStreamEnd: (() => void) | undefined;
  #isClosed = false;

  constructor(destination: Destination) {
    this.#destination = destination;
    this.#socket = destination.connect((bytes) => this.#read(bytes));
    this.#socket.on('error', (error) => this.fail(error));
    this.#socket.on('end', () => {
      this.#respond(this.#exchange?.parser.end() ?? null);
      this.fail({ message: 'other side closed', code: 'ECONNRESET' });
    });
  }

  get state(): 'idle' | 'busy' | 'closed' {
    return this.#isClosed ? 'closed' : this.#exchange === null && this.#onStreamEnd === undefined ? 'idle' : 'busy';
  }

  send(request: ApiRequest, sentAt: number, patienceMs: number): Promise<ApiResponse | NoResponse> {
    return new Promise((resolve) => {
      const timer = setTimeout(
        () => this.fail({ message: 'the buyer stopped waiting', code: 'ETIMEDOUT' }),
        patienceMs,
      );
      const mode = request.onStreamEnd ? 'stream' : request.discards ? 'discard' : 'keep';
      const parser = new ResponseParser(mode, request.discardsWithHeader);
      this.#exchange = { parser, request, sentAt, timer, resolve };
      this.#socket.write(this.#destination.format(request));
    });
  }

  /** Closes the connection. */
  fail(error: Parameters<typeof noResponse>[0]): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#finish(noResponse(error));
    this.#destination.close(this.#socket);
    this.#onStreamEnd?.();
  }

  #read(bytes: Buffer): void {
    if (this.#onStreamEnd !== undefined) return;
    try {
      // A server may send an error before it closes an idle connection.
      if (this.#exchange === null) throw new Error('the response has no request');
      this.#respond(this.#exchange.parser.add(bytes));
    } catch (error) {
      this.fail(error as Error);
    }
  }

  #respond(response: ParsedResponse | null): void {
    if (response === null || this.#exchange === null) return;
    const { status, headers, body } = response;
    const { request, sentAt } = this.#exchange;
    this.#finish(apiResponse(status, headers, 'content-encoding' in headers ? '' : String(body), sentAt, response));
    if (request.onStreamEnd !== undefined && status < 300) this.#onStreamEnd = request.onStreamEnd;
    else if (headers['connection']?.toLowerCase() === 'close') this.fail({ message: 'other side closed' });
  }

  #finish(response: ApiResponse | NoResponse): void {
    clearTimeout(this.#exchange?.timer);
    this.#exchange?.resolve(response);
    this.#exchange = null;
  }
}
