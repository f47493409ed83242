import { Inject, Injectable } from '@nestjs/common';
import { refundEvents } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { type FailedRecord, InjectKafkaClient, KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import {
  databaseHandlerOptions,
  isDecodable,
  type Store,
  type StoredPosition,
  StoredPositions,
} from '@seatlog/recovery';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { SeatEndingMetrics } from './seat-ending-metrics.ts';
import { MissingEndingsService } from './missing-endings.service.ts';

type RefundRecord = ConsumedRecord<typeof refundEvents>;

/** Name of the inbox, shared by all instances of this service. */
export const INBOX = 'refund-notifier';

@Injectable()
export class SeatEndingService {
  readonly #position: StoredPosition<typeof refundEvents>;

  constructor(
    positions: StoredPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    private readonly recovery: MissingEndingsService,
    private readonly metrics: SeatEndingMetrics,
    @Inject(CONFIGURATION) { CONSUMER_GROUP: group }: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    const replay = (records: readonly RefundRecord[], store: Store): Promise<void> => this.#replay(records, store);
    this.#position = positions.create(kafka, {
      name: 'refunds',
      topic: refundEvents,
      group,
      replay,
      onDeleted: 'skip',
    });
  }

  /**
   * Records a notice for each refund once, even if its request is delivered repeatedly, because one statement writes
   * both the inbox and the notice (T6).
   */
  @KafkaBatch({ topic: refundEvents, ...databaseHandlerOptions, onFailure: 'skip' })
  async recordNotices(records: readonly RefundRecord[], { signal }: KafkaContext): Promise<void> {
    const refunds = records.filter(isDecodable).map(({ value }) => value);
    const { recorded, duplicates } = await this.#position.advance(
      records,
      ({ orders }) => orders.recordRefunds(INBOX, refunds),
      signal,
    );
    this.metrics.parked.inc(records.length - refunds.length);
    this.metrics.notices.inc(recorded.length);
    this.metrics.duplicates.inc(duplicates);
    const newRefundIds = new Set(recorded);
    for (const { refundId, reservationId, userId, price, reason } of refunds) {
      if (!newRefundIds.delete(refundId)) continue;
      this.logger.info({ refundId, reservationId, userId, price, reason }, 'refund notice recorded');
    }
  }

  /** A process that was away for long joins its group again. */
  @OnKafkaEvent('assigned')
  recoverRefunds(): void {
    this.recovery.recover();
  }

  /** Parks a request that the database rejects (T7). */
  @OnKafkaEvent('failed')
  async park(failed: FailedRecord): Promise<void> {
    await this.#position.park(failed);
    this.metrics.parked.inc();
  }

  /** If release 0.4.0 or older has cancelled an event since the backup, its refunds are the only record of that. */
  #replay(records: readonly RefundRecord[], store: Store): Promise<void> {
    const refunds = records.map(({ value }) => value);
    return store(async ({ orders }) => {
      const recorded = new Set((await orders.recordRefunds(INBOX, refunds)).recorded);
      // A replay repeats a refund with a later time, so only its first record says when the event was cancelled.
      const firsts = refunds.filter(
        ({ refundId, reason }) => recorded.delete(refundId) && reason === 'EVENT_CANCELLED',
      );
      for (const refund of new Map(firsts.map((each) => [each.eventId, each])).values())
        await orders.cancelEventOfRefund(refund);
    });
  }
}
