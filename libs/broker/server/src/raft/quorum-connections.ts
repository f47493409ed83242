/**
 * Sends this node's requests to the voters. Fetches have separate connections, because a fetch that waits at the
 * leader blocks all requests behind it, and a vote must not wait.
 */
import { type Api, apis } from '@seatlog/kafka-protocol';
import type { QuorumVoter, ReceivedResponse, SendRequestEffect } from '@seatlog/metadata-quorum';
import type { Clock, Network, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { PeerChannel } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';

export interface QuorumConnectionsOptions {
  readonly nodeId: number;
  readonly voters: readonly QuorumVoter[];
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

/** `response` is null if the request failed. `closed` is true if the connection was refused or closed. */
export type ResponseCallback = (response: ReceivedResponse | null, closed: boolean) => void;

/** Reconnect often: the voters are few and close to each other, and an election should not wait for a backoff. */
const LIMITS = { connectTimeoutMs: 2000, reconnectBackoffMs: 20, reconnectBackoffMaxMs: 200 };

export class QuorumConnections {
  readonly #voters: ReadonlyMap<number, QuorumVoter>;
  readonly #electionChannel: PeerChannel;
  readonly #fetchChannel: PeerChannel;

  constructor({ nodeId, voters, network, clock, timers, log }: QuorumConnectionsOptions) {
    this.#voters = new Map(voters.map((voter) => [voter.id, voter]));
    const shared = { network, clock, timers, log, limits: LIMITS, clientId: `raft-client-${nodeId}` };
    this.#electionChannel = peerChannel({ ...shared, name: 'quorum elections' });
    this.#fetchChannel = peerChannel({ ...shared, name: 'quorum fetches' });
  }

  /** `done` is called exactly once, and never before `send` returns. */
  send(request: SendRequestEffect, done: ResponseCallback): void {
    switch (request.api) {
      case 'vote':
        return this.#sendTo(this.#electionChannel, apis.vote, request, ({ api }, body) => ({ api, body }), done);
      case 'beginQuorumEpoch':
        return this.#sendTo(
          this.#electionChannel,
          apis.beginQuorumEpoch,
          request,
          ({ api }, body) => ({ api, body }),
          done,
        );
      case 'endQuorumEpoch':
        return this.#sendTo(
          this.#electionChannel,
          apis.endQuorumEpoch,
          request,
          ({ api }, body) => ({ api, body }),
          done,
        );
      case 'fetch':
        return this.#sendTo(this.#fetchChannel, apis.fetch, request, ({ api }, body) => ({ api, body }), done);
      case 'fetchSnapshot':
        return this.#sendTo(this.#fetchChannel, apis.fetchSnapshot, request, ({ api }, body) => ({ api, body }), done);
    }
  }

  close(): void {
    this.#electionChannel.close();
    this.#fetchChannel.close();
  }

  #sendTo<Response, RequestIn, Request extends SendRequestEffect & { readonly body: RequestIn }>(
    channel: PeerChannel,
    api: Api<unknown, Response, RequestIn, never>,
    request: Request,
    toReceivedResponse: (request: Request, body: Response) => ReceivedResponse,
    done: ResponseCallback,
  ): void {
    const voter = this.#voters.get(request.to);
    if (voter === undefined) throw new Error(`node ${request.to} is not a voter`);
    const { body, timeoutMs } = request;
    channel.send(voter, api, api.maxVersion, body, { timeoutMs }, (outcome) =>
      outcome.type === 'response'
        ? done(toReceivedResponse(request, outcome.response), false)
        : done(null, outcome.closed === true),
    );
  }
}
