import { Module } from '@nestjs/common';
import { APP_FILTER, APP_PIPE } from '@nestjs/core';
import { DatabaseModule } from '@seatlog/booking-database/nest';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import { toClientOptions } from '@seatlog/service';
import { CONFIGURATION, SERVICE_NAME } from '@seatlog/service/nest';
import { BasketsModule } from './baskets/baskets.module.ts';
import { CatalogueModule } from './catalogue/catalogue.module.ts';
import { toProducerOptions } from './checkout/producer-options.ts';
import type { Configuration } from './configuration.ts';
import { HttpsRedirectModule } from './http/https-redirect.module.ts';
import { ProblemFilter } from './http/problem.filter.ts';
import { SchemaPipe } from './http/schema.pipe.ts';
import { OverloadModule } from './overload/overload.module.ts';
import { PagesModule } from './pages/pages.module.ts';
import { RecoveryModule } from './recovery/recovery.module.ts';
import { ReservationsModule } from './reservations/reservations.module.ts';
import { TicketsModule } from './tickets/tickets.module.ts';
import { WaitingRoomModule } from './waiting-room/waiting-room.module.ts';
import { WarmUpService } from './warm-up/warm-up.service.ts';

@Module({
  imports: [
    DatabaseModule,
    SeatLockModule,
    KafkaModule.forRootAsync({
      inject: [SERVICE_NAME, CONFIGURATION],
      useFactory: (clientId: string, configuration: Configuration) => ({
        client: toClientOptions(clientId, configuration, securityFromEnvironment()),
        producer: toProducerOptions(configuration),
        closeTimeoutMs: 1500,
      }),
    }),
    HttpsRedirectModule,
    CatalogueModule,
    BasketsModule,
    ReservationsModule,
    TicketsModule,
    PagesModule,
    OverloadModule,
    RecoveryModule,
    WaitingRoomModule,
  ],
  providers: [
    { provide: APP_FILTER, useClass: ProblemFilter },
    { provide: APP_PIPE, useClass: SchemaPipe },
    WarmUpService,
  ],
})
export class AppModule {}
