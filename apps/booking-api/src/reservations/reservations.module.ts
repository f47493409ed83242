import { Module } from '@nestjs/common';
import type { KafkaClient } from '@seatlog/kafka-client';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { AdmitStep } from '../checkout/1-admit.ts';
import { LockStep } from '../checkout/2-lock.ts';
import { PayStep } from '../checkout/3-pay.ts';
import { PublishStep } from '../checkout/4-publish.ts';
import { RespondStep } from '../checkout/5-respond.ts';
import { CheckoutMetrics } from '../checkout/checkout-metrics.ts';
import { CheckoutController } from '../checkout/checkout.controller.ts';
import { CheckoutService } from '../checkout/checkout.service.ts';
import { CheckoutFailures } from '../checkout/failures.ts';
import { ProviderCalls } from '../checkout/provider-calls.ts';
import { SessionlessResponses } from '../checkout/sessionless-responses.ts';
import { publisherOfBookingMode } from '../lab/booking-mode.ts';
import { PaymentGateway, SimulatedPaymentGateway } from '@seatlog/payments';
import { SessionModule } from '../session/session.module.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { HoldLimits } from './hold-limits.ts';
import { OrderService } from './order.service.ts';
import { ReservationsController } from './reservations.controller.ts';

@Module({
  imports: [CatalogueModule, SessionModule, WaitingRoomModule],
  controllers: [CheckoutController, ReservationsController],
  providers: [
    CheckoutService,
    AdmitStep,
    LockStep,
    PayStep,
    PublishStep,
    RespondStep,
    CheckoutFailures,
    CheckoutMetrics,
    ProviderCalls,
    SessionlessResponses,
    OrderService,
    ...publisherOfBookingMode,
    HoldLimits,
    {
      provide: PaymentGateway,
      inject: [KAFKA_CLIENT, LOGGER],
      useFactory: (kafka: KafkaClient, logger: Logger) => new SimulatedPaymentGateway(kafka, logger),
    },
  ],
  exports: [CheckoutMetrics, HoldLimits],
})
export class ReservationsModule {}
