/**
 * A connection to a broker for tests. Sends requests in any version, several at a time, or invalid bytes. Matches
 * responses by their order, which the protocol guarantees.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type Api, decodeCorrelationId, decodeResponse, encodeRequest, FrameSplitter } from '@seatlog/kafka-protocol';

const DEADLINE_MS = 60_000;
const SIZE_BYTES = 4;

interface Pending {
  readonly correlationId: number;
  readonly resolve: (frame: Uint8Array) => void;
  readonly reject: (error: Error) => void;
}

export class WireClient implements AsyncDisposable {
  readonly socket: Socket;
  readonly #pending: Pending[] = [];
  #nextCorrelationId = 1;
  #isClosed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    const splitter = new FrameSplitter((frame) => this.#deliver(Uint8Array.from(frame)));
    socket.on('data', (chunk: Buffer) => splitter.receive(chunk));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#isClosed = true;
      for (const { reject } of this.#pending.splice(0)) reject(new Error('the broker closed the connection'));
    });
  }

  static async open(port: number): Promise<WireClient> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return new WireClient(socket);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get outstanding(): number {
    return this.#pending.length;
  }

  async request<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
  ): Promise<Response> {
    const correlationId = this.send(api, version, body);
    return decodeResponse(api, version, await this.responseTo(correlationId)).body;
  }

  send<RequestIn>(api: Api<unknown, unknown, RequestIn, never>, version: number, body: RequestIn): number {
    const correlationId = this.#nextCorrelationId++;
    this.socket.write(Buffer.concat(encodeRequest(api, version, correlationId, 'wire-client', body)));
    return correlationId;
  }

  /** Returns the frame of the next response, which must have this correlation id. */
  responseTo(correlationId: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no response within ${DEADLINE_MS} ms`)), DEADLINE_MS);
      this.#pending.push({
        correlationId,
        resolve: (frame) => {
          clearTimeout(timer);
          resolve(frame);
        },
        reject: (error) => {
          clearTimeout(timer);
          reject(error);
        },
      });
    });
  }

  /** Sends a request with any API key, version and body. */
  sendRaw(apiKey: number, apiVersion: number, body: Uint8Array = new Uint8Array(0)): number {
    const correlationId = this.#nextCorrelationId++;
    const head = Buffer.alloc(SIZE_BYTES + 10);
    head.writeInt32BE(10 + body.length, 0);
    head.writeInt16BE(apiKey, 4);
    head.writeInt16BE(apiVersion, 6);
    head.writeInt32BE(correlationId, 8);
    head.writeInt16BE(-1, 12);
    this.socket.write(Buffer.concat([head, body]));
    return correlationId;
  }

  /** Resolves when the connection is closed or reset. A client that still sends may get either. */
  closed(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) return resolve();
      const timer = setTimeout(() => reject(new Error(`still open after ${DEADLINE_MS} ms`)), DEADLINE_MS);
      this.socket.once('close', () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.socket.destroy();
    await this.closed();
  }

  #deliver(frame: Uint8Array): void {
    const next = this.#pending.shift();
    const responded = decodeCorrelationId(frame);
    if (next === undefined) throw new Error(`unexpected response with correlation id ${responded}`);
    if (next.correlationId === responded) next.resolve(frame);
    else next.reject(new Error(`received the response to ${responded} instead of the one to ${next.correlationId}`));
  }
}
