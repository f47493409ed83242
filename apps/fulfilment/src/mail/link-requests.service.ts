import { hash } from 'node:crypto';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { ContactRepository, isOutage, MailRepository } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import type { LinkRequest } from '@seatlog/seat-lock';
import { BackgroundLoop, FailingItems, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { MailDeliveryService } from './mail-delivery.service.ts';
import { countLinkRequest, type MailLimits } from './mail-limits.ts';
import { MailRedis, type MailRedisPart } from './mail-redis.service.ts';

const POLL_INTERVAL_MS = 1000;
const REQUESTS_PER_ROUND = 100;
const MAX_LINKS_PER_MAIL = 50;
/** Requests for one address within such a period cause one mail, also if several processes read them. */
const PERIOD_MS = 60_000;

/** Turns the requests of buyers who have lost their link into mails (E20). */
@Injectable()
export class LinkRequestsService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  readonly #failing = this.#loop.watch(
    new FailingItems({
      name: 'requests for links',
      isOutage,
      onError: (error) => this.logger.warn({ cause: errorMessage(error) }, 'cannot handle a request for links'),
    }),
  );

  constructor(
    @Inject(ContactRepository) private readonly contacts: Pick<ContactRepository, 'findCurrentOrders'>,
    @Inject(MailRepository) private readonly mails: Pick<MailRepository, 'add'>,
    @Inject(MailRedis)
    private readonly redis: MailRedisPart<'linkRequests', 'delete' | 'read'> & MailRedisPart<'mailCounts', 'count'>,
    @Inject(MailDeliveryService) private readonly delivery: Pick<MailDeliveryService, 'wake'>,
    @Inject(CONFIGURATION) private readonly limits: MailLimits,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'lost links',
      run: async (signal) => ((await this.handleWaiting(Date.now(), signal)) >= REQUESTS_PER_ROUND ? 0 : undefined),
      pauseMs: POLL_INTERVAL_MS,
      onError: (error) => this.logger.warn({ cause: errorMessage(error) }, 'cannot handle the requests for links'),
    });
  }

  onModuleDestroy(): void {
    // An interrupted request stays in Redis, so the shutdown does not wait for a slow database.
    void this.#loop.stop();
  }

  /** Returns the number of requests that it has attempted. */
  async handleWaiting(now: number, signal?: AbortSignal): Promise<number> {
    const queue = await this.redis.linkRequests();
    const requests = await queue.read(REQUESTS_PER_ROUND + this.#failing.size);
    let count = 0;
    for (const request of requests) {
      if (signal?.aborted) break;
      // A report must not name the address.
      count += await this.#failing.run([`request ${hash('sha256', JSON.stringify(request)).slice(0, 8)}`], async () => {
        await this.#handle(request, now);
        await queue.delete(request);
      });
    }
    return count;
  }

  async #handle(request: LinkRequest, now: number): Promise<void> {
    const key = `${Math.floor(now / PERIOD_MS)} ${request.email.toLowerCase()}`;
    // PostgreSQL reads 32 hexadecimal digits as a UUID.
    const idOf = (subject: string): string => hash('sha256', `${key} ${subject}`, 'hex').slice(0, 32);
    if (!(await countLinkRequest(await this.redis.mailCounts(), this.limits, idOf('request'), request, now))) return;
    const orders = await this.contacts.findCurrentOrders(request.email, MAX_LINKS_PER_MAIL);
    // The mail about test events stays in the mailbox, so those get one of their own.
    for (const [isTest, group] of Map.groupBy(orders, (order) => order.isTest)) {
      const orderIds = group.map(({ orderId }) => orderId);
      const [orderId = ''] = orderIds;
      await this.mails.add([{ messageId: idOf(String(isTest)), orderId, request: { kind: 'links', orderIds } }]);
      this.delivery.wake();
    }
  }
}
