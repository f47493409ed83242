import { Module } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { OrderRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { reservationEvents } from '@seatlog/booking';
import { StoredPositions } from '@seatlog/recovery';
import { RestoreWatchModule } from '@seatlog/recovery/nest';
import { GiveWayModule, giveWayBeforePoll } from '@seatlog/service/give-way';
import { addFailingItemsGauge, DatabaseModule, DiskWatch } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KAFKA_CLIENT, KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { HealthRegistry, Registry, toClientOptions, toConsumerOptions } from '@seatlog/service';
import { traceConsumer } from '@seatlog/service/tracing';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { FutureTimesService } from './future-times.service.ts';
import { MailModule } from './mail/mail.module.ts';
import { PAYMENTS_GROUP } from './payments/due-payments.service.ts';
import { PaymentsModule } from './payments/payments.module.ts';
import { RetentionService } from './retention/retention.service.ts';
import { SeatEndingsModule } from './seat-endings/seat-endings.module.ts';

@Module({
  imports: [
    GiveWayModule.register(KAFKA_CLIENT, reservationEvents),
    DatabaseModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION, ModuleRef],
      useFactory: (clientId: string, configuration: Configuration, modules: ModuleRef) => ({
        client: toClientOptions(clientId, configuration, securityFromEnvironment()),
        consumer: toConsumerOptions(configuration),
        interceptor: async (step, next) => {
          // The other consumers release seats, and move contacts out of Redis, which may lose them.
          if (step.groupId === PAYMENTS_GROUP) await giveWayBeforePoll(modules, step);
          return traceConsumer(step, next);
        },
      }),
    }),
    RestoreWatchModule,
    SeatEndingsModule,
    PaymentsModule,
    MailModule.fromEnvironment(),
  ],
  providers: [DiskWatch, FutureTimesService, RetentionService],
})
export class AppModule {
  constructor(
    health: HealthRegistry,
    orders: OrderRepository,
    consumers: KafkaConsumers,
    positions: StoredPositions,
    registry: Registry,
    stuckWork: StuckWorkRepository,
  ) {
    addFailingItemsGauge(registry, stuckWork, ['payment', 'mail']);
    health.register('database', () => orders.pingPrimary());
    health.register('replay', () => positions.checkHealth());
    health.registerConsumers(consumers);
  }
}
