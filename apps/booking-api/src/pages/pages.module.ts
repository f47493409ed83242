import { Module, type NestModule } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { CatalogueModule } from '../catalogue/catalogue.module.ts';
import { SessionModule } from '../session/session.module.ts';
import { WaitingRoomModule } from '../waiting-room/waiting-room.module.ts';
import { DocumentsService } from './documents.service.ts';
import { PagesController } from './pages.controller.ts';
import { SeatMapController } from './seat-map.controller.ts';

@Module({
  imports: [CatalogueModule, SessionModule, WaitingRoomModule],
  controllers: [PagesController, SeatMapController],
  providers: [DocumentsService],
})
export class PagesModule implements NestModule {
  constructor(
    private readonly adapterHost: HttpAdapterHost,
    private readonly documents: DocumentsService,
  ) {}

  configure(): void {
    const { documents } = this;
    const server = this.adapterHost.httpAdapter.getInstance<FastifyInstance>();
    documents.pages.serveAssets(server);
    server.decorateReply('sendErrorPage', function (this: FastifyReply, status: number): boolean {
      return documents.sendErrorPage(this, status);
    });
  }
}
