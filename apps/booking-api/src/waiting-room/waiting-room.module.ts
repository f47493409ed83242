import { Module } from '@nestjs/common';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { SessionModule } from '../session/session.module.ts';
import { CheckIns } from './check-ins.ts';
import { QueueLogService } from './queue-log.service.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { WaitingRoomController } from './waiting-room.controller.ts';
import { WaitingRoomService } from './waiting-room.service.ts';

@Module({
  imports: [CatalogueModule, SessionModule],
  controllers: [WaitingRoomController],
  providers: [CheckIns, QueueLogService, VisitorCounter, WaitingRoomService],
  exports: [CheckIns, QueueLogService, VisitorCounter, WaitingRoomService],
})
export class WaitingRoomModule {}
