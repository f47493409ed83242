import { Inject, Injectable } from '@nestjs/common';
import { refundEvents } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import {
  type ConsumerPosition,
  type ConsumerPositions,
  databaseHandlerOptions,
  StoredPositions,
  type Transaction,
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
  readonly #position: ConsumerPosition<typeof refundEvents>;

  constructor(
    @Inject(StoredPositions) positions: ConsumerPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    @Inject(MissingEndingsService) private readonly recovery: Pick<MissingEndingsService, 'recover'>,
    private readonly metrics: SeatEndingMetrics,
    @Inject(CONFIGURATION) { CONSUMER_GROUP: group }: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#position = positions.create(kafka, {
      name: 'refunds',
      topic: refundEvents,
      group,
      replay: this.#replay.bind(this),
      onDeleted: 'skip',
    });
  }

  /**
   * Records a notice for each refund once, even if its request is delivered repeatedly, because one statement writes
   * both the inbox and the notice (T6).
   */
  @KafkaBatch({ topic: refundEvents, ...databaseHandlerOptions })
  recordNotices(records: readonly RefundRecord[], context: KafkaContext): Promise<void> {
    return this.#position.consume(records, context, {
      apply: this.#record.bind(this),
      parking: { onParked: (failures) => this.metrics.parked.inc(failures.length) },
    });
  }

  async #record(records: readonly RefundRecord[], transaction: Transaction): Promise<void> {
    const refunds = records.map(({ value }) => value);
    const { recorded, duplicates } = await transaction(({ cancellations }) =>
      cancellations.recordRefunds(INBOX, refunds),
    );
    this.metrics.notices.inc(recorded.length);
    this.metrics.duplicates.inc(duplicates);
    const newRefundIds = new Set(recorded);
    for (const { refundId, orderId, reservationId, userId, price, reason } of refunds) {
      if (!newRefundIds.delete(refundId)) continue;
      this.logger.info({ refundId, orderId, reservationId, userId, price, reason }, 'refund notice recorded');
    }
  }

  /** A process that was away for long joins its group again. */
  @OnKafkaEvent('assigned')
  recoverRefunds(): void {
    this.recovery.recover();
  }

  /** If release 0.4.0 or older has cancelled an event since the backup, its refunds are the only record of that. */
  #replay(records: readonly RefundRecord[], transaction: Transaction): Promise<void> {
    const refunds = records.map(({ value }) => value);
    return transaction(async ({ cancellations }) => {
      const recorded = new Set((await cancellations.recordRefunds(INBOX, refunds)).recorded);
      // A replay repeats a refund with a later time, so only its first record says when the event was cancelled.
      const firsts = refunds.filter(
        ({ refundId, reason }) => recorded.delete(refundId) && reason === 'EVENT_CANCELLED',
      );
      for (const refund of new Map(firsts.map((each) => [each.eventId, each])).values())
        await cancellations.cancelEventOfRefund(refund);
    });
  }
}
