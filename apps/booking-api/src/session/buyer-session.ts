/**
 * `@BuyerSession()` passes the id of the buyer's session to a route parameter. Without a valid session, the request fails
 * with 401 `SESSION_REQUIRED`. Add `@ApiBuyerSession()` to the route to document this.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { applyDecorators, createParamDecorator, Injectable, type PipeTransform } from '@nestjs/common';
import { ApiBearerAuth, ApiCookieAuth } from '@nestjs/swagger';
import type { FastifyRequest } from 'fastify';
import { ApiProblems } from '../http/api-problems.ts';
import { SessionService } from './session.service.ts';

const RequestHeaders = createParamDecorator(
  (_data, context): IncomingHttpHeaders => context.switchToHttp().getRequest<FastifyRequest>().headers,
);

@Injectable()
class SessionPipe implements PipeTransform<IncomingHttpHeaders, string> {
  constructor(private readonly sessions: SessionService) {}

  transform(headers: IncomingHttpHeaders): string {
    return this.sessions.require(headers);
  }
}

export const BuyerSession = (): ParameterDecorator => RequestHeaders(SessionPipe);

export const ApiBuyerSession = (): MethodDecorator =>
  applyDecorators(ApiCookieAuth(), ApiBearerAuth(), ApiProblems('SESSION_REQUIRED', 'NEWER_VERSION'));
