import { Module } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { reservationEvents } from '@seatlog/booking';
import { GiveWayModule, giveWayBeforePoll } from '@seatlog/service/give-way';
import { KAFKA_CLIENT, KafkaConsumers, KafkaModule } from '@seatlog/kafka-nest';
import { HealthRegistry, toClientOptions, toConsumerOptions } from '@seatlog/service';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { RecountService } from './recount.service.ts';
import { StatisticsController } from './statistics.controller.ts';
import { StatisticsService } from './statistics.service.ts';
import { StoredStatistics } from './stored-statistics.service.ts';

@Module({
  imports: [
    GiveWayModule.register(KAFKA_CLIENT, reservationEvents),
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION, ModuleRef],
      useFactory: (clientId: string, configuration: Configuration, modules: ModuleRef) => ({
        client: toClientOptions(clientId, configuration, securityFromEnvironment()),
        // A transaction costs as much as hundreds of records, and totals per minute are not urgent.
        consumer: { ...toConsumerOptions(configuration), fetchMaxWaitMs: 3000 },
        interceptor: async (step, next) => {
          await giveWayBeforePoll(modules, step);
          return next();
        },
      }),
    }),
  ],
  controllers: [StatisticsController],
  providers: [StatisticsService, StoredStatistics, RecountService],
})
export class AppModule {
  constructor(health: HealthRegistry, consumers: KafkaConsumers) {
    health.registerConsumers(consumers);
  }
}
