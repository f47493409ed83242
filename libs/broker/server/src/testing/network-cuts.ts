/**
 * Cuts single directions of the network between nodes. An open connection keeps data that is sent into a cut, and
 * delivers it after the cut is healed, like TCP; the end of a connection is delayed in the same way. New connections
 * fail while a direction between the two nodes is cut. Clients are not affected.
 *
 * Connections can also be reset, and an address can stop accepting new ones while the open ones continue. A connection
 * with keepalive times out a second after one of its probes has met a cut.
 */
import type { ByteStream, ConnectAddress, ConnectingReceiver, Network, Timers } from '@seatlog/runtime';

export const nowhere: ByteStream = { resume: () => {}, pause: () => {}, write: () => {}, destroy: () => {} };

const KEEP_ALIVE_MS = 1000;
const CLOSED_PORT = 1;

interface OpenConnection {
  readonly from: number;
  readonly to: number;
  readonly reset: () => void;
}

export class NetworkCuts {
  /** Nodes whose addresses are silent for new connections, as with a full accept queue or a removed container. */
  readonly silent = new Set<number>();
  /** Nodes whose addresses refuse new connections, as while a proxy in front of them restarts. */
  readonly refusing = new Set<number>();
  readonly #timers: Timers;
  readonly #open = new Set<OpenConnection>();
  readonly #cut = new Set<string>();
  /** Data that waits for the cuts to heal, in the order in which it was sent. */
  readonly #delayed: (() => void)[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  cut(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
  }

  /** Cuts both directions between a node and each of the others. */
  isolate(node: number, others: readonly number[]): void {
    for (const other of others) {
      this.cut(node, other);
      this.cut(other, node);
    }
  }

  /** Ends the connections that `isAffected` selects, as a proxy or a firewall does. Both sides see that. */
  reset(isAffected: (from: number, to: number) => boolean): void {
    for (const { from, to, reset } of [...this.#open]) if (isAffected(from, to)) reset();
  }

  heal(): void {
    this.#cut.clear();
    for (const pass of this.#delayed.splice(0)) pass();
  }

  /** Returns the network of one node. `nodeAt` returns the node that owns a port. */
  networkOf(node: number, inner: Network, nodeAt: (port: number) => number): Network {
    return {
      hostname: () => inner.hostname(),
      listen: (address, events) => inner.listen(address, events),
      connect: (address, receiver) => this.#connect(node, nodeAt(address.port), inner, address, receiver),
    };
  }

  #connect(
    node: number,
    other: number,
    inner: Network,
    address: ConnectAddress,
    receiver: ConnectingReceiver,
  ): ByteStream {
    if (this.#isAnyCut(node, other) || this.silent.has(other)) return nowhere;
    let isDestroyed = false;
    const arrives = (action: () => void): void =>
      this.#pass(other, node, () => {
        if (!isDestroyed) action();
      });
    const end = (): void => {
      if (!this.#open.delete(connection)) return;
      arrives(() => {
        isDestroyed = true;
        receiver.ended();
      });
    };
    const connection: OpenConnection = {
      from: node,
      to: other,
      reset: () => {
        stream.destroy();
        end();
      },
    };
    const timeOut = (): void => {
      if (isDestroyed) return;
      outgoing.destroy();
      receiver.ended(true);
    };
    // The end of the connection may be waiting behind a cut, so the probes continue until it has arrived.
    const probe = (): void => {
      if (!isDestroyed) this.#timers.schedule(KEEP_ALIVE_MS, this.#isAnyCut(node, other) ? timeOut : probe);
    };
    const stream = inner.connect(this.refusing.has(other) ? { ...address, port: CLOSED_PORT } : address, {
      memory: () => receiver.memory(),
      received: (memory, length) => {
        if (!this.#isCut(other, node)) return receiver.received(memory, length);
        // `slice` of a Buffer would return a view, and the receiver reuses that memory.
        const bytes = Uint8Array.from(memory.subarray(0, length));
        arrives(() => receiver.received(bytes, length));
      },
      ended: end,
      connected: () => {
        if (!isDestroyed) this.#open.add(connection);
        if (address.keepAlive === true) this.#timers.schedule(KEEP_ALIVE_MS, probe);
        arrives(() => receiver.connected());
      },
      refused: (reason, code) => arrives(() => receiver.refused(reason, code)),
    });
    const outgoing: ByteStream = {
      resume: () => stream.resume(),
      pause: () => stream.pause(),
      write: (parts, bytes, written) => this.#pass(node, other, () => stream.write(parts, bytes, written)),
      destroy: () => {
        isDestroyed = true;
        this.#open.delete(connection);
        this.#pass(node, other, () => stream.destroy());
      },
    };
    return outgoing;
  }

  #pass(from: number, to: number, pass: () => void): void {
    if (this.#isCut(from, to)) this.#delayed.push(pass);
    else pass();
  }

  #isAnyCut(one: number, other: number): boolean {
    return this.#isCut(one, other) || this.#isCut(other, one);
  }

  #isCut(from: number, to: number): boolean {
    return this.#cut.has(`${from}>${to}`);
  }
}
