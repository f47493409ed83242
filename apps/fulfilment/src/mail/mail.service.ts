import { Inject, Injectable } from '@nestjs/common';
import { type PaymentEvent, paymentEvents } from '@seatlog/booking';
import type { NewMail } from '@seatlog/booking-database';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, KafkaBatch, type KafkaContext } from '@seatlog/kafka-nest';
import {
  type ConsumerPosition,
  type ConsumerPositions,
  databaseHandlerOptions,
  StoredPositions,
  type Transaction,
} from '@seatlog/recovery';
import { MailDeliveryService } from './mail-delivery.service.ts';
import { MailRedis, type MailRedisPart } from './mail-redis.service.ts';

type PaymentRecord = ConsumedRecord<typeof paymentEvents>;

const GROUP = 'mail';

/** The consumer of the mail group. It stores what is owed before it commits, so every mail is sent at least once. */
@Injectable()
export class MailService {
  readonly #position: ConsumerPosition<typeof paymentEvents>;

  constructor(
    @Inject(StoredPositions) positions: ConsumerPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    @Inject(MailRedis) private readonly redis: MailRedisPart<'pendingContacts', 'expireSoon' | 'read'>,
    @Inject(MailDeliveryService) private readonly delivery: Pick<MailDeliveryService, 'wake'>,
  ) {
    this.#position = positions.create(kafka, {
      name: GROUP,
      topic: paymentEvents,
      group: GROUP,
      replay: this.#request.bind(this),
      onDeleted: 'skip',
    });
  }

  @KafkaBatch({ topic: paymentEvents, groupId: GROUP, ...databaseHandlerOptions })
  requestMails(records: readonly PaymentRecord[], context: KafkaContext): Promise<void> {
    return this.#position.consume(records, context, { apply: this.#request.bind(this) });
  }

  /** Copies the contacts of the orders from Redis to the database, and records their mails. */
  async #request(records: readonly PaymentRecord[], transaction: Transaction): Promise<void> {
    const events = records.map(({ value }) => value);
    const pending = await this.redis.pendingContacts();
    const found = await pending.read([...new Set(events.map(({ orderId }) => orderId))]);
    const added = await transaction(async ({ contacts, mails }) => {
      await contacts.add(found);
      const count = await mails.add(events.flatMap(mailsOf));
      await mails.addMissedNotices(events.filter(({ type }) => type === 'CaptureRequested'));
      return count;
    });
    if (added > 0) this.delivery.wake();
    await pending.expireSoon([...found.keys()]);
  }
}

function mailsOf(event: PaymentEvent): NewMail[] {
  const { messageId, orderId } = event;
  if (event.type === 'CaptureRequested') return [{ messageId, orderId, request: { kind: 'confirmation' } }];
  if (event.type === 'ReturnRequested') {
    const seatIds = (event.seats ?? []).map(({ seatId }) => seatId);
    return seatIds.length === 0 ? [] : [{ messageId, orderId, request: { kind: 'cancellation', seatIds } }];
  }
  const { seatIds, amount, how } = event;
  return [{ messageId, orderId, request: { kind: 'refund', seatIds, amount, how } }];
}
