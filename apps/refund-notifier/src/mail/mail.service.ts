import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { type PaymentEvent, paymentEvents } from '@seatlog/booking';
import { ContactRepository, isTransientDatabaseError, MailRepository, type NewMail } from '@seatlog/booking-database';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { KafkaBatch } from '@seatlog/kafka-nest';
import { connectRedis, PendingContacts, type RedisClient, SeatLockError } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { MailConfiguration } from './configuration.ts';
import { MailDeliveryService } from './mail-delivery.service.ts';

const REDIS_TIMEOUT_MS = 5000;

/** The consumer of the mail group. It stores what is owed before it commits, so every mail is sent at least once. */
@Injectable()
export class MailService implements OnApplicationShutdown {
  /** Connects when it is first needed, so that payments do not wait for Redis at the start. */
  #redis: RedisClient | null = null;

  constructor(
    private readonly contacts: ContactRepository,
    private readonly mails: MailRepository,
    private readonly delivery: MailDeliveryService,
    @Inject(CONFIGURATION) private readonly configuration: MailConfiguration,
  ) {}

  @KafkaBatch({
    topic: paymentEvents,
    groupId: 'mail',
    retry: {
      isTransient: (error) => error instanceof SeatLockError || isTransientDatabaseError(error),
      retries: Infinity,
    },
    onFailure: 'skip',
  })
  async requestMails(records: readonly ConsumedRecord<typeof paymentEvents>[]): Promise<void> {
    const events = records.map(({ value }) => value);
    await this.#storeContacts([...new Set(events.map(({ orderId }) => orderId))]);
    if ((await this.mails.add(events.flatMap(mailsOf))) > 0) this.delivery.wake();
  }

  onApplicationShutdown(): void {
    this.#redis?.disconnect();
  }

  async #storeContacts(orderIds: readonly string[]): Promise<void> {
    const { REDIS_URL: url = '' } = this.configuration;
    this.#redis ??= await connectRedis({ url, clientName: 'mail', commandTimeoutMs: REDIS_TIMEOUT_MS });
    const pending = new PendingContacts(this.#redis);
    const contacts = await pending.read(orderIds);
    await this.contacts.add(contacts);
    await pending.delete([...contacts.keys()]);
  }
}

function mailsOf(event: PaymentEvent): NewMail[] {
  const { messageId, orderId } = event;
  if (event.type === 'CaptureRequested') return [{ messageId, orderId, request: { kind: 'confirmation' } }];
  if (event.type !== 'PaymentReturned') return [];
  const { seatIds, amount, how } = event;
  return [{ messageId, orderId, request: { kind: 'refund', seatIds, amount, how } }];
}
