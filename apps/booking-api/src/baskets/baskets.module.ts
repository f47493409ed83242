import { Module } from '@nestjs/common';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { ReservationsModule } from '../reservations/reservations.module.ts';
import { SessionModule } from '../session/session.module.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { BasketService } from './basket.service.ts';
import { BasketsController } from './baskets.controller.ts';
import { BestSeatsController } from './best-seats.controller.ts';
import { BestSeatsService } from './best-seats.service.ts';

@Module({
  imports: [CatalogueModule, ReservationsModule, SessionModule, WaitingRoomModule],
  controllers: [BasketsController, BestSeatsController],
  providers: [BasketService, BestSeatsService],
})
export class BasketsModule {}
