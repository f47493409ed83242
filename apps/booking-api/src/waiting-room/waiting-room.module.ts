import { Module } from '@nestjs/common';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { CheckoutStateModule } from '../checkout/checkout.module.ts';
import { Gates } from '../overload/gates.ts';
import { SessionModule } from '../session/session.module.ts';
import { SessionService } from '../session/session.service.ts';
import { AdmissionController } from './admission.controller.ts';
import { CheckIns } from './check-ins.ts';
import { EntranceService } from './entrance.service.ts';
import { LoadMeter } from './load-meter.ts';
import { QueueAdmissionService } from './queue-admission.service.ts';
import { QueueLogService } from './queue-log.service.ts';
import { QueueMetrics } from './queue-metrics.ts';
import { QueueRetentionService } from './queue-retention.service.ts';
import { SeatCounter } from './seat-counter.ts';
import { TurnWaits } from './turn-waits.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { WaitingRoomController } from './waiting-room.controller.ts';
import { WaitingRoomService } from './waiting-room.service.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

@Module({
  imports: [CatalogueModule, CheckoutStateModule, SessionModule],
  controllers: [AdmissionController, WaitingRoomController],
  providers: [
    CheckIns,
    EntranceService,
    LoadMeter,
    QueueAdmissionService,
    QueueLogService,
    QueueMetrics,
    QueueRetentionService,
    SeatCounter,
    TurnWaits,
    VisitorCounter,
    WaitingRoomService,
    WorkerSpeeds,
  ],
  exports: [EntranceService, LoadMeter, QueueLogService, WaitingRoomService],
})
export class WaitingRoomModule {
  constructor(gates: Gates, sessions: SessionService, entrance: EntranceService) {
    gates.hasPlace = ({ headers, params }) => {
      try {
        const sessionId = sessions.identify(headers);
        return sessionId !== null && entrance.knows({ eventId: (params as { readonly id: string }).id, sessionId });
      } catch {
        // The route reports a session of a newer release.
        return false;
      }
    };
  }
}
