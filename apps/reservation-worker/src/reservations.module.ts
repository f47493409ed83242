import { Module } from '@nestjs/common';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { IncompleteOrdersService } from './incomplete-orders.service.ts';
import { LostLogService } from './lost-log.service.ts';
import { MaintenanceService } from './maintenance.service.ts';
import { ParkedKeysService } from './parked-keys.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { reservationPosition } from './reservation-position.ts';
import { ReservationService } from './reservation.service.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { ShopChangesService } from './shop-changes.service.ts';
import { SpeedReportService } from './speed-report.service.ts';

@Module({
  providers: [
    ReservationService,
    ParkedKeysService,
    reservationPosition,
    ShopChangesService,
    SeatLockSyncService,
    GroupOffsetsService,
    IncompleteOrdersService,
    LostLogService,
    MaintenanceService,
    ReservationMetrics,
    SpeedReportService,
  ],
  exports: [reservationPosition],
})
export class ReservationWorkerModule {}
