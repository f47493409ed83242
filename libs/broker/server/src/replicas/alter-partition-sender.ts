/**
 * Sends this broker's ISR proposals to the active controller, and passes the results to the partition leaders.
 * `AlterPartitionManager` decides what to send and when to retry.
 */
import { apis } from '@seatlog/kafka-protocol';
import {
  AlterPartitionManager,
  type AlterPartitionEffect,
  type AlterPartitionEvent,
  type ClusterView,
  type IsrProposal,
  type IsrProposalResult,
} from '@seatlog/replication';
import type { Cancel, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import type { EffectQueue } from './effect-queue.ts';

const ALTER_PARTITION_VERSION = 3;

export interface AlterPartitionSenderOptions {
  readonly nodeId: number;
  readonly cluster: ClusterView;
  readonly effectQueue: EffectQueue;
  readonly timers: Timers;
  readonly log: Logger;
  readonly requestTimeoutMs: number;
  /** Passes the result to the leader of the proposal's partition, if this broker still has it. */
  readonly onResult: (proposal: IsrProposal, result: IsrProposalResult) => void;
}

export class AlterPartitionSender {
  readonly #options: AlterPartitionSenderOptions;
  readonly #manager: AlterPartitionManager;
  #controller: ControllerRequests | null = null;
  #cancelRetry: Cancel | null = null;
  #isStopped = false;

  constructor(options: AlterPartitionSenderOptions) {
    this.#options = options;
    this.#manager = new AlterPartitionManager(options.nodeId, options.cluster);
  }

  /** Until this is called, every request fails and is retried. */
  setController(controller: ControllerRequests): void {
    this.#controller = controller;
  }

  step(event: AlterPartitionEvent): void {
    if (this.#isStopped) return;
    for (const effect of this.#manager.step(event)) this.#execute(effect);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRetry?.();
  }

  #execute(effect: AlterPartitionEffect): void {
    const { timers, log, onResult } = this.#options;
    switch (effect.type) {
      case 'send':
        this.#send(effect.requestId, effect.request);
        return;
      case 'arm-retry':
        this.#cancelRetry = timers.schedule(effect.delayMs, () => this.#handleEvent({ type: 'retry-due' }));
        return;
      case 'complete':
        onResult(effect.proposal, effect.result);
        return;
      case 'log':
        log[effect.level](effect.message);
    }
  }

  #send(requestId: number, request: Extract<AlterPartitionEffect, { type: 'send' }>['request']): void {
    const { timers, requestTimeoutMs } = this.#options;
    if (this.#controller === null) {
      const reason = 'the controller is not known yet';
      timers.schedule(0, () => this.#handleEvent({ type: 'failed', requestId, reason }));
      return;
    }
    this.#controller.send(
      apis.alterPartition,
      ALTER_PARTITION_VERSION,
      request,
      { timeoutMs: requestTimeoutMs },
      (outcome) =>
        this.#handleEvent(
          outcome.type === 'response'
            ? { type: 'response', requestId, response: outcome.response }
            : { type: 'failed', requestId, reason: outcome.reason },
        ),
    );
  }

  #handleEvent(event: AlterPartitionEvent): void {
    this.#options.effectQueue.run(() => this.step(event));
  }
}
