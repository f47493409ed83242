import { type CanActivate, type ExecutionContext, Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';

/** Restricts a route to requests with the door secret. */
@Injectable()
export class DoorGuard implements CanActivate {
  constructor(@Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'DOOR_SECRET'>) {}

  canActivate(context: ExecutionContext): boolean {
    const { DOOR_SECRET } = this.configuration;
    const http = context.switchToHttp();
    void http.getResponse<FastifyReply>().header('cache-control', 'no-store');
    if (hasBearerSecret(http.getRequest<FastifyRequest>().headers.authorization, DOOR_SECRET)) return true;
    const detail = DOOR_SECRET === undefined ? 'The door is closed, because the server has no DOOR_SECRET' : undefined;
    throw new BookingProblem('SECRET_REQUIRED', detail);
  }
}
