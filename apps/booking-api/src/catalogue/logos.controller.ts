import { Controller, Get, Param, Query, Res } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import { BookingProblem, eventIdSchema } from '@seatlog/booking';
import { CatalogueRepository, isTransientDatabaseError, type StoredLogo } from '@seatlog/booking-database';
import type { FastifyReply } from 'fastify';
import { LRUCache } from 'lru-cache';
import { z } from 'zod';
import { ApiProblems } from '../http/api-problems.ts';
import { CatalogueService } from './catalogue.service.ts';

/** A crowd causes one query per event in this time. */
const CACHE_MS = 2000;
const MAX_CACHED_LOGOS = 100;

const querySchema = z.object({
  v: z.string().max(64).optional().meta({ description: 'Version of the image. With it, browsers keep the response.' }),
});

@ApiTags('events')
@Controller('events')
export class LogosController {
  /** By event id. */
  readonly #cache = new LRUCache<string, Promise<StoredLogo | null>>({
    max: MAX_CACHED_LOGOS,
    ttl: CACHE_MS,
    memoMethod: (eventId) => this.repository.readLogo(eventId),
  });

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly repository: CatalogueRepository,
  ) {}

  @Get(':id/logo')
  @ApiOperation({ summary: "Get the logo of an event's organiser" })
  @ApiResponse({ status: 200, description: 'The image', content: { 'image/png': {}, 'image/jpeg': {} } })
  @ApiProblems('VALIDATION', 'NOT_FOUND', 'SEAT_MAP_WARMING', 'STATUS_UNAVAILABLE', 'OVERLOADED')
  async logo(
    @Param('id', { schema: eventIdSchema }) eventId: string,
    @Query({ schema: querySchema }) { v }: z.infer<typeof querySchema>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Buffer> {
    // Throws for a made-up id, which must not reach the database. An event that is over keeps its logo, for its tickets.
    this.catalogue.saleTimesOf(eventId);
    const logo = await this.#cache.memo(eventId).catch((cause: unknown) => {
      throw isTransientDatabaseError(cause) ? new BookingProblem('STATUS_UNAVAILABLE', undefined, { cause }) : cause;
    });
    if (logo === null) throw new BookingProblem('NOT_FOUND', `Event ${eventId} has no logo`);
    void reply
      .type(`image/${logo.format}`)
      .header('x-content-type-options', 'nosniff')
      .header('cache-control', v === logo.digest ? 'public, max-age=31536000, immutable' : 'no-cache');
    return logo.bytes;
  }
}
