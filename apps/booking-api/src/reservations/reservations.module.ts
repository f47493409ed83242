import { Module } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { GiveWayModule } from '@seatlog/service/give-way';
import { BoxOfficeModule } from '../box-office/box-office.module.ts';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { CheckoutModule } from '../checkout/checkout.module.ts';
import { BuyerQueue, Catalogue, ProcessLoad, FormerResponses, ProviderGate, SeatLimits } from '../checkout/ports.ts';
import { ReservationPublisher } from '../checkout/reservation-publisher.ts';
import { BuyerLimits } from '../limits/buyer-limits.ts';
import { CardCheck } from '../limits/card-check.ts';
import { HoldLimits } from '../limits/hold-limits.ts';
import { Gates } from '../overload/gates.ts';
import { ProviderLimit } from '../overload/provider-limit.ts';
import { PaymentsModule } from '../payments/payments.module.ts';
import { WebhooksController } from '../payments/webhooks.controller.ts';
import { SessionModule } from '../session/session.module.ts';
import { SessionlessResponses } from '../session/sessionless-responses.ts';
import { TicketsModule } from '../tickets/tickets.module.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { WaitingRoomService } from '../waiting-room/waiting-room.service.ts';
import { ChallengesController } from './challenges.controller.ts';
import { CheckoutController } from './checkout.controller.ts';
import { OrderService } from './order.service.ts';
import { PublisherOverride } from './publisher-override.ts';
import { ReservationsController } from './reservations.controller.ts';
import { SettingsMetrics } from './settings-metrics.ts';

const OWN_PUBLISHER = Symbol('OWN_PUBLISHER');

const checkout = CheckoutModule.register({
  imports: [CatalogueModule, PaymentsModule, SessionModule, WaitingRoomModule],
  providers: [
    { provide: Catalogue, useExisting: CatalogueService },
    { provide: BuyerQueue, useExisting: WaitingRoomService },
    { provide: ProcessLoad, useExisting: Gates },
    { provide: SeatLimits, useClass: BuyerLimits },
    { provide: FormerResponses, useClass: SessionlessResponses },
    { provide: ProviderGate, useExisting: ProviderLimit },
    { provide: OWN_PUBLISHER, useClass: ReservationPublisher },
    {
      provide: ReservationPublisher,
      inject: [OWN_PUBLISHER, { token: PublisherOverride, optional: true }],
      useFactory: (own: ReservationPublisher, override?: PublisherOverride) => override ?? own,
    },
    HoldLimits,
    CardCheck,
  ],
});

/** The routes of orders, and the checkout with everything that this shop plugs into it. */
@Module({
  imports: [
    checkout,
    BoxOfficeModule.register(checkout),
    CatalogueModule,
    GiveWayModule.register(KAFKA_CLIENT, reservationEvents),
    PaymentsModule,
    SessionModule,
    TicketsModule,
  ],
  controllers: [CheckoutController, ChallengesController, ReservationsController, WebhooksController],
  providers: [OrderService, SettingsMetrics],
})
export class ReservationsModule {}
