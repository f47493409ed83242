import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
  Optional,
} from '@nestjs/common';
import {
  DatabaseBatches,
  type DueMail,
  isOutage,
  type MailBackground,
  type MailOutcome,
  MailRepository,
  scheduleOf,
  type SettledMail,
  SharedBatches,
  TicketRepository,
  waitForReplay,
} from '@seatlog/booking-database';
import { RestoreWatch } from '@seatlog/recovery';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { SecretWatch } from '@seatlog/booking-database/nest';
import type { MailMessage } from '@seatlog/contracts';
import { errorMessage, retry, systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, Counter, type Logger, Progress, Registry, type Round, toReason } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import { hasRealBuyers, type MailConfiguration } from './configuration.ts';
import type { Order, Shop } from './content.ts';
import { countMail, type MailLimits } from './mail-limits.ts';
import { MailRedis, type MailRedisPart } from './mail-redis.service.ts';
import { delayAfter, MailServer, outcomeOfOutage, SENDERS } from './mail-server.ts';
import { writeMessage } from './messages.ts';
import { isEnding } from './news.ts';

const POLL_INTERVAL_MS = 1000;
/** After a mail has had to wait for its capture, which usually follows at once, the next polls come sooner. */
const QUICK_POLLS = { intervalMs: 100, count: 10 };
/** After it, the mail of a crashed process is sent again. A slower attempt renews its lease. */
const LEASE_MS = 30_000;
const RENEWAL_MS = 10_000;
/** The next mails are written while the senders are busy. */
const IN_FLIGHT_WITH_SERVER = 2 * SENDERS;
/** Mails for the mailbox wait for no server, so more of them can share a statement. */
const MAX_IN_FLIGHT = 500;
/** How long a stop waits for the responses of the mail server, and in all. A shutdown has ten seconds. */
const LAST_RESPONSE_MS = 7000;
const STOP_TIMEOUT_MS = 9000;

type Redis = MailRedisPart<'sentMails', 'add' | 'has' | 'readSchedule' | 'saveSchedule'> &
  MailRedisPart<'mailCounts', 'count' | 'readAddress'>;

interface Stored {
  readonly background: MailBackground;
  /** The orders that the mail names, as far as they have an event and an address. */
  readonly orders: readonly Order[];
}

/** Sends the due mails. Each has its own outcome and retries, so a bad or slow address delays no other mail. */
@Injectable()
export class MailDeliveryService implements OnApplicationBootstrap, OnModuleDestroy, BeforeApplicationShutdown {
  readonly #shop: Shop;
  readonly #limits: MailLimits;
  readonly #server: MailServer | null;
  readonly #attempts: Counter<'outcome'>;
  readonly #loop = new BackgroundLoop();
  readonly #progress = this.#loop.watch(new Progress('mail delivery'));
  /** By the id of their mail. */
  readonly #deliveries = new Map<number, Promise<void>>();
  readonly #claims = new DatabaseBatches(MAX_IN_FLIGHT);
  readonly #reads = new SharedBatches(MAX_IN_FLIGHT, (mails: readonly DueMail[]) => this.#read(mails));
  readonly #saves = new SharedBatches(MAX_IN_FLIGHT, async (outcomes: readonly SettledMail[]) => {
    await this.mails.saveOutcomes(outcomes);
    return outcomes;
  });
  #quickPolls = 0;

  constructor(
    @Inject(MailRepository)
    private readonly mails: Pick<MailRepository, 'claim' | 'readBackgrounds' | 'renew' | 'saveOutcomes'>,
    @Inject(TicketRepository) private readonly tickets: Pick<TicketRepository, 'readOrders'>,
    @Inject(RestoreWatch)
    private readonly watch: Pick<RestoreWatch, 'isCurrent'>,
    @Inject(SecretWatch) private readonly secret: Pick<SecretWatch, 'isShared'>,
    @Inject(MailRedis) private readonly redis: Redis,
    private readonly shutdown: Shutdown,
    registry: Registry,
    @Inject(CONFIGURATION) configuration: MailConfiguration,
    @Inject(LOGGER) private readonly logger: Logger,
    @Optional() @Inject(GiveWayPolicy) private readonly giveWay?: Pick<GiveWayPolicy, 'isActive'>,
  ) {
    const { SHOP_URL: url = '', TOKEN_SECRET: tokenSecret = '', SMTP_URL, MAIL_FROM = '' } = configuration;
    this.#shop = { url, tokenSecret };
    this.#limits = configuration;
    // The mailbox is final, and real buyers must get their mails once the shop has a server.
    this.#server = SMTP_URL === undefined && !hasRealBuyers(configuration) ? null : new MailServer(SMTP_URL, MAIL_FROM);
    this.#attempts = new Counter({
      name: 'seatlog_mail_attempts_total',
      help: 'Attempts to send a mail, by outcome: sent, kept (in the mailbox), skipped, due (again later) or failed.',
      labelNames: ['outcome'],
      registers: [registry],
    });
    // Prometheus does not count the sample that creates a series as an increase.
    for (const outcome of ['sent', 'kept', 'skipped', 'due', 'failed']) this.#attempts.inc({ outcome }, 0);
  }

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'mails',
      isVital: true,
      run: async (_signal, round) => {
        if (this.giveWay?.isActive() === true) return POLL_INTERVAL_MS;
        if ((await this.#startDeliveries(round)) > 0) return 0;
        if (this.#quickPolls-- > 0) return QUICK_POLLS.intervalMs;
        return this.#progress.hasWork ? undefined : 'idle';
      },
      pauseMs: POLL_INTERVAL_MS,
      onError: (error) => this.logger.warn({ cause: errorMessage(error) }, 'cannot read the due mails'),
    });
  }

  /** The last mails finish while the rest of the service stops. */
  onModuleDestroy(): void {
    void this.#loop.stop();
    this.#server?.close(LAST_RESPONSE_MS);
  }

  /** Their outcomes need Redis and the database, which close after this hook. */
  beforeApplicationShutdown(): Promise<void> {
    return this.shutdown.step('mail', STOP_TIMEOUT_MS, async () => {
      await this.#loop.stop();
      await Promise.all(this.#deliveries.values());
    });
  }

  /** Looks for due mails without waiting for the poll interval. */
  wake(): void {
    this.#loop.wake();
  }

  async #startDeliveries(round: Round): Promise<number> {
    const free = (this.#server === null ? MAX_IN_FLIGHT : IN_FLIGHT_WITH_SERVER) - this.#deliveries.size;
    if (free === 0 || !(await this.#maySend(round))) return 0;
    return this.#claims.run(async (limit) => {
      const ownIds = [...this.#deliveries.keys()];
      // Tickets wait for their capture. If it fails, they are dropped, and the buyer hears of the cancellation instead.
      const { due, postponed } = await this.mails.claim(Math.min(limit, free), LEASE_MS, ownIds);
      if (postponed > 0) this.#quickPolls = QUICK_POLLS.count;
      for (const mail of due) {
        const delivery = this.#deliver(mail).finally(() => {
          this.#deliveries.delete(mail.mailId);
          this.wake();
        });
        this.#deliveries.set(mail.mailId, delivery);
      }
      return due.length + postponed;
    });
  }

  async #maySend(round: Round): Promise<boolean> {
    if (!(await this.watch.isCurrent(this.#loop.signal))) {
      waitForReplay(round);
      return false;
    }
    // The shop would refuse the codes and the link of a mail, and a sent mail cannot be corrected.
    const isShared = await this.secret.isShared();
    if (!isShared) round.waitFor('the same TOKEN_SECRET in all services');
    return isShared;
  }

  async #whileLeased(mail: DueMail, send: () => Promise<MailOutcome>): Promise<MailOutcome> {
    let renewal: Promise<unknown> = Promise.resolve();
    const timer = setInterval(() => {
      renewal = this.mails.renew(mail, LEASE_MS).catch(() => {});
    }, RENEWAL_MS);
    try {
      return await send();
    } finally {
      clearInterval(timer);
      // It would overwrite the time of the next attempt.
      await renewal;
    }
  }

  /** Waits for the database, because a mail whose outcome is not stored is due again. */
  async #save({ messageId, mailId }: DueMail, outcome: MailOutcome): Promise<void> {
    await retry(() => this.#saves.run({ ...outcome, messageId, mailId }), {
      isTransient: (error) => isOutage(error) && !this.#loop.signal.aborted,
      onRetry: (error) =>
        this.logger.warn({ cause: errorMessage(error) }, 'cannot store the outcome of a mail, retrying'),
      // The shutdown still stores the outcome, if the first try succeeds.
      signal: new AbortController().signal,
      sleep: systemSleep,
      random: () => Math.random(),
      maxBackoffMs: POLL_INTERVAL_MS,
    });
  }

  async #deliver(mail: DueMail): Promise<void> {
    const { orderId, attempts } = mail;
    this.#progress.begin();
    let outcome = await this.#whileLeased(mail, () => this.#send(mail)).catch((error) => postponed(mail, error));
    try {
      await this.#save(mail, outcome).catch((error: unknown) => {
        if (isOutage(error)) throw error;
        outcome = postponed(mail, error);
        return this.#save(mail, outcome);
      });
      this.#attempts.inc({ outcome: outcome.status.toLowerCase() });
      // The response of the server is only stored with the order, because it can contain the address.
      if ('error' in outcome) this.logger.warn({ orderId, attempts, status: outcome.status }, 'mail not sent');
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot deliver mail, retrying after its lease');
      outcome = { status: 'DUE', error: errorMessage(error), delayMs: LEASE_MS };
    }
    if (outcome.status === 'DUE') this.#progress.fail(outcome.error, outcome.delayMs);
    else this.#progress.finish();
  }

  async #read(mails: readonly DueMail[]): Promise<Stored[]> {
    // Before the orders, so that an order shows every change for which a mail is listed.
    const backgrounds = await this.mails.readBackgrounds(mails.map(({ orderId }) => orderId));
    const named = mails.map(({ orderId, request }) => (request.kind === 'links' ? request.orderIds : [orderId]));
    const stored = await this.tickets.readOrders([...new Set(named.flat())]);
    const usable = stored.filter((each): each is Order => each.event !== null && each.email !== null);
    const byId = new Map(usable.map((order) => [order.orderId, order]));
    return backgrounds.map((background, index) => ({
      background,
      orders: (named[index] ?? []).flatMap((orderId) => byId.get(orderId) ?? []),
    }));
  }

  async #send(mail: DueMail): Promise<MailOutcome> {
    const { orderId, request } = mail;
    const { background, orders } = await this.#reads.run(mail);
    const order = orders.find((each) => each.orderId === orderId);
    if (order === undefined) return { status: 'SKIPPED' };
    const message = writeMessage(mail, { order, orders, background, shop: this.#shop, now: new Date() });
    if (this.#server !== null && !order.event.test) return this.#sendOnce(mail, order, message, this.#server);
    if (message === null) return { status: 'SKIPPED' };
    // After a restore, the audit asks Redis whether the buyer has got the tickets.
    if (request.kind === 'confirmation') await (await this.redis.sentMails()).add(mail.messageId);
    return { status: 'KEPT', message };
  }

  /** A database that was restored from a backup has mails due that were sent since (T15). */
  async #sendOnce(mail: DueMail, order: Order, message: MailMessage | null, server: MailServer): Promise<MailOutcome> {
    const { messageId, orderId, request } = mail;
    const sent = await this.redis.sentMails();
    if (await sent.has(messageId)) return { status: 'SENT' };
    if (message === null) {
      // A restored database may lack the mail that has replaced this one.
      if (isEnding(request)) await sent.add(messageId);
      return { status: 'SKIPPED' };
    }
    const schedule = request.kind === 'moved' ? JSON.stringify(scheduleOf(order.event)) : null;
    if (schedule !== null && (await sent.readSchedule(orderId)) === schedule) return { status: 'SENT' };
    const refusal = await countMail(await this.redis.mailCounts(), this.#limits, mail, order);
    if (refusal !== null) return { status: 'FAILED', error: refusal };
    const outcome = await server.send(message, mail);
    if (outcome.status !== 'SENT') return outcome;
    await Promise.all([sent.add(messageId), schedule !== null && sent.saveSchedule(orderId, schedule)]).catch(
      (error: unknown) =>
        this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot note the sent mail in Redis'),
    );
    return outcome;
  }
}

/** The outcome of a mail that could not be written or stored. After an outage of a store, no mail waits long. */
function postponed({ attempts }: DueMail, error: unknown): MailOutcome {
  const reason = toReason(errorMessage(error));
  return isOutage(error) ? outcomeOfOutage(reason) : { status: 'DUE', error: reason, delayMs: delayAfter(attempts) };
}
