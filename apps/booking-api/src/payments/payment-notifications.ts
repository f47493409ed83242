import { Injectable } from '@nestjs/common';
import type { PaymentNotification } from '@seatlog/payments';

type Subscriber = (notification: PaymentNotification) => Promise<void>;

/** Passes verified webhooks to the parts of the API that wait for a payment. */
@Injectable()
export class PaymentNotifications {
  readonly #subscribers: Subscriber[] = [];

  /** A subscriber must be idempotent. If it rejects, the provider sends the webhook again. */
  subscribe(subscriber: Subscriber): void {
    this.#subscribers.push(subscriber);
  }

  async publish(notification: PaymentNotification): Promise<void> {
    await Promise.all(this.#subscribers.map((subscriber) => subscriber(notification)));
  }
}
