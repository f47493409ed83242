import { Module } from '@nestjs/common';
import { SessionOrdersController } from './session-orders.controller.ts';
import { SessionOrdersService } from './session-orders.service.ts';
import { SessionController } from './session.controller.ts';
import { SessionService } from './session.service.ts';

@Module({
  controllers: [SessionController, SessionOrdersController],
  providers: [SessionService, SessionOrdersService],
  exports: [SessionService],
})
export class SessionModule {}
