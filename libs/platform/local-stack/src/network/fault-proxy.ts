/**
 * A TCP proxy in front of one listener of a node. `NetworkFaults` decides what it forwards.
 *
 * The client id of the first request identifies the client. A single direction between two endpoints can therefore be
 * cut, although all clients connect to the same address, and no privileges on the machine's network are needed.
 * Nothing is forwarded to the node until the client is identified.
 *
 * While the node does not listen, neither does the proxy. A crash therefore looks the same as without a proxy.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { hasCode } from '@seatlog/runtime';
import {
  FrameHeadReader,
  REQUEST_HEAD_BYTES,
  type RequestHead,
  parseRequestHead,
  RESPONSE_HEAD_BYTES,
  parseCorrelationId,
} from './frame-head-reader.ts';
import { type NetworkEndpoint, endpointOfClient, type NetworkFaults } from './network-faults.ts';
import { LinkPipe, type LinkState } from './link-pipe.ts';

/** Counted from the end of a request. In a Produce request, this byte belongs to the last record. */
const CORRUPTED_BYTE = 8;
const RECONNECT_MS = 20;

export interface FaultProxyOptions {
  /** Address on which the proxy listens. Default: 127.0.0.1, like the node. */
  readonly host?: string;
  /** Ports of the proxy and of the node. */
  readonly port: number;
  readonly targetPort: number;
  /** The node that owns the listener. */
  readonly endpoint: NetworkEndpoint;
  readonly faults: NetworkFaults;
}

export class FaultProxy implements AsyncDisposable {
  readonly #options: FaultProxyOptions;
  readonly #server: Server;
  readonly #connections = new Set<ProxiedConnection>();
  readonly #unsubscribe: () => void;
  /** An idle connection to the node, whose end shows that the node may have gone. */
  #watch: Socket | null = null;
  #isClosed = false;

  private constructor(options: FaultProxyOptions) {
    this.#options = options;
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
    this.#unsubscribe = options.faults.subscribe(() => {
      for (const connection of this.#connections) connection.forward();
    });
  }

  static listen(options: FaultProxyOptions): Promise<FaultProxy> {
    const proxy = new FaultProxy(options);
    return new Promise((resolve, reject) => {
      proxy.#server.once('error', reject);
      proxy.#server.once('listening', () => {
        proxy.#server.on('error', () => proxy.#watch?.destroy());
        proxy.#watchNode();
        resolve(proxy);
      });
      proxy.#listen();
    });
  }

  /** Also closes all connections. */
  async close(): Promise<void> {
    this.#unsubscribe();
    this.#isClosed = true;
    this.#watch?.destroy();
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const connection of this.#connections) connection.break();
    await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #listen(): void {
    this.#server.listen(this.#options.port, this.#options.host ?? '127.0.0.1');
  }

  #watchNode(): void {
    if (this.#isClosed) return;
    const watch = connect({ port: this.#options.targetPort, host: '127.0.0.1' }).resume();
    this.#watch = watch;
    watch.on('connect', () => {
      if (!this.#server.listening) this.#listen();
    });
    watch.on('error', (error) => {
      if (!hasCode(error, 'ECONNREFUSED') || !this.#server.listening) return;
      this.#server.close();
      for (const connection of this.#connections) if (!connection.isIdentified) connection.break();
    });
    watch.on('close', () => setTimeout(() => this.#watchNode(), RECONNECT_MS).unref());
  }

  #accept(socket: Socket): void {
    const connection = new ProxiedConnection(socket, this.#options, () => this.#connections.delete(connection));
    this.#connections.add(connection);
  }
}

class ProxiedConnection {
  readonly #options: FaultProxyOptions;
  readonly #client: Socket;
  readonly #onEnd: () => void;
  readonly #requests: LinkPipe;
  #node: Socket | null = null;
  #responses: LinkPipe | null = null;
  #peer: NetworkEndpoint | null = null;
  /** The request whose response will be lost, and the callback for when it is. */
  #lossInProgress: { readonly correlationId: number; readonly onLost: () => void } | null = null;
  /** Position of the byte to corrupt, relative to the current chunk; negative if there is none. */
  #corruptAt = -1;

  constructor(client: Socket, options: FaultProxyOptions, onEnd: () => void) {
    this.#client = client;
    this.#options = options;
    this.#onEnd = onEnd;
    this.#requests = new LinkPipe(
      client,
      () => this.#node,
      () => this.#linkState('requests'),
    );
    const heads = new FrameHeadReader(REQUEST_HEAD_BYTES, (head, end) => this.#onRequest(parseRequestHead(head), end));
    client.on('data', (bytes: Buffer) => {
      heads.push(bytes);
      if (this.#corruptAt >= 0) this.#corrupt(bytes);
      this.#requests.push(bytes);
    });
    client.on('end', () => this.#requests.push(null));
    client.on('error', () => undefined);
    client.on('close', () => this.#clientClosed());
  }

  get isIdentified(): boolean {
    return this.#peer !== null;
  }

  forward(): void {
    this.#requests.forward();
    this.#responses?.forward();
  }

  break(): void {
    this.#requests.close();
    this.#responses?.close();
    this.#client.destroy();
    this.#node?.destroy();
    this.#onEnd();
  }

  #corrupt(chunk: Uint8Array): void {
    const byte = chunk[this.#corruptAt];
    if (byte !== undefined) chunk[this.#corruptAt] = byte ^ 1;
    this.#corruptAt -= chunk.length;
  }

  #onRequest({ apiKey, correlationId, clientId }: RequestHead, frameEnd: number): void {
    const { faults, endpoint } = this.#options;
    if (this.#peer === null) {
      this.#peer = endpointOfClient(clientId);
      this.#connectToNode();
    }
    if (faults.takeCorruption(this.#peer, endpoint, apiKey)) this.#corruptAt = frameEnd - CORRUPTED_BYTE;
    if (this.#lossInProgress !== null) return;
    const onLost = faults.takeLoss(endpoint, this.#peer, apiKey);
    if (onLost !== null) this.#lossInProgress = { correlationId, onLost };
  }

  #connectToNode(): void {
    const node = connect({ port: this.#options.targetPort, host: '127.0.0.1', noDelay: true });
    const responses = new LinkPipe(
      node,
      () => this.#client,
      () => this.#linkState('responses'),
    );
    this.#responses = responses;
    const heads = new FrameHeadReader(RESPONSE_HEAD_BYTES, (head) => this.#onResponse(parseCorrelationId(head)));
    node.on('connect', () => {
      this.#node = node;
      this.#requests.forward();
    });
    node.on('data', (bytes: Buffer) => {
      heads.push(bytes);
      responses.push(bytes);
    });
    node.on('end', () => responses.push(null));
    node.on('error', () => responses.push(null));
    node.on('close', () => responses.push(null));
  }

  #onResponse(correlationId: number): void {
    if (this.#lossInProgress?.correlationId !== correlationId) return;
    const { onLost } = this.#lossInProgress;
    this.break();
    onLost();
  }

  /** The node sees the end of the connection only when the link to it is not cut. */
  #clientClosed(): void {
    this.#responses?.close();
    if (this.#node === null) this.break();
    else {
      this.#requests.push(null);
      this.#node.once('close', () => this.break());
    }
  }

  #linkState(direction: 'requests' | 'responses'): LinkState {
    const { faults, endpoint } = this.#options;
    const peer = this.#peer;
    if (peer === null) return { isCut: true, delayMs: 0 };
    const [from, to] = direction === 'requests' ? [peer, endpoint] : [endpoint, peer];
    return { isCut: faults.isCut(from, to), delayMs: faults.delayOf(from, to) };
  }
}
