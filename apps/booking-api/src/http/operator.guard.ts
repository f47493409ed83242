import { type CanActivate, type ExecutionContext, Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';

/** Restricts a route to requests with the operator secret. */
@Injectable()
export class OperatorGuard implements CanActivate {
  constructor(@Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'OPERATOR_SECRET'>) {}

  canActivate(context: ExecutionContext): boolean {
    const { authorization } = context.switchToHttp().getRequest<FastifyRequest>().headers;
    if (hasBearerSecret(authorization, this.configuration.OPERATOR_SECRET)) return true;
    throw new BookingProblem('OPERATOR_REQUIRED');
  }
}
