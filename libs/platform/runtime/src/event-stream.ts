/**
 * Server-sent events for many clients. Each event has the id `<run>.<n>`. `run` is different for every stream,
 * and `n` increases by one, so a client that reconnects with the id of its last event gets only what it missed. If that
 * is no longer stored, it gets a snapshot.
 *
 * Each event is encoded once for all clients. A client that does not read gets nothing more until it has caught up, and
 * then a snapshot.
 */
import { randomUUID } from 'node:crypto';
import type { ServerResponse } from 'node:http';

export interface ServerSentEvent {
  readonly type: string;
  /** Sent as JSON. */
  readonly data: object;
}

export interface EventStreamOptions {
  /** Returns an event with the complete current state. */
  readonly snapshot: () => ServerSentEvent;
}

interface StoredEvent {
  readonly number: number;
  readonly bytes: Buffer;
  readonly at: number;
}

const MAX_UNREAD_BYTES = 256 * 1024;
const HEARTBEAT_MS = 10_000;
/** Clients can continue after an interruption of this length, unless the events exceed `MAX_STORED_BYTES`. */
const STORED_MS = 120_000;
const MAX_STORED_BYTES = 8 * 1024 * 1024;
/** A snapshot may contain the time, by which pages set their countdowns. */
const MAX_SNAPSHOT_AGE_MS = 500;

export class EventStream {
  readonly #run = randomUUID().slice(0, 8);
  readonly #snapshot: () => ServerSentEvent;
  readonly #clients = new Set<ServerResponse>();
  /** Clients with too much unread data. */
  readonly #slowClients = new Set<ServerResponse>();
  readonly #heartbeat = setInterval(() => this.#broadcast(Buffer.from(':\n\n')), HEARTBEAT_MS).unref();
  #events: StoredEvent[] = [];
  #storedBytes = 0;
  #lastNumber = 0;
  #isClosed = false;
  /** Valid until the next event, or until it is too old. */
  #encodedSnapshot: Buffer | null = null;
  #snapshotAt = 0;

  constructor({ snapshot }: EventStreamOptions) {
    this.#snapshot = snapshot;
  }

  get clientCount(): number {
    return this.#clients.size;
  }

  /** Sends an event to all clients. It must describe everything that has changed since the previous one. */
  publish(event: ServerSentEvent): void {
    this.#encodedSnapshot = null;
    this.#lastNumber += 1;
    const bytes = this.#encode(event);
    const at = performance.now();
    this.#events.push({ number: this.#lastNumber, bytes, at });
    this.#storedBytes += bytes.length;
    while (this.#storedBytes > MAX_STORED_BYTES || at - (this.#events[0]?.at ?? at) > STORED_MS) {
      this.#storedBytes -= this.#events.shift()?.bytes.length ?? 0;
    }
    this.#broadcast(bytes);
  }

  /** Sends a snapshot to all clients, for changes that no event describes. */
  publishSnapshot(): void {
    this.#events = [];
    this.#storedBytes = 0;
    this.#lastNumber += 1;
    this.#encodedSnapshot = null;
    this.#broadcast(this.#currentSnapshot());
  }

  /** Adds a client. `after` is the id of the last event that it has received. */
  connect(response: ServerResponse, after?: string): void {
    // Its `close` event may already have been emitted.
    if (response.destroyed) return;
    response.writeHead(200, {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store',
      // Otherwise nginx collects events before it forwards them.
      'x-accel-buffering': 'no',
    });
    response.write(this.#missedSince(after) ?? this.#currentSnapshot());
    if (this.#isClosed) return void response.end();
    this.#clients.add(response);
    response.on('close', () => {
      this.#clients.delete(response);
      this.#slowClients.delete(response);
    });
    response.on('drain', () => {
      if (this.#slowClients.delete(response)) response.write(this.#currentSnapshot());
    });
  }

  /** Ends all connections. Later events are not sent, because a write after the end would emit an error. */
  close(): void {
    clearInterval(this.#heartbeat);
    for (const client of this.#clients) client.end();
    this.#clients.clear();
    this.#slowClients.clear();
    this.#isClosed = true;
  }

  /** Returns null if the events are no longer stored. */
  #missedSince(after = ''): Buffer | null {
    const [run, text] = after.split('.');
    const number = Number(text);
    const missed = this.#events.filter((event) => event.number > number);
    if (run !== this.#run || missed.length !== this.#lastNumber - number) return null;
    return Buffer.concat([...missed.map(({ bytes }) => bytes), Buffer.from(':\n\n')]);
  }

  #currentSnapshot(): Buffer {
    if (this.#encodedSnapshot === null || performance.now() - this.#snapshotAt > MAX_SNAPSHOT_AGE_MS) {
      this.#encodedSnapshot = this.#encode(this.#snapshot());
      this.#snapshotAt = performance.now();
    }
    return this.#encodedSnapshot;
  }

  #encode({ type, data }: ServerSentEvent): Buffer {
    return Buffer.from(`event: ${type}\nid: ${this.#run}.${this.#lastNumber}\ndata: ${JSON.stringify(data)}\n\n`);
  }

  /** Postpones the heartbeat, because any bytes show a client that its connection works. */
  #broadcast(bytes: Buffer): void {
    if (!this.#isClosed) this.#heartbeat.refresh();
    for (const client of this.#clients) {
      if (this.#slowClients.has(client)) continue;
      client.write(bytes);
      if (client.writableLength > MAX_UNREAD_BYTES) this.#slowClients.add(client);
    }
  }
}
