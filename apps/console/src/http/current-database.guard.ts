import { type CanActivate, type ExecutionContext, Injectable } from '@nestjs/common';
import { RestoreWatch } from '@seatlog/recovery';
import type { FastifyRequest } from 'fastify';
import { ProblemException } from './problem.filter.ts';

/** Refuses changes while a restored database is behind the log, because the operator would decide on old facts (T15). */
@Injectable()
export class CurrentDatabaseGuard implements CanActivate {
  constructor(private readonly watch: RestoreWatch) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    if (context.switchToHttp().getRequest<FastifyRequest>().method === 'GET') return true;
    // The back office also works without the brokers. The statements then refuse a replay that has begun.
    if (await this.watch.isCurrent().catch(() => true)) return true;
    const detail = 'Nothing was changed, because the database is catching up with the log.';
    throw new ProblemException(503, { code: 'DATABASE_BEHIND', detail, hint: 'Run `seatlog recover`, and try again.' });
  }
}
