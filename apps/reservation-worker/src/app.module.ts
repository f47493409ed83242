import { Module } from '@nestjs/common';
import { BookingRepository } from '@seatlog/booking-database';
import { DatabaseModule } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import { HealthRegistry, toConsumerOptions } from '@seatlog/service';
import { traceConsumer } from '@seatlog/service/tracing';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { ReservationWorkerModule } from './reservations.module.ts';

@Module({
  imports: [
    DatabaseModule,
    SeatLockModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION],
      useFactory: (clientId: string, configuration: Configuration) => ({
        client: {
          brokers: configuration.BROKERS,
          clientId,
          metadataMaxAgeMs: configuration.METADATA_MAX_AGE_MS,
          ...securityFromEnvironment(),
        },
        consumer: { ...toConsumerOptions(configuration), maxPollRecords: configuration.BATCH_MAX_RECORDS },
        interceptor: traceConsumer,
        drainTimeoutMs: 4000,
      }),
    }),
    ReservationWorkerModule,
  ],
})
export class AppModule {
  constructor(health: HealthRegistry, bookings: BookingRepository, consumers: KafkaConsumers) {
    health.register('database', () => bookings.ping());
    health.register('consumer', () => consumers.checkHealth());
  }
}
