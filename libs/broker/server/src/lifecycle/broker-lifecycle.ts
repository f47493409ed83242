/**
 * Manages the membership of this broker in the cluster. Executes the effects of `LifecycleMachine` with the controller
 * channel and timers.
 *
 * Call order: `register`; `unfence` once the logs are open and the image that contains the registration is applied,
 * because that image has no leaderships of an earlier process; `beginControlledShutdown`; `stop`. Heartbeats are sent
 * from the registration until `stop`.
 */
import { apis } from '@seatlog/kafka-protocol';
import {
  type BrokerCapacity,
  type BrokerRegistrationRequest,
  randomUuid,
  supportedFeatures,
} from '@seatlog/metadata-quorum';
import type { Cancel, Random, Timers } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import type { Logger } from '../logger.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';
import { hasLostLeader, type LeaderlessLog } from '../replicas/leaderless-logs.ts';
import {
  type LifecycleEffect,
  type LifecycleEvent,
  LifecycleMachine,
  type LifecycleState,
} from './lifecycle-machine.ts';

export const CONTROLLED_SHUTDOWN_TIMEOUT_MS = 15_000;
/** Maximum time that a stopping broker waits without a controller, because all controllers may have stopped too. */
export const NO_CONTROLLER_TIMEOUT_MS = 5000;
const MIN_REQUEST_TIMEOUT_MS = 500;

export interface BrokerLifecycleOptions {
  readonly quorum: MetadataQuorum;
  /** Used only by this class, so that requests that wait for a commit do not delay heartbeats. */
  readonly channel: ControllerRequests;
  readonly config: BrokerConfig;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Logger;
  readonly directoryId: string;
  /** Broker epoch in the clean-shutdown marker; null without a marker. */
  readonly previousBrokerEpoch: number | null;
  /** Sent with each heartbeat, so that the controller can refuse partitions that do not fit. */
  readonly capacity?: () => BrokerCapacity;
  /** Sent with each heartbeat, so that the controller can elect the replica with the most complete log. */
  readonly leaderlessLogs?: () => readonly LeaderlessLog[];
}

interface PendingCall<Value> {
  readonly resolve: (value: Value) => void;
  readonly reject: (error: Error) => void;
}

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions;
  readonly #machine: LifecycleMachine;
  readonly #incarnationId: string;
  readonly #unsubscribe: readonly (() => void)[];
  #endpoints: BrokerRegistrationRequest['endpoints'] = [];
  #registration: PendingCall<number> | null = null;
  #resolveUnfence: (() => void) | null = null;
  #resolveShutdown: (() => void) | null = null;
  #cancelTimer: Cancel | null = null;
  #cancelShutdownTimeout: Cancel | null = null;
  #cancelNoControllerTimeout: Cancel | null = null;
  #isClosed = false;

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
    this.#incarnationId = randomUuid(options.random);
    this.#machine = new LifecycleMachine({
      heartbeatIntervalMs: options.config.values['broker.heartbeat.interval.ms'],
      previousBrokerEpoch: options.previousBrokerEpoch ?? -1,
    });
    this.#unsubscribe = [
      options.quorum.subscribe((image, previous) => {
        this.#imageApplied(image.lastOffset);
        if (hasLostLeader(options.quorum.nodeId, image, previous)) this.sendHeartbeatSoon();
      }),
      options.quorum.onLeaderChange(({ id }) => {
        this.#updateNoControllerTimeout();
        if (id !== -1) this.#step({ type: 'controller-changed' });
      }),
    ];
  }

  get state(): LifecycleState {
    return this.#machine.state;
  }

  get brokerEpoch(): number {
    return this.#machine.brokerEpoch;
  }

  /**
   * Registers with the controller and returns the broker epoch. Retries until the cluster accepts this broker; rejects
   * if it rejects it permanently.
   */
  register(endpoints: BrokerRegistrationRequest['endpoints']): Promise<number> {
    this.#endpoints = endpoints;
    return new Promise((resolve, reject) => {
      this.#registration = { resolve, reject };
      this.#step({ type: 'metadata-applied', offset: this.#options.quorum.image.lastOffset });
      this.#step({ type: 'register' });
    });
  }

  /**
   * Requests to be unfenced; call it when the logs are open. Resolves when the metadata image shows this broker as
   * unfenced.
   */
  unfence(): Promise<void> {
    return new Promise((resolve) => {
      this.#resolveUnfence = resolve;
      this.#step({ type: 'ready' });
      this.#imageApplied(this.#options.quorum.image.lastOffset);
    });
  }

  /**
   * Hands over leaderships. Resolves when the controller permits the shutdown, or after
   * `CONTROLLED_SHUTDOWN_TIMEOUT_MS`.
   */
  beginControlledShutdown(): Promise<void> {
    const isEnabled = this.#options.config.values['controlled.shutdown.enable'];
    if (!isEnabled || this.#isClosed || this.#machine.state === 'stopped') return Promise.resolve();
    return new Promise((resolve) => {
      this.#resolveShutdown = resolve;
      this.#step({ type: 'stop' });
    });
  }

  /** Called when something that the heartbeats report has changed. */
  sendHeartbeatSoon(): void {
    this.#step({ type: 'capacity-changed' });
  }

  stop(): void {
    this.#isClosed = true;
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#cancelTimers();
    this.#registration?.reject(new Error('The broker stopped before it was registered.'));
    this.#registration = null;
    this.#resolveShutdown?.();
    this.#resolveShutdown = null;
  }

  #step(event: LifecycleEvent): void {
    if (this.#isClosed) return;
    for (const effect of this.#machine.step(event)) this.#execute(effect);
  }

  #execute(effect: LifecycleEffect): void {
    const { timers, log } = this.#options;
    switch (effect.type) {
      case 'send-registration':
        return this.#sendRegistration(effect);
      case 'send-heartbeat':
        return this.#sendHeartbeat(effect);
      case 'arm-timer':
        this.#cancelTimer?.();
        this.#cancelTimer = timers.schedule(effect.delayMs, () => this.#step({ type: 'timer-due' }));
        return;
      case 'arm-shutdown-limit':
        this.#cancelShutdownTimeout = timers.schedule(CONTROLLED_SHUTDOWN_TIMEOUT_MS, () =>
          this.#step({ type: 'shutdown-limit' }),
        );
        return this.#updateNoControllerTimeout();
      case 'registered':
        this.#registration?.resolve(effect.brokerEpoch);
        this.#registration = null;
        return log.info('Registered with the controller', {
          brokerEpoch: effect.brokerEpoch,
          incarnationId: this.#incarnationId,
        });
      case 'unfenced':
        return log.info('Broker unfenced', { brokerEpoch: this.brokerEpoch });
      case 'rejected':
        return this.#registrationRejected(effect.message);
      case 'stopped':
        this.#cancelTimers();
        this.#resolveShutdown?.();
        this.#resolveShutdown = null;
        return;
      case 'log':
        return log[effect.level](effect.message, { brokerEpoch: this.brokerEpoch });
    }
  }

  #sendRegistration({ requestId, previousBrokerEpoch }: Extract<LifecycleEffect, { type: 'send-registration' }>): void {
    const { quorum, config, channel, directoryId } = this.#options;
    const request = {
      brokerId: quorum.nodeId,
      clusterId: quorum.clusterId,
      incarnationId: this.#incarnationId,
      listeners: this.#endpoints,
      features: supportedFeatures,
      rack: config.values['broker.rack'],
      logDirs: [directoryId],
      previousBrokerEpoch,
    };
    channel.send(
      apis.brokerRegistration,
      apis.brokerRegistration.maxVersion,
      request,
      this.#requestOptions(),
      (outcome) =>
        this.#step(
          outcome.type === 'response'
            ? { type: 'registration-response', requestId, response: outcome.response }
            : { type: 'request-failed', requestId },
        ),
    );
  }

  #sendHeartbeat(effect: Extract<LifecycleEffect, { type: 'send-heartbeat' }>): void {
    const { quorum, channel } = this.#options;
    const { requestId, brokerEpoch, currentMetadataOffset, wantFence, wantShutDown } = effect;
    const request = {
      brokerId: quorum.nodeId,
      brokerEpoch,
      currentMetadataOffset,
      wantFence,
      wantShutDown,
      offlineLogDirs: [],
      ...this.#options.capacity?.(),
      leaderlessLogs: this.#options.leaderlessLogs?.() ?? null,
    };
    channel.send(apis.brokerHeartbeat, apis.brokerHeartbeat.maxVersion, request, this.#requestOptions(), (outcome) =>
      this.#step(
        outcome.type === 'response'
          ? { type: 'heartbeat-response', requestId, response: outcome.response }
          : { type: 'request-failed', requestId },
      ),
    );
  }

  /** The timeout is short enough that one lost request does not expire the session. */
  #requestOptions(): { readonly timeoutMs: number } {
    const session = this.#options.config.values['broker.session.timeout.ms'];
    return { timeoutMs: Math.max(MIN_REQUEST_TIMEOUT_MS, session / 4) };
  }

  #imageApplied(offset: number): void {
    this.#step({ type: 'metadata-applied', offset });
    const { quorum } = this.#options;
    const registration = quorum.image.brokers.get(quorum.nodeId);
    if (registration?.epoch !== this.brokerEpoch || registration.fenced) return;
    this.#resolveUnfence?.();
    this.#resolveUnfence = null;
  }

  #updateNoControllerTimeout(): void {
    const { quorum, timers } = this.#options;
    if (this.#machine.state !== 'controlled-shutdown' || quorum.leader.id !== -1) {
      this.#cancelNoControllerTimeout?.();
      this.#cancelNoControllerTimeout = null;
      return;
    }
    // Do not restart this timer for a new epoch: elections without a winner raise the epoch repeatedly.
    this.#cancelNoControllerTimeout ??= timers.schedule(NO_CONTROLLER_TIMEOUT_MS, () =>
      this.#step({ type: 'shutdown-limit' }),
    );
  }

  #cancelTimers(): void {
    this.#cancelTimer?.();
    this.#cancelShutdownTimeout?.();
    this.#cancelNoControllerTimeout?.();
  }

  #registrationRejected(message: string): void {
    const error = new Error(`The cluster rejected this broker: ${message}`);
    this.#options.log.error(error.message);
    this.#registration?.reject(error);
    this.#registration = null;
    this.#resolveShutdown?.();
    this.#resolveShutdown = null;
  }
}
