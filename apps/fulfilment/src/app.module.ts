import { Module } from '@nestjs/common';
import { OrderRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { CrowdModule } from '@seatlog/booking-database/crowd';
import { addFailingItemsGauge, DatabaseModule, DiskWatch, RestoreWatchModule } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { HealthRegistry, Registry, toClientOptions, toConsumerOptions } from '@seatlog/service';
import { traceConsumer } from '@seatlog/service/tracing';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { MailModule } from './mail/mail.module.ts';
import { PaymentsModule } from './payments/payments.module.ts';
import { RetentionService } from './retention/retention.service.ts';
import { SeatEndingsModule } from './seat-endings/seat-endings.module.ts';

@Module({
  imports: [
    CrowdModule,
    DatabaseModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION],
      useFactory: (clientId: string, configuration: Configuration) => ({
        client: toClientOptions(clientId, configuration, securityFromEnvironment()),
        consumer: toConsumerOptions(configuration),
        interceptor: traceConsumer,
      }),
    }),
    RestoreWatchModule,
    SeatEndingsModule,
    PaymentsModule,
    MailModule.fromEnvironment(),
  ],
  providers: [DiskWatch, RetentionService],
})
export class AppModule {
  constructor(
    health: HealthRegistry,
    orders: OrderRepository,
    consumers: KafkaConsumers,
    registry: Registry,
    stuckWork: StuckWorkRepository,
  ) {
    addFailingItemsGauge(registry, stuckWork, ['payment', 'mail']);
    health.register('database', () => orders.pingPrimary());
    health.registerConsumers(consumers);
  }
}
