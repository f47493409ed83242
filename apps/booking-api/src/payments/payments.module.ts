import { Module } from '@nestjs/common';
import { fingerprintOf } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { createPaymentGateway, PaymentGateway } from '@seatlog/payments';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';

@Module({
  providers: [
    {
      provide: PaymentGateway,
      inject: [CONFIGURATION, KAFKA_CLIENT, LOGGER, ProviderLimit],
      useFactory: (configuration: Configuration, kafka: KafkaClient, logger: Logger, limit: ProviderLimit) =>
        createPaymentGateway(configuration, {
          kafka,
          logger,
          shopId: fingerprintOf(configuration.TOKEN_SECRET),
          takeTurn: () => limit.paced(async () => {}),
        }),
    },
  ],
  exports: [PaymentGateway],
})
export class PaymentsModule {}
