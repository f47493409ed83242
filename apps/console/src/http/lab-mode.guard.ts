import { type CanActivate, type ExecutionContext, Inject, Injectable, NotFoundException } from '@nestjs/common';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyRequest } from 'fastify';
import type { Configuration } from '../configuration.ts';
import { operatorRefusal } from './operator.guard.ts';

/** The shop's pages use these routes, and have no secret. Ghost buyers only do what any visitor of a test event can. */
const GHOST_ROUTES = ['/api/stage/ghosts', '/api/stage/crowd'];

/**
 * Hides the routes of the lab, unless the console runs in lab mode. Those that change the system also need the operator
 * secret, because every program on this machine can reach the console.
 */
@Injectable()
export class LabModeGuard implements CanActivate {
  constructor(
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEATLOG_LAB' | 'OPERATOR_SECRET'>,
  ) {}

  canActivate(context: ExecutionContext): boolean {
    const { SEATLOG_LAB, OPERATOR_SECRET } = this.configuration;
    if (!SEATLOG_LAB)
      throw new NotFoundException('This console only watches. Start it with SEATLOG_LAB=1 to allow changes.');
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    if (['GET', 'HEAD'].includes(request.method) || GHOST_ROUTES.includes(request.routeOptions.url ?? '')) return true;
    const refusal = operatorRefusal(request, OPERATOR_SECRET);
    if (refusal !== null) throw refusal;
    return true;
  }
}
