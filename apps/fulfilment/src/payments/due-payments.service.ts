import { Inject, Injectable } from '@nestjs/common';
import { paymentEvents } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, KafkaBatch, type KafkaContext } from '@seatlog/kafka-nest';
import {
  type ConsumerPosition,
  type ConsumerPositions,
  databaseHandlerOptions,
  StoredPositions,
  type Transaction,
} from '@seatlog/recovery';
import { traceContextOf } from '@seatlog/service/tracing';
import { SettlementService } from './settlement.service.ts';

type PaymentRecord = ConsumedRecord<typeof paymentEvents>;

export const PAYMENTS_GROUP = 'payments';

/** The consumer of the payments group. It records that payments are due, and the settlement does the rest. */
@Injectable()
export class DuePaymentsService {
  readonly #position: ConsumerPosition<typeof paymentEvents>;

  constructor(
    @Inject(StoredPositions) positions: ConsumerPositions,
    @InjectKafkaClient() kafka: KafkaClient,
    @Inject(SettlementService) private readonly settlement: Pick<SettlementService, 'traces' | 'wake'>,
  ) {
    // The worker repeats these outcomes when it replays the orders (T19).
    const replay = (records: readonly PaymentRecord[], transaction: Transaction): Promise<void> =>
      this.#record(records, (work) =>
        transaction(async (repositories) => {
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

  /** The reconciliation finds the payment of a parked record. */
  @KafkaBatch({ topic: paymentEvents, groupId: PAYMENTS_GROUP, ...databaseHandlerOptions })
  record(records: readonly PaymentRecord[], context: KafkaContext): Promise<void> {
    return this.#position.consume(records, context, { apply: this.#record.bind(this) });
  }

  async #record(records: readonly PaymentRecord[], transaction: Transaction): Promise<void> {
    const due = records.flatMap((record) => {
      const { type, orderId, eventId, paymentReference: reference, total, occurredAt } = record.value;
      if (type === 'PaymentReturned') return [];
      const trace = traceContextOf(record);
      if (trace !== undefined) this.settlement.traces.note(orderId, trace);
      return [{ orderId, eventId, reference, ...total, since: occurredAt }];
    });
    await transaction(({ payments }) => payments.wakePaymentsOfOrders(due));
    if (due.length > 0) this.settlement.wake();
  }
}
