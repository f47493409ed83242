import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  DatabaseBatches,
  isOutage,
} from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { connectRedis, forgetEvents, PendingContacts, type RedisClient } from '@seatlog/seat-lock';
import { endOf } from '@seatlog/seating-plans/definitions';
import { BackgroundLoop, FailingItems, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { INBOX } from '../seat-endings/seat-ending.service.ts';

const HOUR_MS = 60 * 60 * 1000;
/** Until then, a retry of an order can still get its stored response. */
const KEEP_IN_REDIS_MS = 24 * HOUR_MS;
const MAX_CONTACTS_PER_BATCH = 1000;
/** The primary key of `refunds` refuses a message that is delivered again after this time. */
const KEEP_IN_INBOX_MS = 7 * 24 * HOUR_MS;
const MAX_MESSAGES_PER_BATCH = 20_000;
/** A run after a large event takes minutes, and nobody waits for it. */
const STALL_MS = 15 * 60_000;
const REDIS_TIMEOUT_MS = 30_000;

/** Removes what is no longer needed, at the start and once per hour. Instances can do so at the same time. */
@Injectable()
export class RetentionService implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  readonly #batches = new DatabaseBatches(MAX_CONTACTS_PER_BATCH);
  readonly #failing = this.#loop.watch(
    new FailingItems({
      name: 'contacts to erase',
      isOutage,
      roundMs: HOUR_MS,
      onError: (error, orderId) => this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot erase contact'),
    }),
  );

  constructor(
    @Inject(CatalogueRepository) private readonly catalogue: Pick<CatalogueRepository, 'readAgreedTime' | 'readEvents'>,
    @Inject(ContactRepository) private readonly contacts: Pick<ContactRepository, 'erase' | 'findOrdersOfEvents'>,
    @Inject(CancellationRepository) private readonly cancellations: Pick<CancellationRepository, 'pruneInbox'>,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'ERASE_CONTACTS_AFTER_MS' | 'REDIS_URL'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#repeat('erase contacts', (now, signal) => this.eraseContacts(now, signal));
    this.#repeat('clean Redis', (now, signal) => this.cleanRedis(now, signal));
    this.#repeat('prune inbox', (now, signal) => this.#pruneInbox(now, signal));
  }

  onApplicationShutdown(): Promise<void> {
    return this.shutdown.step('retention', 1000, () => this.#loop.stop());
  }

  async eraseContacts(now: number, signal: AbortSignal): Promise<void> {
    const { ERASE_CONTACTS_AFTER_MS: afterMs } = this.configuration;
    if (afterMs === undefined) return;
    const eventIds = await this.#eventsOverAt(now - afterMs);
    const eraseSome = async (limit: number): Promise<number> => {
      const orderIds = await this.contacts.findOrdersOfEvents(eventIds, limit + this.#failing.size);
      if (orderIds.length > 0) await this.#withRedis((redis) => new PendingContacts(redis).delete(orderIds));
      return this.#failing.run(orderIds, (part) => this.contacts.erase(part));
    };
    let orders = 0;
    while (!signal.aborted) {
      const erased = await this.#batches.run(eraseSome);
      if (erased === 0) break;
      orders += erased;
    }
    if (orders > 0) this.logger.info({ orders }, 'names and addresses erased');
  }

  async cleanRedis(now: number, signal: AbortSignal): Promise<void> {
    const eventIds = await this.#eventsOverAt(now - KEEP_IN_REDIS_MS);
    if (eventIds.length === 0) return;
    await this.#withRedis(async (redis) => {
      const keys = await forgetEvents(redis, new Set(eventIds), signal);
      if (keys > 0) this.logger.info({ keys }, 'finished events removed from Redis');
    });
  }

  async #pruneInbox(now: number, signal: AbortSignal): Promise<void> {
    const batches = new DatabaseBatches(MAX_MESSAGES_PER_BATCH);
    const before = new Date(now - KEEP_IN_INBOX_MS);
    while ((await batches.run((limit) => this.cancellations.pruneInbox(INBOX, before, limit))) > 0)
      signal.throwIfAborted();
  }

  async #withRedis(work: (redis: RedisClient) => Promise<void>): Promise<void> {
    const { REDIS_URL: url } = this.configuration;
    if (url === undefined) return;
    const redis = await connectRedis({ url, clientName: 'retention', commandTimeoutMs: REDIS_TIMEOUT_MS });
    await work(redis).finally(() => redis.disconnect());
  }

  async #eventsOverAt(time: number): Promise<string[]> {
    return (await this.catalogue.readEvents({ includeOver: true }))
      .filter((event) => [endOf(event), event.saleEndsAt, event.refundableUntil].every((end) => end.getTime() <= time))
      .map(({ eventId }) => eventId);
  }

  #repeat(task: string, run: (now: number, signal: AbortSignal) => Promise<void>): void {
    this.#loop.start({
      name: task,
      run: async (signal) => run(await this.catalogue.readAgreedTime(), signal),
      stallMs: STALL_MS,
      pauseMs: HOUR_MS,
      onError: (error) => this.logger.warn({ cause: errorMessage(error), task }, 'retention run failed'),
    });
  }
}
