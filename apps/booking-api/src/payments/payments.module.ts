import { Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { createPaymentGateway, PaymentGateway } from '@seatlog/payments';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { PaymentNotifications } from './payment-notifications.ts';
import { RefundWebhooks } from './refund-webhooks.ts';
import { WebhooksController } from './webhooks.controller.ts';

/** A request outlives the order that gives up on it by this time, so that a late approval can be cancelled. */
const LATE_RESPONSE_MS = 10_000;

@Module({
  controllers: [WebhooksController],
  providers: [
    PaymentNotifications,
    RefundWebhooks,
    {
      provide: PaymentGateway,
      inject: [CONFIGURATION, KAFKA_CLIENT, LOGGER],
      useFactory: (configuration: Configuration, kafka: KafkaClient, logger: Logger) => {
        const timeoutMs = configuration.PAYMENT_TIMEOUT_MS + LATE_RESPONSE_MS;
        return createPaymentGateway(configuration, { kafka, logger, timeoutMs });
      },
    },
  ],
  exports: [PaymentGateway, PaymentNotifications],
})
export class PaymentsModule {}
