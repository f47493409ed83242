import { once } from 'node:events';
import http, { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { Controller, Get, Inject, type OnModuleDestroy, Req, Res } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import { BookingProblem } from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';
import { InLane } from '../http/lanes.ts';

/** Each open hall page needs one. A crowd must reach the projector directly, because it would slow down the orders. */
export const MAX_FORWARDED_REQUESTS = 200;
/** A stream has a heartbeat every 10 s. */
const MAX_SILENCE_MS = 15_000;
const REQUEST_HEADERS = /^(accept-encoding|if-none-match|last-event-id)$/;
const RESPONSE_HEADERS = /^(cache-control|content-.*|etag|retry-after|vary|x-accel-buffering)$/;

/** Forwards requests for the seat map to the projector, for browsers that can reach only the port of the shop. */
@ApiExcludeController()
@Controller('halls')
export class SeatMapController implements OnModuleDestroy {
  readonly #inFlight = new Set<ClientRequest>();
  #isStopping = false;

  constructor(@Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEAT_PROJECTOR_URL'>) {}

  @Get(['', ':eventId', ':eventId/snapshot', ':eventId/stream'])
  @InLane('arriving')
  async forward(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const forwarded = this.#send(request);
    reply.raw.on('close', () => forwarded.destroy());
    const [response] = (await once(forwarded, 'response').catch(() => {
      throw new BookingProblem('STATUS_UNAVAILABLE', 'The seat projector does not respond at SEAT_PROJECTOR_URL');
    })) as [IncomingMessage];
    const { raw } = reply.hijack();
    raw.setHeader('x-seatlog-forwarded', 'seat-projector');
    // A resumed stream may have nothing to send yet, but the page waits for its headers.
    raw.writeHead(response.statusCode ?? 502, pick(response.headers, RESPONSE_HEADERS)).flushHeaders();
    response.on('error', () => raw.destroy()).pipe(raw);
  }

  /** The server would wait for the streams, which never end. */
  onModuleDestroy(): void {
    this.#isStopping = true;
    for (const forwarded of this.#inFlight) forwarded.destroy();
  }

  #send({ url, headers }: FastifyRequest): ClientRequest {
    const { SEAT_PROJECTOR_URL } = this.configuration;
    if (SEAT_PROJECTOR_URL === undefined) throw new BookingProblem('NOT_FOUND', 'The seat map is at MAP_URL');
    if (this.#isStopping) throw new BookingProblem('SHUTTING_DOWN');
    if (this.#inFlight.size >= MAX_FORWARDED_REQUESTS) throw new BookingProblem('OVERLOADED');
    const projector = new URL(SEAT_PROJECTOR_URL);
    const forwarded = (projector.protocol === 'https:' ? https : http).get(projector, {
      // A URL would resolve dots in the event's id, and could then name another route of the projector.
      path: projector.pathname.replace(/\/$/, '') + url,
      headers: pick(headers, REQUEST_HEADERS),
      timeout: MAX_SILENCE_MS,
    });
    this.#inFlight.add(forwarded);
    return forwarded
      .on('timeout', () => forwarded.destroy())
      .on('error', () => forwarded.destroy())
      .on('close', () => this.#inFlight.delete(forwarded));
  }
}

function pick(headers: IncomingHttpHeaders, names: RegExp): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.test(name)));
}
