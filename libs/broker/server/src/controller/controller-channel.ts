/**
 * Sends a broker's requests to the active controller.
 *
 * `done` is called exactly once and never before `send` returns. It gets the response, or the reason of the last
 * failure when the request times out. If there is no controller, or it has resigned or cannot be reached, the request
 * is retried: immediately when the quorum elects another leader, otherwise with exponential backoff. The controller may
 * therefore execute a request more than once. `wasRetried` reports this to `done`.
 *
 * If the active controller runs in this process, requests bypass the network.
 */
import { type Api, ErrorCode } from '@seatlog/kafka-protocol';
import { backoffMs, type Cancel, type Clock, type Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { PeerChannel, PeerOutcome } from '../network/peer-channel.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';
import type { ControllerRequests } from './controller-requests.ts';
import type { LocalController } from './local-controller.ts';

/** Maximum number of requests in flight; further ones fail immediately. */
export const MAX_CONTROLLER_REQUESTS = 1000;
const INITIAL_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 1000;
/** Timeout of one attempt, unless the request's own timeout ends earlier. */
const ATTEMPT_TIMEOUT_MS = 30_000;

export interface ControllerChannelOptions {
  /** Name of the channel in log lines. */
  readonly name: string;
  readonly quorum: MetadataQuorum;
  /** Not shared with other channels, because this one disconnects and closes it. */
  readonly peers: PeerChannel;
  /** The controller of this process; null on a node without the controller role. */
  readonly local: LocalController | null;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

interface PendingControllerRequest {
  readonly apiName: string;
  readonly deadline: number;
  /** Sends the request once, with the given timeout. `done` may be called synchronously. */
  readonly attempt: (peer: ControllerTarget, timeoutMs: number, done: (outcome: AttemptOutcome) => void) => void;
  readonly fail: (reason: string) => void;
  attempts: number;
  /** Controller of the current attempt; null if none is in flight. */
  target: ControllerTarget | null;
  cancelBackoff: Cancel | null;
  lastReason: string;
}

type AttemptOutcome = { readonly type: 'over' } | { readonly type: 'again'; readonly reason: string };

type ControllerTarget =
  | { readonly type: 'here'; readonly controller: LocalController }
  | { readonly type: 'peer'; readonly id: number; readonly host: string; readonly port: number };

export class ControllerChannel implements ControllerRequests {
  readonly #options: ControllerChannelOptions;
  readonly #pending = new Set<PendingControllerRequest>();
  readonly #unsubscribers: readonly (() => void)[];
  #isClosed = false;

  constructor(options: ControllerChannelOptions) {
    this.#options = options;
    const { quorum } = options;
    this.#unsubscribers = [
      quorum.onLeaderChange(() => this.#onControllerChange()),
      quorum.onTerm({ termBegan: () => this.#onControllerChange(), termEnded: () => {} }),
    ];
  }

  send<Response extends object, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    { timeoutMs }: { readonly timeoutMs: number },
    done: (outcome: PeerOutcome<Response>, wasRetried?: boolean) => void,
  ): void {
    const { timers, clock, peers } = this.#options;
    const rejection = this.#isClosed
      ? 'the node is shutting down'
      : this.#pending.size >= MAX_CONTROLLER_REQUESTS
        ? `${MAX_CONTROLLER_REQUESTS} requests are already waiting for the controller`
        : null;
    if (rejection !== null) {
      timers.schedule(0, () => done({ type: 'failed', reason: rejection }));
      return;
    }
    const classify = (outcome: PeerOutcome<Response>): AttemptOutcome => {
      if (outcome.type === 'failed') return { type: 'again', reason: outcome.reason };
      if (isNotController(outcome.response)) return { type: 'again', reason: 'the node is not the active controller' };
      done(outcome, sentCount > 1);
      return { type: 'over' };
    };
    let sentCount = 0;
    const request: PendingControllerRequest = {
      apiName: api.name,
      deadline: clock.monotonic() + timeoutMs,
      attempt: (target, time, onAttempted) => {
        const onOutcome = (outcome: PeerOutcome<Response>): void => {
          // Ignore the response to an abandoned attempt.
          if (request.target === target) onAttempted(classify(outcome));
        };
        sentCount += 1;
        if (target.type === 'here') target.controller.send(api, version, body, onOutcome);
        else peers.send(target, api, version, body, { timeoutMs: time }, onOutcome);
      },
      fail: (reason) => done({ type: 'failed', reason }),
      attempts: 0,
      target: null,
      cancelBackoff: null,
      lastReason: 'no active controller is known',
    };
    this.#pending.add(request);
    request.cancelBackoff = timers.schedule(0, () => this.#attempt(request));
  }

  /** Fails all waiting requests. */
  close(): void {
    this.#isClosed = true;
    for (const unsubscribe of this.#unsubscribers) unsubscribe();
    for (const request of [...this.#pending]) this.#abort(request, 'the node is shutting down');
    this.#options.peers.close();
  }

  #attempt(request: PendingControllerRequest): void {
    request.cancelBackoff?.();
    request.cancelBackoff = null;
    const remaining = request.deadline - this.#options.clock.monotonic();
    if (remaining <= 0) return this.#abort(request, request.lastReason);
    const target = this.#controller();
    if (target === null) return this.#retryLater(request, remaining);
    request.target = target;
    request.attempt(target, Math.min(remaining, ATTEMPT_TIMEOUT_MS), (outcome) => {
      request.target = null;
      if (outcome.type === 'over') this.#pending.delete(request);
      else if (this.#pending.has(request)) {
        request.lastReason = outcome.reason;
        this.#retryLater(request, request.deadline - this.#options.clock.monotonic());
      }
    });
  }

  #retryLater(request: PendingControllerRequest, remaining: number): void {
    if (remaining <= 0) return this.#abort(request, request.lastReason);
    const pauseMs = backoffMs(request.attempts, INITIAL_BACKOFF_MS, Math.min(MAX_BACKOFF_MS, remaining));
    request.attempts += 1;
    request.cancelBackoff = this.#options.timers.schedule(pauseMs, () => this.#attempt(request));
  }

  /** Resends all requests to the new controller, including those in flight to the previous one. */
  #onControllerChange(): void {
    const controller = this.#controller();
    if (controller === null) return;
    for (const request of [...this.#pending]) {
      const { target } = request;
      if (target !== null && isSameController(target, controller)) continue;
      request.target = null;
      request.attempts = 0;
      if (target?.type === 'peer') this.#options.peers.disconnect(target.id);
      request.cancelBackoff?.();
      request.cancelBackoff = this.#options.timers.schedule(0, () => this.#attempt(request));
    }
  }

  #abort(request: PendingControllerRequest, reason: string): void {
    request.cancelBackoff?.();
    request.target = null;
    if (!this.#pending.delete(request)) return;
    this.#options.log.warn('No response from the active controller', {
      channel: this.#options.name,
      request: request.apiName,
      reason,
    });
    request.fail(reason);
  }

  #controller(): ControllerTarget | null {
    const { quorum, local } = this.#options;
    if (local !== null && quorum.term !== null) return { type: 'here', controller: local };
    const voter = quorum.voters.find(({ id }) => id === quorum.leader.id);
    if (voter === undefined || voter.id === quorum.nodeId) return null;
    return { type: 'peer', id: voter.id, host: voter.host, port: voter.port };
  }
}

function isSameController(one: ControllerTarget, other: ControllerTarget): boolean {
  if (one.type === 'here' || other.type === 'here') return one.type === other.type;
  return one.id === other.id;
}

/** Checks only the top-level error code, because individual results may contain NOT_CONTROLLER for other reasons. */
function isNotController(response: object): boolean {
  return 'errorCode' in response && response.errorCode === ErrorCode.NOT_CONTROLLER;
}
