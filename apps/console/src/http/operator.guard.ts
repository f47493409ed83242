import type { IncomingHttpHeaders } from 'node:http';
import { type CanActivate, type ExecutionContext, Inject, Injectable } from '@nestjs/common';
import { hasBearerSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { ProblemException } from './problem.filter.ts';

/** Returns null if the request has the operator secret. */
export function operatorRefusal(
  request: { readonly headers: IncomingHttpHeaders },
  secret: string | undefined,
): ProblemException | null {
  if (hasBearerSecret(request.headers.authorization, secret)) return null;
  if (secret === undefined) {
    const hint = 'Start the console with OPERATOR_SECRET.';
    return new ProblemException(403, { code: 'NO_OPERATOR_SECRET', detail: 'This route is closed.', hint });
  }
  const hint = 'Send OPERATOR_SECRET in the header "Authorization: Bearer".';
  return new ProblemException(401, {
    code: 'SECRET_REQUIRED',
    detail: 'The operator secret is missing or wrong.',
    hint,
  });
}

/** Restricts a route to requests with the operator secret. */
@Injectable()
export class OperatorGuard implements CanActivate {
  constructor(@Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'OPERATOR_SECRET'>) {}

  canActivate(context: ExecutionContext): boolean {
    const refusal = operatorRefusal(context.switchToHttp().getRequest(), this.configuration.OPERATOR_SECRET);
    if (refusal !== null) throw refusal;
    return true;
  }
}
