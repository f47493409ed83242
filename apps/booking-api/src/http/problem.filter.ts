/** Sends every error as a problem document. Unexpected errors are logged, and the client sees no details of them. */
import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException, Inject } from '@nestjs/common';
import { BookingProblem, type ProblemCode } from '@seatlog/booking';
import type { Logger } from '@seatlog/service';
import { SeatLockError } from '@seatlog/seat-lock';
import { LOGGER } from '@seatlog/service/nest';
import type { FastifyReply } from 'fastify';
import { failoverHeaders } from './failover.ts';

declare module 'fastify' {
  interface FastifyReply {
    /** Added by the pages, so that a person sees no problem as JSON. Returns false, and sends nothing, for a program. */
    sendErrorPage?: (status: number) => boolean;
    /** Added by the protection from overload. Returns the seconds until this client's moment to retry, if it has one. */
    scheduleRetry?: (problem: BookingProblem) => number | undefined;
  }
}

const bodyProblems = new Map<number, ProblemCode>([
  [413, 'BODY_TOO_LARGE'],
  [415, 'UNSUPPORTED_MEDIA_TYPE'],
]);

@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(@Inject(LOGGER) private readonly logger: Logger) {}

  catch(error: unknown, host: ArgumentsHost): void {
    void sendProblem(host.switchToHttp().getResponse<FastifyReply>(), this.#toProblem(error));
  }

  #toProblem(error: unknown): BookingProblem {
    if (error instanceof BookingProblem) return error;
    if (error instanceof SeatLockError && error.retriable) {
      // No stack trace, because this line is logged for every request while Redis is down.
      this.logger.warn({ code: error.code, cause: error.message }, 'cannot lock seats');
      return new BookingProblem('SEAT_LOCK_UNAVAILABLE', undefined, { cause: error });
    }
    const status = statusOf(error);
    if (status === 404) return new BookingProblem('NOT_FOUND', 'This route does not exist');
    if (status !== null && status >= 400 && status < 500) {
      return new BookingProblem(
        bodyProblems.get(status) ?? 'VALIDATION',
        error instanceof Error ? error.message : undefined,
      );
    }
    this.logger.error({ error }, 'unhandled error in request');
    return new BookingProblem('INTERNAL');
  }
}

export function sendProblem(reply: FastifyReply, problem: BookingProblem): FastifyReply {
  void reply.headers(failoverHeaders(problem));
  if (reply.sendErrorPage?.(problem.status)) return reply;
  void reply.status(problem.status).header('content-type', 'application/problem+json; charset=utf-8');
  if (problem.retryAfterSeconds !== undefined) {
    void reply.header('retry-after', String(reply.scheduleRetry?.(problem) ?? problem.retryAfterSeconds));
  }
  if (problem.status === 401) void reply.header('www-authenticate', 'Bearer');
  return reply.send(JSON.stringify(problem.toDocument()));
}

/** Returns the status of an exception from Nest or Fastify, for example for a body that is too large or not JSON. */
function statusOf(error: unknown): number | null {
  if (error instanceof HttpException) return error.getStatus();
  const isObject = typeof error === 'object' && error !== null;
  return isObject && 'statusCode' in error && typeof error.statusCode === 'number' ? error.statusCode : null;
}
