/**
 * Sends this node's requests to other nodes, with one connection per node that is opened on demand.
 *
 * `done` is called exactly once per request, and never before `send` returns. It gets the response or the reason for
 * the failure. Requests to the same node are sent in order and pipelined. If a request times out, its connection is
 * closed and all other requests in flight on it fail, so that a late response cannot be mistaken for another one. While
 * a node cannot be reached, the backoff between connection attempts grows; requests that are sent during a backoff wait
 * for its end, up to their own timeout. If the address of a node changes, the next request connects to the new one.
 *
 * `send` throws if `version` cannot encode the body. Requests that must not delay each other need separate channels,
 * because a delayed fetch blocks all requests behind it.
 */
import type { Api, SaslClient } from '@seatlog/kafka-protocol';
import type { Clock, Network, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';

export interface Peer {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

export type PeerOutcome<Response> =
  | { readonly type: 'response'; readonly response: Response }
  /** The request may or may not have been executed. */
  | {
      readonly type: 'failed';
      readonly reason: string;
      /**
       * True if the peer refused or closed the connection. It is probably down, while a peer that times out may only
       * be slow.
       */
      readonly closed?: true;
    };

export interface PeerChannel {
  send<Response, RequestIn>(
    peer: Peer,
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    options: { readonly timeoutMs: number },
    done: (outcome: PeerOutcome<Response>) => void,
  ): void;
  /** Closes the connection to a peer; its requests in flight fail. The next `send` reconnects without a backoff. */
  disconnect(peerId: number): void;
  /** Fails all requests in flight and all later ones. */
  close(): void;
}

/** The network to one listener of other nodes. */
export interface PeerNetwork extends Network {
  /** Set if that listener requires SASL. */
  readonly sasl?: SaslClient | undefined;
}

export interface PeerChannelOptions {
  /** Name of the channel in log lines. */
  readonly name: string;
  readonly clientId: string;
  readonly network: PeerNetwork;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly limits?: Partial<PeerChannelLimits>;
  /**
   * If true, the bytes in a response are valid only until `done` returns, and each connection receives all responses
   * into the same memory. Channels with many large responses need this, because fresh memory for each response keeps
   * the garbage collector busy most of the time. Default false.
   */
  readonly reusesResponseMemory?: boolean;
}

export interface PeerChannelLimits {
  readonly connectTimeoutMs: number;
  /**
   * Backoff after a failed connection attempt. It doubles with each further failure, up to `reconnectBackoffMaxMs`.
   */
  readonly reconnectBackoffMs: number;
  readonly reconnectBackoffMaxMs: number;
  /** Maximum number of requests to one peer, including those that wait for the connection. Further requests fail. */
  readonly maxInFlight: number;
  readonly maxResponseBytes: number;
}
