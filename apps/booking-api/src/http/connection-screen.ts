/**
 * Reads a connection before the HTTP parser does, and responds to the requests that an overloaded process refuses anyway.
 * Such a refusal costs a read and a write, which is less than half of a response of Node's server. A connection that is only
 * refused never gets a parser.
 *
 * The screen follows only plain HTTP/1.1 requests. After anything else, the parser gets all further bytes of the connection.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { rejectConnection } from './rejected-requests.ts';

export interface Refusal {
  /** A whole HTTP response. */
  readonly response: Buffer;
  /** Decides when it is sent. Without one, it is sent at once. */
  readonly pacer: { add(send: () => void): void } | null;
}

/** Returns null if the request must be parsed. */
export type Refuse = (method: string, url: string) => Refusal | null;

export interface ScreenOptions {
  /** Attaches Node's HTTP server to the socket. */
  readonly serve: (socket: Socket) => void;
  readonly refuse: Refuse;
  readonly requestTimeoutMs: number;
  readonly keepAliveMs: number;
}

const HEAD = /^([A-Z]+) (\/[!-~]*) HTTP\/1\.1\r\n(?:[\w-]+:[\t -~]*\r\n)*\r\n/;
const FRAMING = /\n(content-length|transfer-encoding|expect|upgrade|connection(?!: keep-alive\r)):([^\r]*)/gi;
const MAX_HEAD_BYTES = 16 * 1024;

export class ConnectionScreen {
  /** The latest response of the HTTP server. */
  response: ServerResponse | null = null;
  readonly #socket: Socket;
  readonly #options: ScreenOptions;
  #parse: ((chunk: Buffer) => void) | null = null;
  /** Bytes of the current request that have not arrived. Not 0 again once the screen has lost the start of a request. */
  #missingBytes = 0;
  #unsent: Buffer | null = null;

  constructor(socket: Socket, options: ScreenOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.on('data', this.#read).on('error', this.#close).on('end', this.#close).on('timeout', this.#timeOut);
    socket.setTimeout(options.requestTimeoutMs);
  }

  readonly #read = (chunk: Buffer): void => {
    this.#sendRefusal();
    if (this.#missingBytes === 0) {
      const head = HEAD.exec(chunk.toString('latin1', 0, MAX_HEAD_BYTES));
      this.#missingBytes = head === null ? Infinity : head[0].length + bodyLength(head[0]);
      if (this.#missingBytes === chunk.length && this.#refuse(head?.[1] ?? '', head?.[2] ?? '')) {
        this.#missingBytes = 0;
        return;
      }
    }
    this.#missingBytes -= chunk.length;
    (this.#parse ??= this.#attachParser())(chunk);
  };

  #refuse(method: string, url: string): boolean {
    const socket = this.#socket;
    // Responses keep the order of their requests, and the server stops reading from a client that reads none.
    const isIdle = this.response?.writableFinished !== false && socket.writable && socket.writableLength === 0;
    const refusal = isIdle && method !== 'HEAD' ? this.#options.refuse(method, url) : null;
    if (refusal === null) return false;
    if (socket.timeout === this.#options.requestTimeoutMs) socket.setTimeout(this.#options.keepAliveMs);
    this.#unsent = refusal.response;
    if (refusal.pacer === null) this.#sendRefusal();
    else refusal.pacer.add(this.#sendRefusal);
    return true;
  }

  readonly #sendRefusal = (): void => {
    if (this.#unsent !== null && this.#socket.writable) this.#socket.write(this.#unsent);
    this.#unsent = null;
  };

  #attachParser(): (chunk: Buffer) => void {
    const socket = this.#socket;
    socket.off('data', this.#read).off('error', this.#close).off('end', this.#close).off('timeout', this.#timeOut);
    this.#options.serve(socket);
    const [parse] = socket.listeners('data') as [(chunk: Buffer) => void];
    // The parser reads from the operating system itself, unless a listener is added after it.
    socket.on('data', this.#read).off('data', parse);
    return parse;
  }

  readonly #close = (): void => void this.#socket.destroy();

  readonly #timeOut = (): void => {
    if (this.#socket.bytesRead > 0) return this.#close();
    rejectConnection(Object.assign(new Error('Request timeout'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' }), this.#socket);
  };
}

/** Returns Infinity unless at most one `Content-Length` determines how the connection continues. */
function bodyLength(head: string): number {
  FRAMING.lastIndex = 0;
  const header = FRAMING.exec(head);
  if (header === null) return 0;
  const [, name = '', value = ''] = header;
  const isPlain = name.toLowerCase() === 'content-length' && /^ \d{1,9}$/.test(value) && !FRAMING.test(head);
  return isPlain ? Number(value) : Infinity;
}
