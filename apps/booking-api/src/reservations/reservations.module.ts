import { Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import type { Configuration } from '../configuration.ts';
import { PaymentGateway, SimulatedPaymentGateway } from '@seatlog/payments';
import { SessionModule } from '../session/session.module.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { DirectReservationWriter } from './direct-reservation-writer.ts';
import { HoldLimits } from './hold-limits.ts';
import { OrderService } from './order.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { ReservationPublisher } from './reservation-publisher.ts';
import { ReservationService } from './reservation.service.ts';
import { ReservationsController } from './reservations.controller.ts';

const LOG_PUBLISHER = Symbol('LOG_PUBLISHER');

@Module({
  imports: [CatalogueModule, SessionModule, WaitingRoomModule],
  controllers: [ReservationsController],
  providers: [
    ReservationService,
    OrderService,
    { provide: LOG_PUBLISHER, useClass: ReservationPublisher },
    DirectReservationWriter,
    {
      provide: ReservationPublisher,
      inject: [CONFIGURATION, LOG_PUBLISHER, DirectReservationWriter],
      useFactory: ({ BOOKING_MODE }: Configuration, log: ReservationPublisher, direct: DirectReservationWriter) =>
        BOOKING_MODE === 'async' ? log : direct,
    },
    ReservationMetrics,
    HoldLimits,
    {
      provide: PaymentGateway,
      inject: [KAFKA_CLIENT, LOGGER],
      useFactory: (kafka: KafkaClient, logger: Logger) => new SimulatedPaymentGateway(kafka, logger),
    },
  ],
  exports: [ReservationMetrics, HoldLimits],
})
export class ReservationsModule {}
