/**
 * Refreshes the metadata cache. Runs one refresh at a time, separated by at least the retry backoff, and retries
 * until one succeeds. `request()` returns immediately; listeners are notified after each success and each failure.
 */
import { apis } from '@seatlog/kafka-protocol';
import { type BackoffLimits, retryPauseMs } from '../backoff.ts';
import { publishRetry } from '../diagnostics.ts';
import { asClientError, type KafkaClientError } from '../errors.ts';
import type { BrokerConnection, CallOptions } from '../network/broker-connection.ts';
import type { Cancel, Ports } from '../ports.ts';
import type { MetadataCache, MetadataResponse } from './metadata-cache.ts';
import { topicProblem } from './topic-problem.ts';
import type { TopicUsage } from './topic-usage.ts';
import type { Warnings } from './warnings.ts';

/**
 * Time limit per broker in milliseconds. After it another broker is tried, which is safe because the request only
 * reads.
 */
export const ATTEMPT_TIMEOUT_MS = 5000;
/** If a broker has not responded after this time, another one is asked too. The request is overdue by then. */
const HEDGE_MS = 450;
/** Maximum age of the metadata while a needed topic is missing. No broker notifies a client when the topic is created. */
const MISSING_TOPIC_MAX_AGE_MS = 1000;

export interface RefresherSettings {
  readonly clientId: string;
  readonly retryBackoff: BackoffLimits;
  readonly metadataMaxAgeMs: number;
  readonly allowAutoTopicCreation: boolean;
  readonly ports: Ports;
  readonly warnings: Warnings;
}

export type MetadataListener = (failure: KafkaClientError | null) => void;

interface BrokerMetadata {
  readonly responses: readonly MetadataResponse[];
  /** The topics that the broker was allowed to create. */
  readonly creatable: readonly string[];
}

export class MetadataRefresher {
  readonly #cache: MetadataCache;
  readonly #settings: RefresherSettings;
  readonly #anyConnection: () => Promise<BrokerConnection>;
  readonly #usage: TopicUsage;
  readonly #listeners = new Set<MetadataListener>();
  #isRequested = false;
  #isRunning = false;
  #isClosed = false;
  #failures = 0;
  #lastAttemptAt = -Infinity;
  #cancelPause: Cancel | null = null;
  #cancelMaxAge: Cancel | null = null;
  #cancelHedge: Cancel | null = null;

  constructor(
    cache: MetadataCache,
    usage: TopicUsage,
    settings: RefresherSettings,
    anyConnection: () => Promise<BrokerConnection>,
  ) {
    this.#cache = cache;
    this.#usage = usage;
    this.#settings = settings;
    this.#anyConnection = anyConnection;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  listen(listener: MetadataListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Schedules a refresh. */
  request(): void {
    this.#isRequested = true;
    if (this.#isRunning || this.#isClosed) return;
    this.#isRunning = true;
    void this.#run();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelPause?.();
    this.#cancelMaxAge?.();
    this.#cancelHedge?.();
    this.#listeners.clear();
  }

  /** Never rejects: failures are passed to the listeners. */
  async #run(): Promise<void> {
    while (this.#isRequested && !this.#isClosed) {
      await this.#backOff();
      if (this.#isClosed) return;
      this.#isRequested = false;
      this.#lastAttemptAt = this.#settings.ports.clock.monotonic();
      const failure = await this.#attempt();
      if (this.#isClosed) return;
      if (failure !== null) this.#isRequested = true;
      for (const listener of Array.from(this.#listeners)) listener(failure);
    }
    this.#isRunning = false;
  }

  async #attempt(): Promise<KafkaClientError | null> {
    const { clientId } = this.#settings;
    try {
      const { responses, creatable } = await this.#askAnyBroker();
      for (const response of responses) this.#cache.apply(response);
      this.#usage.onCreationRequested(creatable);
      this.#failures = 0;
      this.#armMaxAge(this.#checkTopics() ? Infinity : MISSING_TOPIC_MAX_AGE_MS);
      return null;
    } catch (cause) {
      this.#failures += 1;
      const error = asClientError(cause);
      publishRetry(clientId, 'metadata', error.code, this.#failures);
      return error;
    }
  }

  /** A hedged request: the first response wins, so a silent broker does not delay the refresh that would replace it. */
  #askAnyBroker(): Promise<BrokerMetadata> {
    const asked = new Set<BrokerConnection>();
    const { promise, resolve, reject } = Promise.withResolvers<BrokerMetadata>();
    let isSettled = false;
    const ask = async (): Promise<void> => {
      if (this.#cache.brokers.size > 1) {
        this.#cancelHedge = this.#settings.ports.timers.schedule(HEDGE_MS, () => void ask().catch(() => {}));
      }
      const connection = await this.#anyConnection();
      if (isSettled || asked.has(connection)) return;
      asked.add(connection);
      await this.#ask(connection).then(resolve, reject);
    };
    ask().catch(reject);
    return promise.finally(() => {
      isSettled = true;
      this.#cancelHedge?.();
    });
  }

  async #ask(connection: BrokerConnection): Promise<BrokerMetadata> {
    const { allowAutoTopicCreation, ports } = this.#settings;
    const { creatable, others } = this.#usage.nextRequest(ports.clock.monotonic());
    const request = (names: readonly string[], mayCreate: boolean): Promise<MetadataResponse> =>
      requestTopics(connection, names, mayCreate, { isRefresh: true });
    // The permission to create covers all topics of a request, so the others need a request of their own.
    const requests =
      allowAutoTopicCreation && creatable.length > 0
        ? [request(creatable, true), ...(others.length > 0 ? [request(others, false)] : [])]
        : [request([...others, ...creatable], false)];
    return { responses: await Promise.all(requests), creatable };
  }

  #backOff(): Promise<void> {
    const { ports, retryBackoff } = this.#settings;
    const pause = retryPauseMs(retryBackoff, this.#failures, ports.random.fraction());
    const wait = this.#lastAttemptAt + pause - ports.clock.monotonic();
    if (wait <= 0) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = ports.timers.schedule(wait, resolve);
      this.#cancelPause = () => {
        cancel();
        resolve();
      };
    });
  }

  /** Reports the problems of the topics that are needed, and returns whether there are none. */
  #checkTopics(): boolean {
    const { warnings } = this.#settings;
    let areUsable = true;
    for (const [name, minPartitions] of this.#usage.held()) {
      const topic = this.#cache.topic(name);
      const problem = topic === undefined ? null : topicProblem(topic, minPartitions);
      if (problem === null) warnings.onSuccess(`topic ${name}`);
      else warnings.onFailure(`topic ${name}`, problem);
      areUsable &&= problem === null;
    }
    return areUsable;
  }

  #armMaxAge(limitMs: number): void {
    const { ports, metadataMaxAgeMs } = this.#settings;
    this.#cancelMaxAge?.();
    this.#cancelMaxAge = ports.timers.schedule(Math.min(metadataMaxAgeMs, limitMs), () => this.request());
  }
}

export function requestTopics(
  connection: BrokerConnection,
  names: readonly string[],
  allowAutoTopicCreation: boolean,
  options: CallOptions = {},
): Promise<MetadataResponse> {
  const topics = names.map((name) => ({ name }));
  return connection.request(
    apis.metadata,
    (version) => ({ topics, ...(version >= 4 ? { allowAutoTopicCreation } : {}) }),
    { timeoutMs: ATTEMPT_TIMEOUT_MS, ...options },
  );
}
