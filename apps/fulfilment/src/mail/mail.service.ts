import { Injectable } from '@nestjs/common';
import { type PaymentEvent, paymentEvents } from '@seatlog/booking';
import { isTransientDatabaseError, type NewMail } from '@seatlog/booking-database';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { type FailedRecord, InjectKafkaClient, KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import {
  databaseHandlerOptions,
  isDecodable,
  type Store,
  type StoredPosition,
  StoredPositions,
} from '@seatlog/recovery';
import { SeatLockError } from '@seatlog/seat-lock';
import { MailDeliveryService } from './mail-delivery.service.ts';
import { MailRedis } from './mail-redis.service.ts';

type PaymentRecord = ConsumedRecord<typeof paymentEvents>;

const GROUP = 'mail';

/** The consumer of the mail group. It stores what is owed before it commits, so every mail is sent at least once. */
@Injectable()
export class MailService {
  readonly #position: StoredPosition<typeof paymentEvents>;

  constructor(
    positions: StoredPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    private readonly redis: MailRedis,
    private readonly delivery: MailDeliveryService,
  ) {
    const replay = (records: readonly PaymentRecord[], store: Store): Promise<void> => this.#request(records, store);
    this.#position = positions.create(kafka, {
      name: GROUP,
      topic: paymentEvents,
      group: GROUP,
      replay,
      onDeleted: 'skip',
    });
  }

  @KafkaBatch({
    topic: paymentEvents,
    groupId: GROUP,
    ...databaseHandlerOptions,
    retry: {
      ...databaseHandlerOptions.retry,
      isTransient: (error) => error instanceof SeatLockError || isTransientDatabaseError(error),
    },
    onFailure: 'skip',
  })
  requestMails(records: readonly PaymentRecord[], { signal }: Pick<KafkaContext, 'signal'>): Promise<void> {
    return this.#request(records.filter(isDecodable), (work) => this.#position.advance(records, work, signal));
  }

  /** If the payments group parks the record too, it is stored once. */
  @OnKafkaEvent('failed')
  park(failed: FailedRecord): Promise<void> {
    return this.#position.park(failed);
  }

  /** Copies the contacts of the orders from Redis to the database, and records their mails. */
  async #request(records: readonly PaymentRecord[], store: Store): Promise<void> {
    const events = records.map(({ value }) => value);
    const pending = await this.redis.pendingContacts();
    const found = await pending.read([...new Set(events.map(({ orderId }) => orderId))]);
    const added = await store(async ({ contacts, mails }) => {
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
