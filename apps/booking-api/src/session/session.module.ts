import { Module } from '@nestjs/common';
import { AddressObserver } from '../http/client-address.ts';
import { SessionOrdersController } from './session-orders.controller.ts';
import { SessionOrdersService } from './session-orders.service.ts';
import { SessionController } from './session.controller.ts';
import { SessionService } from './session.service.ts';
import { SharedAddresses } from './shared-addresses.ts';

@Module({
  controllers: [SessionController, SessionOrdersController],
  providers: [SessionService, SessionOrdersService, { provide: AddressObserver, useClass: SharedAddresses }],
  exports: [SessionService, AddressObserver],
})
export class SessionModule {}
