/**
 * In-process Kafka cluster behind the `Connector` port, for tests. Its brokers speak the wire protocol on a virtual
 * clock. Tests can intercept each request and change each response.
 */
import {
  decodeRequestBody,
  decodeRequestHeader,
  encodeResponse,
  FrameSplitter,
  type AnyApi,
  type Api,
  type RequestOf,
} from '@seatlog/kafka-protocol';
import type { Connector, Link, LinkEvents } from '../ports.ts';
import { scriptedHandlers, type ScriptedHandlers } from './scripted-handlers.ts';
import { ScriptedGroup } from './scripted-group.ts';
import { ScriptedPartition } from './scripted-partition.ts';
import type { MockTime } from './mock-time.ts';

/** What happens to a request: it is handled, lost, or handled without a response. `close` closes the connection. */
export type RequestAction =
  | 'handle'
  | 'drop-request'
  | 'close-before'
  | 'close-after'
  | 'drop-response'
  /** Responds with this body and does not handle the request. */
  | { readonly response: unknown }
  /** Handles the request and changes the response. */
  | { readonly alter: (response: unknown) => unknown };

export interface SeenRequest {
  readonly brokerId: number;
  readonly api: AnyApi;
  readonly version: number;
  readonly body: unknown;
}

export interface ScriptedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: ScriptedPartition[];
  internal: boolean;
}

export class ScriptedCluster {
  readonly mockTime: MockTime;
  readonly brokerIds: readonly number[];
  readonly topics = new Map<string, ScriptedTopic>();
  readonly requests: SeenRequest[] = [];
  readonly handlers: ScriptedHandlers;
  readonly down = new Set<number>();
  /** Brokers that neither respond nor close or refuse a connection. The metadata lists them until they are `down` too. */
  readonly silent = new Set<number>();
  /** Brokers that refuse new connections, while the metadata still lists them. */
  readonly refusing = new Set<number>();
  readonly group = new ScriptedGroup();
  readonly connector: Connector;
  /** Offers other versions of an API to new connections, or none. */
  readonly maxVersions = new Map<AnyApi, number | null>();
  readonly features = new Map<string, number>();
  readonly #scripts = new Map<AnyApi, (body: never) => RequestAction>();
  onRequest: (request: SeenRequest) => RequestAction = ({ api, body }) =>
    this.#scripts.get(api)?.(body as never) ?? 'handle';
  latencyMs = 1;
  readonly #connections = new Set<ScriptedConnection>();

  constructor(mockTime: MockTime, brokerCount = 1) {
    this.mockTime = mockTime;
    this.brokerIds = Array.from({ length: brokerCount }, (_, index) => index + 1);
    this.handlers = scriptedHandlers(this);
    this.connector = { open: (host, _port, events) => this.#open(host, events) };
  }

  createTopic(name: string, partitionCount: number): ScriptedTopic {
    const id = Buffer.alloc(16);
    id.writeInt32BE(this.topics.size + 1, 12);
    const topic: ScriptedTopic = {
      name,
      topicId: id.toString('base64url'),
      internal: false,
      partitions: [],
    };
    this.topics.set(name, topic);
    for (let partition = 0; partition < partitionCount; partition++) this.addPartition(name);
    return topic;
  }

  addPartition(topic: string): void {
    const partitions = this.topics.get(topic)?.partitions ?? [];
    partitions.push(new ScriptedPartition(this.brokerIds[partitions.length % this.brokerIds.length] as number));
  }

  partition(topic: string, partition: number): ScriptedPartition {
    const found = this.topics.get(topic)?.partitions[partition];
    if (found === undefined) throw new Error(`the script has no ${topic}-${partition}`);
    return found;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** Offers an API, and decides what happens to its requests. It has no effect once `onRequest` is replaced. */
  script<A extends AnyApi>(api: A, action: (body: RequestOf<A>) => RequestAction): void {
    if (!this.maxVersions.has(api)) this.maxVersions.set(api, api.maxVersion);
    this.#scripts.set(api, action);
  }

  /** Responds to each request of an API with the next response, and to further ones with the last. */
  respond(api: AnyApi, ...responses: readonly unknown[]): void {
    let count = 0;
    this.script(api, () => ({ response: responses[Math.min(count++, responses.length - 1)] }));
  }

  bodiesOf<A extends AnyApi>(api: A): RequestOf<A>[] {
    return this.requests.filter((request) => request.api === api).map(({ body }) => body as RequestOf<A>);
  }

  countOf(apiName: string): number {
    return this.requests.filter(({ api }) => api.name === apiName).length;
  }

  /** Closes the connections of the broker and refuses new ones. */
  stop(brokerId: number): void {
    this.down.add(brokerId);
    this.disconnect(brokerId);
  }

  start(brokerId: number): void {
    this.down.delete(brokerId);
  }

  disconnect(brokerId: number): void {
    for (const connection of Array.from(this.#connections)) if (connection.brokerId === brokerId) connection.end();
  }

  forget(connection: ScriptedConnection): void {
    this.#connections.delete(connection);
  }

  #open(host: string, events: LinkEvents): Link {
    const brokerId =
      host === 'bootstrap' ? (this.brokerIds.find((id) => !this.down.has(id)) ?? 1) : Number(host.slice(7));
    const connection = new ScriptedConnection(this, brokerId, events);
    if (this.refusing.has(brokerId) || (this.down.has(brokerId) && !this.silent.has(brokerId)))
      this.mockTime.schedule(this.latencyMs, () => connection.end());
    else this.#connections.add(connection);
    return connection;
  }
}

class ScriptedConnection implements Link {
  readonly brokerId: number;
  readonly pendingBytes = 0;
  readonly #cluster: ScriptedCluster;
  readonly #events: LinkEvents;
  readonly #splitter = new FrameSplitter((frame, isBorrowed) => this.#serve(isBorrowed ? Buffer.from(frame) : frame));
  #ended = false;

  constructor(cluster: ScriptedCluster, brokerId: number, events: LinkEvents) {
    this.#cluster = cluster;
    this.brokerId = brokerId;
    this.#events = events;
    cluster.mockTime.schedule(cluster.latencyMs, () => {
      if (!this.#ended && !cluster.down.has(brokerId)) events.connected();
    });
  }

  write(parts: readonly Uint8Array[]): void {
    // Copy the bytes, as a socket would have sent them by now, because the client can reuse its buffers after the
    // response.
    const bytes = Buffer.concat(parts);
    this.#cluster.mockTime.schedule(this.#cluster.latencyMs, () => {
      if (!this.#ended) this.#splitter.receive(bytes);
    });
  }

  destroy(): void {
    this.#ended = true;
    this.#cluster.forget(this);
  }

  end(): void {
    if (this.#ended) return;
    this.destroy();
    this.#events.closed(null);
  }

  #serve(frame: Uint8Array): void {
    if (this.#ended || this.#cluster.silent.has(this.brokerId)) return;
    const header = decodeRequestHeader(frame);
    const { api, apiVersion: version, correlationId } = header;
    if (api === undefined || !header.isSupported) throw new Error(`unsupported ${header.apiKey} v${version}`);
    const body = decodeRequestBody(api, header, frame);
    const request = { brokerId: this.brokerId, api, version, body };
    this.#cluster.requests.push(request);
    const action = this.#cluster.onRequest(request);
    if (action === 'close-before') {
      this.end();
      return;
    }
    if (action === 'drop-request') return;
    const respond = (response: unknown): void => {
      if (response !== null) this.#respond(api, version, correlationId, response);
    };
    if (typeof action === 'object' && 'response' in action) {
      respond(action.response);
      return;
    }
    this.#cluster.handlers.handle(request, (response) => {
      if (typeof action === 'object') respond(action.alter(response));
      else if (action === 'handle') respond(response);
      else if (action === 'close-after') this.end();
    });
  }

  #respond(api: AnyApi, version: number, correlationId: number, response: unknown): void {
    const bytes = Buffer.concat(
      encodeResponse(api as Api<unknown, unknown, never, unknown>, version, correlationId, response),
    );
    this.#cluster.mockTime.schedule(this.#cluster.latencyMs, () => this.#deliver(bytes));
  }

  #deliver(bytes: Uint8Array): void {
    if (this.#cluster.silent.has(this.brokerId)) return;
    for (let position = 0; position < bytes.length && !this.#ended;) {
      const target = this.#events.target();
      const length = Math.min(target.length, bytes.length - position);
      target.set(bytes.subarray(position, position + length));
      position += length;
      this.#events.received(length);
    }
  }
}
