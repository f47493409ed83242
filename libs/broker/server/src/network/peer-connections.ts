import type { Api } from '@seatlog/kafka-protocol';
import type { Peer, PeerChannel, PeerChannelLimits, PeerChannelOptions, PeerOutcome } from './peer-channel.ts';
import { PeerConnection } from './peer-connection.ts';

export const DEFAULT_LIMITS: PeerChannelLimits = {
  connectTimeoutMs: 10_000,
  reconnectBackoffMs: 50,
  reconnectBackoffMaxMs: 1000,
  maxInFlight: 1000,
  maxResponseBytes: 100 * 1024 * 1024,
};

export function peerChannel(options: PeerChannelOptions): PeerChannel {
  return new PeerConnections(options);
}

class PeerConnections implements PeerChannel {
  readonly #options: PeerChannelOptions;
  readonly #limits: PeerChannelLimits;
  readonly #byPeer = new Map<number, PeerConnection>();
  #isClosed = false;

  constructor(options: PeerChannelOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
  }

  send<Response, RequestIn>(
    peer: Peer,
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    { timeoutMs }: { readonly timeoutMs: number },
    done: (outcome: PeerOutcome<Response>) => void,
  ): void {
    if (this.#isClosed) {
      this.#options.timers.schedule(0, () => done({ type: 'failed', reason: 'the node is shutting down' }));
      return;
    }
    this.#connectionTo(peer).send(api, version, body, timeoutMs, done);
  }

  disconnect(peerId: number): void {
    this.#byPeer.get(peerId)?.close('disconnected');
    this.#byPeer.delete(peerId);
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#byPeer.values()) connection.close('the node is shutting down');
    this.#byPeer.clear();
  }

  #connectionTo(peer: Peer): PeerConnection {
    const existing = this.#byPeer.get(peer.id);
    if (existing !== undefined && existing.peer.host === peer.host && existing.peer.port === peer.port) return existing;
    existing?.close('the address of the node has changed');
    const connection = new PeerConnection(peer, this.#options, this.#limits);
    this.#byPeer.set(peer.id, connection);
    return connection;
  }
}
