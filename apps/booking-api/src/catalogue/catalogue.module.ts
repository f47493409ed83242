import { Module } from '@nestjs/common';
import { CatalogueService } from './catalogue.service.ts';
import { EventsController } from './events.controller.ts';
import { LockReconciler } from './lock-reconciler.ts';
import { LogosController } from './logos.controller.ts';
import { PublicEvents } from './public-events.ts';
import { SeatListService } from './seat-list.service.ts';

@Module({
  controllers: [EventsController, LogosController],
  providers: [CatalogueService, LockReconciler, PublicEvents, SeatListService],
  exports: [CatalogueService],
})
export class CatalogueModule {}
