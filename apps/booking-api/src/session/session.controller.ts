import type { IncomingHttpHeaders } from 'node:http';
import { Controller, Header, Headers, Post, Res } from '@nestjs/common';
import { ApiOperation, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { ApiProblems } from '../http/api-problems.ts';
import { SessionService } from './session.service.ts';
import { InLane } from '../http/lanes.ts';

const sessionSchema = z.object({ session: z.string() }).meta({ id: 'Session' });

@ApiTags('session')
@Controller('session')
export class SessionController {
  constructor(private readonly sessions: SessionService) {}

  @Post()
  @InLane('arriving')
  @Header('cache-control', 'no-store')
  @ApiOperation({
    summary: 'Create a session for a buyer',
    description:
      'Seats and idempotency keys belong to a session. Send it with every request that needs one: as the cookie of ' +
      'this response, or as `Authorization: Bearer <session>`. Browsers get the cookie with the pages of the shop. ' +
      'A page of another origin gets no cookie.',
  })
  @ApiResponse({ status: 201, description: 'Created', standardSchema: sessionSchema })
  @ApiProblems('OVERLOADED')
  create(
    @Headers() headers: IncomingHttpHeaders,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): z.infer<typeof sessionSchema> {
    const session = this.sessions.create();
    // Any page can post a form here, and a new cookie would take the buyer's orders, basket and place away.
    // A server on a sibling domain can still set the cookie.
    if (!isFromOtherOrigin(headers)) void reply.header('set-cookie', this.sessions.toCookie(session, headers));
    return { session };
  }
}

/** Browsers send `Sec-Fetch-Site` only over HTTPS and to loopback. Programs send neither header. */
function isFromOtherOrigin({ 'sec-fetch-site': site, origin, host }: IncomingHttpHeaders): boolean {
  if (site !== undefined) return site !== 'same-origin' && site !== 'none';
  return origin !== undefined && URL.parse(origin)?.host !== host;
}
