import { Module } from '@nestjs/common';
import { OrderRepository } from '@seatlog/booking-database';
import { DatabaseModule, DiskWatch } from '@seatlog/booking-database/nest';
import { type ConsumerOptions, securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { StoredPositions } from '@seatlog/recovery';
import { RestoreWatchModule } from '@seatlog/recovery/nest';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import { HealthRegistry, toClientOptions, toConsumerOptions } from '@seatlog/service';
import { traceConsumer } from '@seatlog/service/tracing';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { ReservationWorkerModule } from './reservations.module.ts';

/**
 * The control room can send all orders to the first partitions of the topic. Round robin distributes those as if there
 * were no others. The default assignors follow, so that the group also accepts workers without this setting.
 */
function assignorsOf({ SIMULATED_FILE }: Configuration): Pick<ConsumerOptions, 'assignors'> {
  return SIMULATED_FILE === undefined ? {} : { assignors: ['roundrobin', 'range', 'cooperative-sticky'] };
}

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
          ...assignorsOf(configuration),
          maxPollRecords: configuration.BATCH_MAX_RECORDS,
        },
        interceptor: traceConsumer,
        drainTimeoutMs: 4000,
      }),
    }),
    ReservationWorkerModule,
  ],
  providers: [DiskWatch],
})
export class AppModule {
  constructor(health: HealthRegistry, orders: OrderRepository, consumers: KafkaConsumers, positions: StoredPositions) {
    health.register('database', () => orders.pingPrimary());
    health.register('replay', () => positions.checkHealth());
    health.registerConsumers(consumers);
  }
}
