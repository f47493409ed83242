import { type BeforeApplicationShutdown, Dependencies, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';
import type { KafkaClient, PartitionLag, Producer } from '@seatlog/kafka-client';
import { clearInterval, setInterval } from '@seatlog/runtime/real-time';
import { ApplicationPhaseModule } from './application-phase.module.ts';
import { clientTime } from './client-time.ts';
import { HandlerFinder } from './handler-finder.ts';
import { type HandlerProgress, HandlerSubscription } from './handler-subscription.ts';
import { KAFKA_CLIENT, KAFKA_OPTIONS, KAFKA_PRODUCER, type KafkaModuleOptions } from './kafka-options.ts';
import { type BoundHandler, RecordProcessor } from './record-processor.ts';
import { setUpWarnings } from './set-up-warnings.ts';

const DEFAULT_DRAIN_TIMEOUT_MS = 5000;
/** Nest calls no hook when it loads a module lazily or creates an instance later, so those are looked for at this interval. */
const LAZY_MODULE_CHECK_MS = 1000;

/** The consumers of all handlers in the application. */
export class KafkaConsumers implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #logger = new Logger('KafkaConsumer');
  readonly #discovery: DiscoveryService;
  readonly #finder: HandlerFinder;
  readonly #client: KafkaClient;
  readonly #producer: Producer;
  readonly #options: KafkaModuleOptions;
  readonly #subscriptions: HandlerSubscription[] = [];
  readonly #handlers: BoundHandler[] = [];
  readonly #warnings = new Set<string>();
  readonly #problems = new Set<string>();
  #lazyModuleTimer: NodeJS.Timeout | undefined;
  #checkStores: (() => Promise<void>) | undefined;
  #mayStart: (() => boolean) | undefined;
  #stopped: Promise<void> | undefined;

  constructor(
    discovery: DiscoveryService,
    scanner: MetadataScanner,
    client: KafkaClient,
    producer: Producer,
    options: KafkaModuleOptions,
  ) {
    this.#discovery = discovery;
    this.#finder = new HandlerFinder(discovery, scanner, options.enhancers);
    this.#client = client;
    this.#producer = producer;
    this.#options = options;
  }

  onApplicationBootstrap(): void {
    if (this.#options.runHandlers === false) return;
    const application = this.#discovery.getProviders().find(({ token }) => token === ApplicationPhaseModule)
      ?.instance as ApplicationPhaseModule;
    application.beforeDestroy.push(() => this.beforeApplicationShutdown());
    const { onFatalError = rethrow } = this.#options;
    const startNew = async (): Promise<void> => this.#startNew(application, onFatalError);
    this.#startNew(application, onFatalError);
    this.#lazyModuleTimer = setInterval(() => void startNew().catch(onFatalError), LAZY_MODULE_CHECK_MS).unref();
  }

  /** Stops all consumers. A shutdown calls it before the first `onModuleDestroy`, and later calls have no effect. */
  beforeApplicationShutdown(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  /**
   * Throws unless every handler has a consumer that is a stable member of its group and is not stalled. Does not contact a
   * broker.
   */
  checkHealth(): void {
    if (this.#mayStart !== undefined && this.#options.runHandlers !== false)
      throw new Error('the consumers may not start yet');
    if (this.#problems.size > 0) throw new Error([...this.#problems].join('; '));
    for (const subscription of this.#subscriptions) subscription.checkHealth();
  }

  /**
   * Lets a consumer hand its partitions to other members of its group, if its handler waits and `checkStores` keeps
   * rejecting. It joins again when the check passes. The check must settle within a few seconds, and should pass for a
   * store that is only slow. Call this once, before or after the application has started.
   */
  enableHandOver(checkStores: () => Promise<void>): void {
    this.#checkStores = checkStores;
    for (const subscription of this.#subscriptions) subscription.enableHandOver(checkStores);
  }

  /**
   * Keeps the consumers out of their groups until `isAllowed` returns true, which is checked once per second. The other
   * members keep their partitions meanwhile. Call this before the application has started.
   */
  startWhen(isAllowed: () => boolean): void {
    this.#mayStart = isAllowed;
  }

  /** Returns the lag of all assigned partitions. Does not contact a broker. */
  lag(): readonly PartitionLag[] {
    return this.#subscriptions.flatMap((subscription) => subscription.lag());
  }

  /** Returns for each handler what it waits for, and for how long. Does not contact a broker. */
  progress(): readonly HandlerProgress[] {
    return this.#subscriptions.map((subscription) => subscription.progress());
  }

  /**
   * Describes the consumers that hang: a call has not ended within `stallTimeoutMs`, or the consumer has not reached its
   * group for a minute. Only then does it contact the brokers. It rejects if they do not respond, because they may be the
   * cause.
   */
  async findHangs(): Promise<readonly string[]> {
    const hangs = await Promise.all(this.#subscriptions.map((subscription) => subscription.findHang()));
    return hangs.filter((hang) => hang !== null);
  }

  #startNew(application: ApplicationPhaseModule, onFatalError: (error: unknown) => void): void {
    if (this.#mayStart?.() === false) return;
    this.#mayStart = undefined;
    const { handlers, problems } = this.#finder.findNew();
    for (const problem of problems) {
      if (this.#problems.has(problem)) continue;
      this.#problems.add(problem);
      this.#logger.error(problem);
    }
    if (handlers.length === 0) return;
    this.#handlers.push(...handlers);
    this.#warnAboutSetUp();
    const time = clientTime(this.#options.client);
    const subscriptions = handlers.map((handler) => {
      const processor = new RecordProcessor(handler, this.#producer, time, () => application.phase === 'running');
      return new HandlerSubscription(this.#client, handler, processor, time, this.#options);
    });
    this.#subscriptions.push(...subscriptions);
    for (const subscription of subscriptions) subscription.start(onFatalError, this.#checkStores);
  }

  #warnAboutSetUp(): void {
    const modules = this.#discovery
      .getProviders()
      .filter(({ token, instance }) => token === KAFKA_OPTIONS && instance?.runHandlers !== false);
    for (const warning of setUpWarnings(this.#handlers, this.#options.consumer?.groupId, modules.length)) {
      if (!this.#warnings.has(warning)) this.#logger.warn(warning);
      this.#warnings.add(warning);
    }
  }

  async #stop(): Promise<void> {
    clearInterval(this.#lazyModuleTimer);
    const { drainTimeoutMs = DEFAULT_DRAIN_TIMEOUT_MS } = this.#options;
    const stops = this.#subscriptions.map((subscription) => subscription.stop(drainTimeoutMs));
    for (const result of await Promise.allSettled(stops)) {
      if (result.status === 'fulfilled') continue;
      process.exitCode = 1;
      this.#logger.error('consumer did not stop', { error: result.reason });
    }
  }
}

function rethrow(error: unknown): never {
  throw error;
}

Dependencies(DiscoveryService, MetadataScanner, KAFKA_CLIENT, KAFKA_PRODUCER, KAFKA_OPTIONS)(KafkaConsumers);
