import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import {
  connectRedis,
  LinkRequests,
  MailCounts,
  PendingContacts,
  type RedisClient,
  SentMails,
} from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { MailConfiguration } from './configuration.ts';

const REDIS_TIMEOUT_MS = 5000;

/** One store of `MailRedis`, with the methods that a service needs of it. */
export type MailRedisPart<
  Store extends keyof MailRedis,
  Method extends keyof Awaited<ReturnType<MailRedis[Store]>>,
> = Record<Store, () => Promise<Pick<Awaited<ReturnType<MailRedis[Store]>>, Method>>>;

/** What the mail keeps in Redis. It connects when it is first needed, so that payments do not wait for Redis at the start. */
@Injectable()
export class MailRedis implements OnApplicationShutdown {
  #connecting: Promise<RedisClient> | null = null;

  constructor(@Inject(CONFIGURATION) private readonly configuration: Pick<MailConfiguration, 'REDIS_URL'>) {}

  async ping(): Promise<void> {
    await (await this.#connect()).ping();
  }

  async pendingContacts(): Promise<PendingContacts> {
    return new PendingContacts(await this.#connect());
  }

  async sentMails(): Promise<SentMails> {
    return new SentMails(await this.#connect());
  }

  async mailCounts(): Promise<MailCounts> {
    return new MailCounts(await this.#connect());
  }

  async linkRequests(): Promise<LinkRequests> {
    return new LinkRequests(await this.#connect());
  }

  onApplicationShutdown(): void {
    this.#connecting?.then(
      (redis) => redis.disconnect(),
      () => {},
    );
  }

  #connect(): Promise<RedisClient> {
    const { REDIS_URL: url = '' } = this.configuration;
    this.#connecting ??= connectRedis({ url, clientName: 'mail', commandTimeoutMs: REDIS_TIMEOUT_MS }).catch(
      (error: unknown) => {
        this.#connecting = null;
        throw error;
      },
    );
    return this.#connecting;
  }
}
