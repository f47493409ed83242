import { Controller, Get, Headers, HttpCode, Inject, Param, Post, Query, Req, Res } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { encodeJson, hasBearerSecret, type JsonBody, type JsonText, respondWithJson } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Configuration } from './configuration.ts';
import { TopicReader } from './topics/topic-reader.service.ts';
import { HallService } from './halls/hall.service.ts';

/** Only in shared caches, because a browser would add its own two seconds to theirs. */
const BRIEFLY = 'max-age=0, s-maxage=2';
/** Every open front page polls the summaries, so they share one encoded list for this long per event. */
const SUMMARY_MS_PER_EVENT = 1;

@Controller('halls')
export class HallsController {
  #summaries: { readonly text: Promise<JsonText>; readonly expiresAt: number } | undefined;

  constructor(
    private readonly halls: HallService,
    private readonly topics: TopicReader,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSOLE_KEY' | 'MAX_VIEWERS'>,
  ) {}

  @Get()
  async summaries(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<JsonBody> {
    if (this.#summaries === undefined || performance.now() >= this.#summaries.expiresAt) {
      const { summaries } = this.halls;
      this.#summaries = {
        text: encodeJson(summaries),
        expiresAt: performance.now() + SUMMARY_MS_PER_EVENT * summaries.length,
      };
    }
    allowCaching(reply, BRIEFLY);
    return respondWithJson(await this.#summaries.text, request, reply);
  }

  /** A revision never changes, so browsers and proxies can store it forever. */
  @Get(':eventId')
  async plan(
    @Param('eventId') eventId: string,
    @Query('revision') revision: string | undefined,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<JsonBody> {
    const plan = await this.halls.plan(eventId);
    if (revision !== undefined && revision !== String(plan.revision)) {
      throw new BookingProblem('NOT_FOUND', `The current revision of ${eventId} is ${plan.revision}`);
    }
    allowCaching(reply, revision === undefined ? BRIEFLY : 'max-age=31536000, immutable');
    return respondWithJson(plan.text, request, reply);
  }

  /** The states of all seats, for spectators. */
  @Get(':eventId/snapshot')
  async snapshot(
    @Param('eventId') eventId: string,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<JsonBody> {
    const text = await this.halls.snapshot(eventId);
    allowCaching(reply, BRIEFLY);
    return respondWithJson(text, request, reply);
  }

  /** `after` is for pages of other origins, because the header would need a preflight request. */
  @Get(':eventId/stream')
  async stream(
    @Param('eventId') eventId: string,
    @Query('after') after: string | undefined,
    @Headers('last-event-id') lastEventId: string | undefined,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const stream = await this.halls.stream(eventId);
    if (this.halls.viewerCount >= this.configuration.MAX_VIEWERS) throw new BookingProblem('OVERLOADED');
    reply.hijack();
    for (const [name, value] of Object.entries(reply.getHeaders())) {
      if (value !== undefined) reply.raw.setHeader(name, value);
    }
    stream.connect(reply.raw, after ?? lastEventId);
  }

  /** Discards the seat states and reads the topics from the start. */
  @Post('rebuild')
  @HttpCode(202)
  rebuild(@Req() request: FastifyRequest): object {
    const { CONSOLE_KEY: key } = this.configuration;
    if (!hasBearerSecret(request.headers.authorization, key)) throw new BookingProblem('NOT_FOUND');
    this.topics.rebuild();
    return {};
  }
}

/** A cache sends one response to all clients, so it must not depend on the origin of the first. */
function allowCaching(reply: FastifyReply, lifetime: string): void {
  void reply
    .removeHeader('vary')
    .headers({ 'cache-control': `public, ${lifetime}`, 'access-control-allow-origin': '*' });
}
