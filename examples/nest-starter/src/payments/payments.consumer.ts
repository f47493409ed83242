import { Injectable } from '@nestjs/common';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { KafkaHandler } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { isRefusedByStripe, PaymentProvider } from '../sale/payment-provider.js';
import { cancel } from '../sale/statements.js';
import { decisions, groups, type Order } from '../sale/topics.js';

/** Makes the money follow each decision. An order is a saga of three steps: authorize, decide and capture. */
@Injectable()
export class PaymentsConsumer {
  constructor(
    private readonly provider: PaymentProvider,
    private readonly database: Database,
  ) {}

  @KafkaHandler({
    topic: decisions,
    groupId: groups.payments,
    // An outage of Stripe delays the payments. A dead letter, such as a payment that Stripe does not know, needs a person.
    retry: { retries: Number.POSITIVE_INFINITY, isTransient: (error) => !isRefusedByStripe(error) },
    onFailure: 'dead-letter',
  })
  async handle({ value: order }: ConsumedRecord<typeof decisions>): Promise<void> {
    if (order.status === 'CONFIRMED') await this.charge(order);
    else await this.returnMoney(order);
  }

  private async charge({ id, payment }: Order): Promise<void> {
    if (await this.provider.capture(payment)) return;
    // The saga's compensation: no transaction covers both Stripe and the database, so a second one undoes the first.
    await this.database.transaction().execute((transaction) => cancel(transaction, id));
  }

  private async returnMoney({ payment }: Order): Promise<void> {
    if (!(await this.provider.release(payment))) await this.provider.refund(payment);
  }
}
