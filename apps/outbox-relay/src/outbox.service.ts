import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { DatabaseBatches, type OutboxMessage, OutboxRepository } from '@seatlog/booking-database';
import { KafkaClientError, type Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { MESSAGE_ID_HEADER, RestoreWatch } from '@seatlog/recovery';
import { backoffMs, errorMessage, withTimeout } from '@seatlog/runtime';
import { type Logger, Progress, toReason } from '@seatlog/service';
import { traceSend } from '@seatlog/service/tracing';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { OutboxMetrics } from './outbox-metrics.ts';

const FIRST_DELAY_MS = 200;
export const MAX_DELAY_MS = 10_000;
/** The messages of an outage wait this long after its end (F74). */
const MAX_OUTAGE_DELAY_MS = 1000;
/**
 * The messages of a dead relay wait for its lease. The lease is short, and is renewed while they are in flight. On a slow
 * database it lasts several batches, up to `LEASE_MS`, because two relays would otherwise take each other's messages.
 */
const LEASE = { minMs: 5000, batches: 6, renewals: 3 };
/** A key that takes longer stays in flight, and a later batch stores its outcome. */
const BATCH_WAIT_MS = 200;
/** No more messages of a topic are claimed while this many batches of it are in flight. */
const MAX_BATCHES_PER_TOPIC = 10;

export interface RelayedBatch {
  readonly claimed: number;
  /** More messages may be waiting. */
  readonly isFull: boolean;
}

/** The claimed messages of one key, from their claim until their outcome is stored. */
interface Publication {
  readonly topic: string;
  readonly messages: readonly OutboxMessage[];
  readonly done: Promise<void>;
  /** When its claim is to be renewed, by `performance.now()`. */
  renewAt: number;
  /** Set when it has ended. */
  outcome?: Outcome;
}

interface Outcome {
  /** How many of the first messages the broker has acknowledged. */
  readonly published: number;
  /** Why the next one has failed. */
  readonly failure?: { readonly error: string; readonly code: string | null; readonly delayMs: number };
}

@Injectable()
export class OutboxService {
  readonly progress = new Progress('publishing');
  readonly #claimant = `relay-${randomUUID()}`;
  readonly #batches: DatabaseBatches;
  /** By topic and key. */
  readonly #inFlight = new Map<string, Publication>();
  /** At the latest claim. Undefined before the first one. */
  #replayId: string | null | undefined;
  #hasSeenAppendTime = false;
  /** How long the latest batch with messages has taken. */
  #batchMs = 0;

  constructor(
    private readonly outbox: OutboxRepository,
    @Inject(RestoreWatch) private readonly watch: Pick<RestoreWatch, 'check'>,
    @InjectKafkaProducer() private readonly producer: Producer,
    private readonly metrics: OutboxMetrics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'BATCH_MAX_MESSAGES' | 'LEASE_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#batches = new DatabaseBatches(configuration.BATCH_MAX_MESSAGES);
  }

  /**
   * Claims messages, publishes them, deletes those that the broker has acknowledged and postpones the rest (T6).
   * Delivery is at least once and in order per key: after a failed message, no later message with the same key is
   * published. Other keys wait neither for a failed message nor for a slow one (T21).
   *
   * A slow database gets smaller batches (T16).
   */
  async relayBatch(): Promise<RelayedBatch> {
    let limit = 0;
    const claimed = await this.#batches.run((allowed) => this.#relay((limit = allowed)));
    return { claimed, isFull: claimed >= limit };
  }

  /** Their claims expire unless another batch follows soon. */
  get hasMessagesInFlight(): boolean {
    return this.#inFlight.size > 0;
  }

  /** Whether no message is waiting, postponed or in flight. This is much cheaper than a claim. */
  async isEmpty(): Promise<boolean> {
    // The first claim starts the evidence of restores, also if it finds no message.
    return this.#replayId !== undefined && this.#inFlight.size === 0 && (await this.outbox.isOutboxEmpty());
  }

  /** Waits for the messages in flight, and stores their outcomes. */
  async finish(): Promise<void> {
    await Promise.all(Array.from(this.#inFlight.values(), ({ done }) => done));
    await this.#storeOutcomes();
  }

  async #relay(limit: number): Promise<number> {
    const startedAt = performance.now();
    const leaseMs = Math.min(
      Math.max(LEASE.minMs, Math.ceil(LEASE.batches * this.#batchMs)),
      this.configuration.LEASE_MS,
    );
    const renewAt = startedAt + leaseMs / LEASE.renewals;
    await this.#storeOutcomes();
    await this.#renewClaims(leaseMs, renewAt);
    const { stored, evidence } = await this.watch.check();
    // A restored database gives the ids of the messages in flight to other messages.
    if (stored.replayId !== this.#replayId) this.#inFlight.clear();
    const messages = await this.outbox.claimOutbox({
      claimant: this.#claimant,
      limit,
      leaseMs,
      maxLeaseMs: this.configuration.LEASE_MS,
      exceptTopics: this.#congestedTopics(),
      seen: Math.max(evidence.publishedAt ?? 0, stored.publishedUntil ?? 0),
    });
    this.#replayId = stored.replayId;
    if (messages.length === 0) return 0;
    const started: Promise<void>[] = [];
    for (const [key, sameKey] of Map.groupBy(messages, ({ topic, recordKey }) => `${topic} ${recordKey}`)) {
      // A key that has outlasted its lease is claimed again, and must not overtake itself.
      if (!this.#inFlight.has(key)) started.push(this.#start(key, sameKey, renewAt));
    }
    await withTimeout(BATCH_WAIT_MS, () => Promise.all(started)).catch(() => {});
    await this.#storeOutcomes();
    this.#batchMs = performance.now() - startedAt;
    return messages.length;
  }

  async #renewClaims(leaseMs: number, renewAt: number): Promise<void> {
    const now = performance.now();
    const due = [...this.#inFlight.values()].filter((publication) => publication.renewAt <= now);
    if (due.length === 0) return;
    const ids = due.flatMap(({ messages }) => messages.map(({ id }) => id));
    await this.outbox.renewOutboxClaims(this.#claimant, ids, leaseMs);
    for (const publication of due) publication.renewAt = renewAt;
  }

  #congestedTopics(): string[] {
    const limit = MAX_BATCHES_PER_TOPIC * this.configuration.BATCH_MAX_MESSAGES;
    return [...Map.groupBy(this.#inFlight.values(), ({ topic }) => topic)]
      .filter(([, publications]) => publications.flatMap(({ messages }) => messages).length >= limit)
      .map(([topic]) => topic);
  }

  #start(key: string, messages: readonly OutboxMessage[], renewAt: number): Promise<void> {
    const done = this.#publishInOrder(messages).then((outcome) => void (publication.outcome = outcome));
    const publication: Publication = { topic: messages[0]?.topic ?? '', messages, done, renewAt };
    this.#inFlight.set(key, publication);
    return done;
  }

  /** Publishes messages with the same key in order, and stops at the first failure. */
  async #publishInOrder(sameKey: readonly OutboxMessage[]): Promise<Outcome> {
    for (const [index, message] of sameKey.entries()) {
      const { messageId, topic, recordKey, payload, attempts, traceContext, timestamp = Date.now() } = message;
      this.progress.begin();
      try {
        const headers = { [MESSAGE_ID_HEADER]: messageId };
        const record = { topic, key: recordKey, value: JSON.stringify(payload), timestamp };
        const written = await traceSend(
          topic,
          (trace) => this.producer.send({ ...record, headers: { ...headers, ...trace } }),
          traceContext,
        );
        this.#hasSeenAppendTime ||= written.timestamp > timestamp;
        this.progress.finish();
      } catch (cause) {
        this.logger.warn(
          { error: cause, messageId, topic, recordKey, attempts },
          'cannot publish message, retrying later',
        );
        const error = toReason(`topic ${topic}: ${errorMessage(cause)}`);
        const code = codeOf(cause);
        const isOutage = cause instanceof KafkaClientError && cause.retriable && code !== 'UNKNOWN_TOPIC_OR_PARTITION';
        const delayMs = backoffMs(attempts, FIRST_DELAY_MS, isOutage ? MAX_OUTAGE_DELAY_MS : MAX_DELAY_MS);
        this.progress.fail(error, delayMs);
        return { published: index, failure: { error, code, delayMs } };
      }
    }
    return { published: sameKey.length };
  }

  /** Outcomes wait while the database is unavailable. */
  async #storeOutcomes(): Promise<void> {
    const ended = [...this.#inFlight].flatMap(([key, { messages, outcome }]) =>
      outcome === undefined ? [] : [{ key, ids: messages.map(({ id }) => id), ...outcome }],
    );
    const published = ended.flatMap(({ ids, published }) => ids.slice(0, published));
    const postponed = ended.flatMap(({ ids, published, failure }) =>
      failure === undefined ? [] : [{ ids: ids.slice(published), ...failure }],
    );
    if (this.#hasSeenAppendTime) await this.outbox.allowForAppendTime(2 * this.configuration.LEASE_MS);
    this.#hasSeenAppendTime = false;
    if (published.length > 0) await this.outbox.deleteFromOutbox(this.#claimant, published);
    if (postponed.length > 0) await this.outbox.postponeOutbox(this.#claimant, postponed);
    for (const { key } of ended) this.#inFlight.delete(key);
    this.metrics.relayed.inc(published.length);
    this.metrics.failed.inc(postponed.flatMap(({ ids }) => ids).length);
  }
}

/** The cause of a timeout says more than the timeout, for example that the topic does not exist. */
function codeOf(error: unknown): string | null {
  return error instanceof KafkaClientError ? (codeOf(error.cause) ?? error.code) : null;
}
