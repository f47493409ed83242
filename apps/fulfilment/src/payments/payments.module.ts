import { Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { createPaymentGateway, PaymentGateway } from '@seatlog/payments';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { DuePaymentsService } from './due-payments.service.ts';
import { OrphansService } from './orphans.service.ts';
import { PaymentMetrics } from './payment-metrics.ts';
import { ProviderChangesService } from './provider-changes.service.ts';
import { RateBudget } from './rate-budget.ts';
import { ReconciliationService } from './reconciliation.service.ts';
import { SettlementService } from './settlement.service.ts';

@Module({
  providers: [
    {
      provide: RateBudget,
      inject: [CONFIGURATION],
      useFactory: ({ PAYMENT_RATE_LIMIT, PAYMENT_SETTLEMENT_PERCENT }: Configuration) =>
        new RateBudget((PAYMENT_RATE_LIMIT * PAYMENT_SETTLEMENT_PERCENT) / 100),
    },
    {
      provide: PaymentGateway,
      inject: [CONFIGURATION, KAFKA_CLIENT, LOGGER, RateBudget],
      useFactory: (configuration: Configuration, kafka: KafkaClient, logger: Logger, budget: RateBudget) =>
        createPaymentGateway(configuration, {
          kafka,
          logger,
          timeoutMs: configuration.SETTLEMENT_TIMEOUT_MS,
          takeTurn: () => budget.spend(async () => {}),
        }),
    },
    SettlementService,
    DuePaymentsService,
    ReconciliationService,
    OrphansService,
    ProviderChangesService,
    PaymentMetrics,
  ],
})
export class PaymentsModule {}
