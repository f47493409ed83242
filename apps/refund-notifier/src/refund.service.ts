import { Inject, Injectable } from '@nestjs/common';
import { refundEvents } from '@seatlog/booking';
import { BookingRepository, isTransientDatabaseError } from '@seatlog/booking-database';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { type FailedRecord, KafkaBatch, OnKafkaEvent } from '@seatlog/kafka-nest';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { RefundMetrics } from './refund-metrics.ts';
import { RefundRecoveryService } from './refund-recovery.service.ts';

/** Name of the inbox, shared by all instances of this service. */
const INBOX = 'refund-notifier';

@Injectable()
export class RefundService {
  constructor(
    private readonly bookings: BookingRepository,
    private readonly recovery: RefundRecoveryService,
    private readonly metrics: RefundMetrics,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /**
   * Records a notice for each refund once, even if its request is delivered repeatedly, because one statement writes
   * both the inbox and the notice (T6).
   */
  @KafkaBatch({
    topic: refundEvents,
    retry: { isTransient: isTransientDatabaseError, retries: Infinity },
    onFailure: 'skip',
  })
  async recordNotices(records: readonly ConsumedRecord<typeof refundEvents>[]): Promise<void> {
    const refunds = records.map(({ value }) => value);
    const { recorded, duplicates } = await this.bookings.recordRefunds(INBOX, refunds);
    this.metrics.notices.inc(recorded.length);
    this.metrics.duplicates.inc(duplicates);
    const newRefundIds = new Set(recorded);
    for (const { refundId, reservationId, userId, price, reason } of refunds) {
      if (!newRefundIds.delete(refundId)) continue;
      this.logger.info({ refundId, reservationId, userId, price, reason }, 'refund notice recorded');
    }
  }

  /** A notifier that was away for long joins its group again. */
  @OnKafkaEvent('assigned')
  recoverRefunds(): void {
    void this.recovery.recover();
  }

  /** Parks a request that cannot be decoded, or that the database rejects (T7). */
  @OnKafkaEvent('failed')
  async park(failed: FailedRecord): Promise<void> {
    await this.bookings.parkRecord(failed);
    this.metrics.parked.inc();
  }
}
