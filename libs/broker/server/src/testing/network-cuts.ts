/**
 * Cuts single directions of the network between nodes. An open connection keeps data that is sent into a cut, and
 * delivers it after the cut is healed, like TCP; the end of a connection is delayed in the same way. New connections
 * fail while a direction between the two nodes is cut. Clients are not affected.
 *
 * Connections can also be reset, and an address can stop accepting new ones while the open ones continue.
 */
import type { ByteStream, ConnectAddress, ConnectingReceiver, Network } from '@seatlog/runtime';

export const nowhere: ByteStream = { resume: () => {}, pause: () => {}, write: () => {}, destroy: () => {} };

interface OpenConnection {
  readonly from: number;
  readonly to: number;
  readonly reset: () => void;
}

export class NetworkCuts {
  /** Nodes whose addresses are silent for new connections, as with a full accept queue or a removed container. */
  readonly silent = new Set<number>();
  readonly #open = new Set<OpenConnection>();
  readonly #cut = new Set<string>();
  /** Data that waits for the cuts to heal, in the order in which it was sent. */
  readonly #delayed: (() => void)[] = [];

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
    if (this.#isCut(node, other) || this.#isCut(other, node) || this.silent.has(other)) return nowhere;
    let isDestroyed = false;
    const arrives = (action: () => void): void =>
      this.#pass(other, node, () => {
        if (!isDestroyed) action();
      });
    const end = (): void => {
      if (this.#open.delete(connection)) arrives(() => receiver.ended());
    };
    const connection: OpenConnection = {
      from: node,
      to: other,
      reset: () => {
        stream.destroy();
        end();
      },
    };
    const stream = inner.connect(address, {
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
        arrives(() => receiver.connected());
      },
      refused: (reason) => arrives(() => receiver.refused(reason)),
    });
    return {
      resume: () => stream.resume(),
      pause: () => stream.pause(),
      write: (parts, bytes, written) => this.#pass(node, other, () => stream.write(parts, bytes, written)),
      destroy: () => {
        isDestroyed = true;
        this.#open.delete(connection);
        this.#pass(node, other, () => stream.destroy());
      },
    };
  }

  #pass(from: number, to: number, pass: () => void): void {
    if (this.#isCut(from, to)) this.#delayed.push(pass);
    else pass();
  }

  #isCut(from: number, to: number): boolean {
    return this.#cut.has(`${from}>${to}`);
  }
}
