import { Module } from '@nestjs/common';
import { CatalogueRepository } from '@seatlog/booking-database';
import { reservationEvents } from '@seatlog/booking';
import { KAFKA_CLIENT } from '@seatlog/kafka-nest';
import { RestoreWatchModule } from '@seatlog/recovery/nest';
import { GiveWayModule } from '@seatlog/service/give-way';
import { DatabaseModule } from '@seatlog/booking-database/nest';
import { SeatLockModule } from '@seatlog/seat-lock/nest';
import { HealthRegistry } from '@seatlog/service';
import { BookingApi } from './box-office/booking-api.service.ts';
import { BoxOfficeController } from './box-office/box-office.controller.ts';
import { clusterApp } from './cluster-app.module.ts';
import { ControlController } from './control/control.controller.ts';
import { ControlService } from './control/control.service.ts';
import { EventsController } from './events/events.controller.ts';
import { JourneysController } from './journeys/journeys.controller.ts';
import { SeatMapService } from './journeys/seat-map.service.ts';
import { LabController } from './lab/lab.controller.ts';
import { ExportsController } from './orders/exports.controller.ts';
import { MailboxController } from './orders/mailbox.controller.ts';
import { OrdersController } from './orders/orders.controller.ts';
import { ReservationLog } from './reservation-log.service.ts';
import { AdmissionController } from './sale/admission.controller.ts';
import { AuditController } from './sale/audit.controller.ts';
import { DeadLetterService } from './sale/dead-letter.service.ts';
import { LagService } from './sale/lag.service.ts';
import { MoneyController } from './sale/money.controller.ts';
import { SaleController } from './sale/sale.controller.ts';
import { SaleService } from './sale/sale.service.ts';
import { StageController } from './stage/stage.controller.ts';

@Module({
  imports: [
    ...clusterApp.imports,
    GiveWayModule.register(KAFKA_CLIENT, reservationEvents),
    DatabaseModule,
    RestoreWatchModule,
    SeatLockModule,
  ],
  controllers: [
    ...clusterApp.controllers,
    AdmissionController,
    AuditController,
    BoxOfficeController,
    ControlController,
    EventsController,
    ExportsController,
    JourneysController,
    LabController,
    MailboxController,
    OrdersController,
    MoneyController,
    SaleController,
    StageController,
  ],
  providers: [
    ...clusterApp.providers,
    BookingApi,
    ControlService,
    DeadLetterService,
    LagService,
    ReservationLog,
    SaleService,
    SeatMapService,
  ],
})
export class AppModule {
  constructor(health: HealthRegistry, catalogue: CatalogueRepository) {
    health.register('database', () => catalogue.ping());
  }
}
