import { Injectable } from '@nestjs/common';
import { paymentEvents } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { type FailedRecord, InjectKafkaClient, KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import {
  databaseHandlerOptions,
  isDecodable,
  type Store,
  type StoredPosition,
  StoredPositions,
} from '@seatlog/recovery';
import { traceContextOf } from '@seatlog/service/tracing';
import { SettlementService } from './settlement.service.ts';

type PaymentRecord = ConsumedRecord<typeof paymentEvents>;

export const PAYMENTS_GROUP = 'payments';

/** The consumer of the payments group. It records that payments are due, and the settlement does the rest. */
@Injectable()
export class DuePaymentsService {
  readonly #position: StoredPosition<typeof paymentEvents>;

  constructor(
    positions: StoredPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    private readonly settlement: SettlementService,
  ) {
    // The worker repeats these outcomes when it replays the orders (T19).
    const replay = (records: readonly PaymentRecord[], store: Store): Promise<void> =>
      this.#record(records, (work) =>
        store(async (repositories) => {
          await repositories.orders.recordOutcomes(records.map(({ value }) => value));
          return work(repositories);
        }),
      );
    this.#position = positions.create(kafka, {
      name: PAYMENTS_GROUP,
      topic: paymentEvents,
      group: PAYMENTS_GROUP,
      replay,
      onDeleted: 'skip',
    });
  }

  @KafkaBatch({ topic: paymentEvents, groupId: PAYMENTS_GROUP, ...databaseHandlerOptions, onFailure: 'skip' })
  record(records: readonly PaymentRecord[], { signal }: KafkaContext): Promise<void> {
    return this.#record(records.filter(isDecodable), (work) => this.#position.advance(records, work, signal));
  }

  /** The reconciliation finds the payment of a parked record. */
  @OnKafkaEvent('failed')
  async park(failed: FailedRecord): Promise<void> {
    await this.#position.park(failed);
  }

  async #record(records: readonly PaymentRecord[], store: Store): Promise<void> {
    const due = records.flatMap((record) => {
      const { type, orderId, eventId, paymentReference: reference, total, occurredAt } = record.value;
      if (type === 'PaymentReturned') return [];
      const trace = traceContextOf(record);
      if (trace !== undefined) this.settlement.traces.note(orderId, trace);
      return [{ orderId, eventId, reference, ...total, since: occurredAt }];
    });
    await store(({ payments }) => payments.wakePaymentsOfOrders(due));
    if (due.length > 0) this.settlement.wake();
  }
}
