import { Controller, Get, Inject, Param, Query, Req, Res } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { eventIdSchema, featuredFirst } from '@seatlog/booking';
import { eventSchema, eventsSchema, seatListQuerySchema, seatListSchema } from '@seatlog/contracts';
import { encodeJson, type JsonBody, type JsonText, respondWithJson } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import type { Configuration } from '../configuration.ts';
import { ApiProblems } from '../http/api-problems.ts';
import { type CatalogueEntry, CatalogueService } from './catalogue.service.ts';
import { SeatListService } from './seat-list.service.ts';
import { describeEvent } from './describe-event.ts';

@ApiTags('events')
@Controller('events')
export class EventsController {
  /** The list is encoded once for each state of the catalogue, because that of a season has hundreds of kilobytes. */
  readonly #lists = new WeakMap<readonly CatalogueEntry[], Promise<JsonText>>();

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly seatLists: SeatListService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'FEATURED_EVENTS'>,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List events, soonest first',
    description: 'Those of FEATURED_EVENTS are before the others.',
  })
  @ApiResponse({ status: 200, description: 'Events', standardSchema: eventsSchema })
  @ApiResponse({ status: 304, description: 'Not modified' })
  @ApiProblems('SEAT_MAP_WARMING', 'OVERLOADED')
  async events(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<JsonBody> {
    const { events } = this.catalogue;
    const list =
      this.#lists.get(events) ??
      encodeJson(featuredFirst(events.map(describeEvent), this.configuration.FEATURED_EVENTS));
    this.#lists.set(events, list);
    return respondWithJson(await list, request, reply);
  }

  @Get(':id')
  @ApiOperation({ summary: 'Get an event' })
  @ApiResponse({ status: 200, description: 'Event', standardSchema: eventSchema })
  @ApiProblems('VALIDATION', 'NOT_FOUND', 'SEAT_MAP_WARMING', 'OVERLOADED')
  async event(@Param('id', { schema: eventIdSchema }) eventId: string): Promise<z.infer<typeof eventSchema>> {
    return describeEvent(await this.catalogue.read(eventId));
  }

  @Get(':id/seats')
  @ApiOperation({
    summary: 'List the seats of an event with their states',
    description:
      'The list is cached, by default for 250 ms per 5,000 seats, so states may be out of date. Requests with `If-None-Match` get 304 if nothing has changed.',
  })
  @ApiResponse({ status: 200, description: 'Seats', standardSchema: seatListSchema })
  @ApiResponse({ status: 304, description: 'Not modified' })
  @ApiProblems('VALIDATION', 'NOT_FOUND', 'SEAT_MAP_WARMING', 'STATUS_UNAVAILABLE', 'OVERLOADED')
  async seats(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Query({ schema: seatListQuerySchema }) { form }: z.infer<typeof seatListQuerySchema>,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<JsonBody> {
    const seats = await this.seatLists.read(await this.catalogue.read(eventId), form);
    void reply.header('cache-control', 'no-cache');
    return respondWithJson(seats, request, reply);
  }
}
