import { ErrorCode } from '@seatlog/kafka-protocol';
import { retryPauseMs } from '../../backoff.ts';
import { brokerError } from '../../broker-error.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { publishRetry, rebalanceChannel } from '../../diagnostics.ts';
import { asClientError, KafkaClientError } from '../../errors.ts';
import type { BrokerConnection } from '../../network/broker-connection.ts';
import type { Cancel } from '../../ports.ts';
import type { ConsumerSettings } from '../consumer-options.ts';
import type { Coordinator } from './coordinator.ts';
import type { MemberState } from './group-events.ts';
import type { TopicPartition } from '../types.ts';

/** Long enough to find a coordinator that has moved since the last heartbeat. */
const LEAVE_RETRY_MS = 2000;

export const MEMBERSHIP_LOST: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.GROUP_ID_NOT_FOUND,
]);

export interface GroupSessionListener {
  /** Partitions are revoked or lost. Resolves when no batch of them is in progress and the callback has finished. */
  revoke(partitions: readonly TopicPartition[], isLost: boolean): Promise<void>;
  /** Partitions are assigned. Resolves when the callback has finished. */
  assign(partitions: readonly TopicPartition[]): Promise<void>;
  onError(error: KafkaClientError): void;
  /** An error that does not end the membership. */
  onWarning(error: KafkaClientError): void;
  /** The member has left the group, or never joined it. */
  onLeft(): void;
}

export interface MemberView {
  readonly state: MemberState;
  readonly memberId: string;
  /** Generation or member epoch; -1 while the consumer is not a member. */
  readonly generation: number;
  owns(partition: TopicPartition): boolean;
}

/** Membership with either protocol. Runs in the background from `start()` to `close()`, independent of the loop. */
export abstract class MemberSession {
  protected readonly cluster: Cluster;
  protected readonly coordinator: Coordinator;
  protected readonly settings: ConsumerSettings;
  protected readonly groupId: string;
  protected readonly topics: readonly string[];
  protected readonly purpose: string;
  protected readonly listener: GroupSessionListener;
  readonly #stopListening: () => void;
  #cancelPollCheck: Cancel | null = null;
  #lastHeartbeatAt: number | null = null;
  #lastPollAt: number;
  #isBusy = false;

  constructor(
    cluster: Cluster,
    coordinator: Coordinator,
    settings: ConsumerSettings & { readonly groupId: string },
    topics: readonly string[],
    purpose: string,
    listener: GroupSessionListener,
  ) {
    this.cluster = cluster;
    this.coordinator = coordinator;
    this.settings = settings;
    this.groupId = settings.groupId;
    this.topics = topics;
    this.purpose = purpose;
    this.listener = listener;
    this.#lastPollAt = cluster.settings.ports.clock.monotonic();
    this.#stopListening = cluster.onMetadata((failure) => {
      // A denied topic has no partitions, so no fetch would report the error.
      const code = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      const denied = topics.find((name) => cluster.metadata.topic(name)?.errorCode === code);
      if (failure === null && denied !== undefined) listener.onError(brokerError(code, { summary: `topic ${denied}` }));
      this.onMetadata();
    });
  }

  /** Milliseconds since the last heartbeat response or join; null before the first. */
  get sinceHeartbeatMs(): number | null {
    if (this.#lastHeartbeatAt === null) return null;
    return this.cluster.settings.ports.clock.monotonic() - this.#lastHeartbeatAt;
  }

  start(): void {
    this.#armPollCheck();
  }

  /** Reports that the loop has polled. `isBusy` is true if it received records and is processing them. */
  polled(isBusy: boolean): void {
    this.#isBusy = isBusy;
    this.#lastPollAt = this.cluster.settings.ports.clock.monotonic();
    this.onPolled();
  }

  /** Restarts `maxPollIntervalMs` during a poll. */
  progressed(): void {
    this.#lastPollAt = this.cluster.settings.ports.clock.monotonic();
  }

  /** Ends the heartbeats. If the member has not left its group, the coordinator removes it at the session timeout. */
  stop(): void {
    this.#stopListening();
    this.#cancelPollCheck?.();
  }

  abstract get member(): MemberView;

  /** Revokes all partitions and leaves the group. */
  abstract close(): void;

  /** Handles the error of a commit with this generation. Returns whether a retry can succeed. */
  abstract canRetryCommit(errorCode: number, generation: number): boolean;

  protected abstract onMetadata(): void;

  protected abstract onPollOverdue(): void;

  protected abstract onPolled(): void;

  /** Forgets the coordinator, and returns the pause before the next attempt in milliseconds. */
  protected prepareRetry(failures: number, code: string): number {
    const { clientId, ports, retryBackoff } = this.cluster.settings;
    publishRetry(clientId, 'group', code, failures);
    this.coordinator.markUnknown();
    return retryPauseMs(retryBackoff, failures, ports.random.fraction());
  }

  /** Sends the request that ends the membership, also to a new coordinator. `send` returns its error code. */
  protected async sendLeave(purpose: string, send: (connection: BrokerConnection) => Promise<number>): Promise<void> {
    const deadline = this.cluster.settings.ports.clock.monotonic() + LEAVE_RETRY_MS;
    try {
      await this.coordinator.retry(purpose, { deadline }, async (connection) => {
        const errorCode = await send(connection);
        if (errorCode === ErrorCode.NONE || MEMBERSHIP_LOST.has(errorCode)) return;
        throw brokerError(errorCode, { summary: `group ${this.groupId}: leaving failed` });
      });
    } catch (cause) {
      // The coordinator removes the member at the session timeout.
      this.listener.onWarning(asClientError(cause));
    }
  }

  #armPollCheck(): void {
    const { clock, timers } = this.cluster.settings.ports;
    const { maxPollIntervalMs } = this.settings;
    const remainingMs = this.#isBusy ? this.#lastPollAt + maxPollIntervalMs - clock.monotonic() : maxPollIntervalMs;
    this.#cancelPollCheck = timers.schedule(Math.max(remainingMs, 1), () => {
      const isOverdue = this.#isBusy && clock.monotonic() - this.#lastPollAt >= maxPollIntervalMs;
      if (isOverdue) {
        // Report it once; the next poll resets it.
        this.#isBusy = false;
        this.onPollOverdue();
      }
      this.#armPollCheck();
    });
  }

  protected recordContact(): void {
    this.#lastHeartbeatAt = this.cluster.settings.ports.clock.monotonic();
  }

  protected publishEvent(
    event: 'revoked' | 'assigned' | 'lost' | 'joining',
    partitions: readonly TopicPartition[],
  ): void {
    const { memberId, generation } = this.member;
    const { clientId } = this.cluster.settings;
    rebalanceChannel.publish({ clientId, groupId: this.groupId, memberId, generation, event, partitions });
  }
}

export function callbackFailed(cause: unknown): KafkaClientError {
  if (cause instanceof KafkaClientError) return cause;
  return new KafkaClientError('REBALANCE_CALLBACK_FAILED', 'onAssigned, onRevoked or onLost threw an error', {
    retriable: false,
    hint: 'see `cause`',
    cause,
  });
}
