import { Module } from '@nestjs/common';
import { APP_FILTER } from '@nestjs/core';
import { DatabaseModule } from '@seatlog/booking-database/nest';
import { reservationEvents } from '@seatlog/booking';
import { RestoreWatchModule } from '@seatlog/recovery/nest';
import { GiveWayModule } from '@seatlog/service/give-way';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KAFKA_CLIENT, KafkaModule } from '@seatlog/kafka-nest';
import { toClientOptions } from '@seatlog/service';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { HallService } from './halls/hall.service.ts';
import { HallsController } from './halls.controller.ts';
import { HoldReader } from './halls/hold-reader.service.ts';
import { ProblemFilter } from './halls/problem.filter.ts';
import { SeatStatePublisher } from './seat-states/seat-state-publisher.service.ts';
import { TopicReader } from './topics/topic-reader.service.ts';

@Module({
  imports: [
    GiveWayModule.register(KAFKA_CLIENT, reservationEvents),
    DatabaseModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION],
      useFactory: (clientId: string, configuration: Configuration) => ({
        client: toClientOptions(clientId, configuration, securityFromEnvironment()),
      }),
    }),
    RestoreWatchModule,
  ],
  controllers: [HallsController],
  providers: [
    HallService,
    HoldReader,
    SeatStatePublisher,
    TopicReader,
    { provide: APP_FILTER, useClass: ProblemFilter },
  ],
})
export class AppModule {}
