import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException, HttpStatus, Inject } from '@nestjs/common';
import { isSlowStatement, SLOW_STATEMENT } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { Problem } from '@seatlog/contracts';
import type { FastifyReply } from 'fastify';

/** An error whose code the pages act on. */
export class ProblemException extends HttpException {
  constructor(
    status: number,
    readonly problem: Problem,
  ) {
    super(problem, status);
  }
}

/** Responds to errors in the format that the pages show. Operators may see the messages of unexpected errors. */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(@Inject(LOGGER) private readonly logger: Logger) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    if (error instanceof HttpException) {
      void reply.code(error.getStatus()).send(problemOf(error));
      return;
    }
    this.logger.warn({ error, url: reply.request.url }, 'request failed');
    if (isSlowStatement(error)) {
      const hint =
        'Try again when it is less busy. In a search, choose an event, or type a complete address or order number.';
      void reply.code(500).send({ code: 'INTERNAL', detail: `${SLOW_STATEMENT}.`, hint } satisfies Problem);
      return;
    }
    const hint = 'Check that the brokers, PostgreSQL and Redis are running.';
    void reply.code(500).send({ code: 'INTERNAL', detail: `${errorMessage(error)}.`, hint } satisfies Problem);
  }
}

function problemOf(error: HttpException): Problem {
  if (error instanceof ProblemException) return error.problem;
  // The validation pipe reports a list of messages.
  const { message = error.message } = error.getResponse() as { message?: string | readonly string[] };
  const code = HttpStatus[error.getStatus()] ?? 'INTERNAL';
  if (typeof message === 'string') return { code, detail: message, hint: '' };
  return { code, detail: message.join('. '), hint: '', issues: message.map(toIssue) };
}

/** The pipe puts the path of a field before its message, such as `seats.0: Invalid input`. */
function toIssue(line: string): { field: string; message: string } {
  const [, field = '', message = line] = /^([\w.-]+): (.*)$/s.exec(line) ?? [];
  return { field, message };
}
