import { Module } from '@nestjs/common';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { SessionModule } from '../session/session.module.ts';
import { DoorController } from './door.controller.ts';
import { TicketLinksController } from './ticket-links.controller.ts';
import { TicketService } from './ticket.service.ts';
import { TicketsController } from './tickets.controller.ts';

@Module({
  imports: [CatalogueModule, SessionModule],
  controllers: [TicketsController, TicketLinksController, DoorController],
  providers: [TicketService],
  exports: [TicketService],
})
export class TicketsModule {}
