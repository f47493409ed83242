import { Module } from '@nestjs/common';
import { OrderRepository } from '@seatlog/booking-database';
import { DatabaseModule, DiskWatch, RestoreWatchModule } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import { HealthRegistry, toClientOptions, toConsumerOptions } from '@seatlog/service';
import { traceConsumer } from '@seatlog/service/tracing';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { labConsumerOptions, WorkPerSeat } from './lab/work-per-seat.ts';
import { ReservationWorkerModule } from './reservations.module.ts';

@Module({
  imports: [
    DatabaseModule,
    RestoreWatchModule,
    SeatLockModule,
    KafkaModule.forRootAsync({
      inject: [CONFIGURATION],
      useFactory: (configuration: Configuration) => ({
        client: toClientOptions(configuration.CLIENT_ID, configuration, securityFromEnvironment()),
        consumer: {
          ...toConsumerOptions(configuration),
          ...labConsumerOptions(configuration),
          maxPollRecords: configuration.BATCH_MAX_RECORDS,
        },
        interceptor: traceConsumer,
        drainTimeoutMs: 4000,
      }),
    }),
    ReservationWorkerModule,
  ],
  providers: [DiskWatch, WorkPerSeat],
})
export class AppModule {
  constructor(health: HealthRegistry, orders: OrderRepository, consumers: KafkaConsumers) {
    health.register('database', () => orders.pingPrimary());
    health.registerConsumers(consumers);
  }
}
