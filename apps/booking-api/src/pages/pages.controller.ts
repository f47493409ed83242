import { Controller, Get, Header, Param, Req, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import type { ShopSettings } from '@seatlog/contracts';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { ClientAddress } from '../http/client-address.ts';
import { InLane } from '../http/lanes.ts';
import { SessionService } from '../session/session.service.ts';
import { EntranceService } from '../waiting-room/entrance.service.ts';
import { isCrawler } from './crawlers.ts';
import { DocumentsService, type ListedEvents } from './documents.service.ts';

/** Gives each visitor a session, and either the shop or the waiting page (Q9). No route here waits for a store. */
@ApiExcludeController()
@Controller()
export class PagesController {
  constructor(
    private readonly documents: DocumentsService,
    private readonly sessions: SessionService,
    private readonly catalogue: CatalogueService,
    private readonly entrance: EntranceService,
  ) {}

  @Get()
  @InLane('express')
  start(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    const sessionId = this.#renewSession(reply);
    if (isVisitor(request)) this.entrance.arriveAtStart(sessionId);
    const listed = this.#listed();
    const isCrowd = listed.withQueue.length > 0 || (listed.entries.length > 0 && this.entrance.hasCrowdAtStart);
    if (isCrowd) this.documents.sendWaitingPage(reply, listed, !isCrawler(request));
    else this.documents.sendShop(reply);
  }

  @Get('hall/:eventId')
  @InLane('express')
  hall(
    @Param('eventId') eventId: string,
    @ClientAddress() address: string,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): void {
    const visitor = { eventId, sessionId: this.#renewSession(reply), address, isPage: true };
    if (this.entrance.mustWait(visitor)) {
      // The queue may open only with this visitor. One document for both cases is compressed only once.
      const listed = { ...this.#listed(eventId), withQueue: [eventId] };
      return this.documents.sendWaitingPage(reply, listed, !isCrawler(request));
    }
    if (isVisitor(request)) this.entrance.arrive(visitor);
    this.documents.sendShop(reply);
  }

  @Get('hall/:eventId/queue')
  @InLane('express')
  queue(@Param('eventId') eventId: string, @Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.#renewSession(reply);
    if (this.catalogue.isLoaded) this.documents.sendWaitingPage(reply, this.#listed(eventId), !isCrawler(request));
    else this.documents.sendBusyPage(reply);
  }

  @Get(['hall/:eventId/payment/:orderId', 'tickets', 'tickets/:token', 'door'])
  @InLane('express')
  shop(@Res() reply: FastifyReply): void {
    this.#renewSession(reply);
    this.documents.sendShop(reply);
  }

  @Get('shop.json')
  @InLane('express')
  @Header('cache-control', 'no-cache')
  settings(): ShopSettings {
    return this.documents.settings;
  }

  /** Returns the id of the session. */
  #renewSession(reply: FastifyReply): string {
    const { id, cookies } = this.sessions.renew(reply.request.headers);
    void reply.header('set-cookie', cookies);
    return id;
  }

  /** Returns all events, or only the one with this id. */
  #listed(only?: string): ListedEvents {
    const all = this.catalogue.isLoaded ? this.catalogue.events : [];
    const entries = only === undefined ? all : [this.catalogue.lookUp(only) ?? []].flat();
    return {
      entries,
      withQueue: entries.map(({ event }) => event.eventId).filter((eventId) => this.entrance.hasCrowd(eventId)),
    };
  }
}

/** A browser also loads pages that it only expects its user to open. */
function isVisitor(request: FastifyRequest): boolean {
  return !isCrawler(request) && request.headers['sec-purpose'] === undefined;
}
