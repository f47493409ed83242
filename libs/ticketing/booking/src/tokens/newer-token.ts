import { BookingProblem } from '../problems.ts';
import { versionProblem } from '../records/format-version.ts';

const VERSIONED = /^(([1-9]\d{0,5})\..*)\.([\w-]+)$/;

/**
 * Throws `NEWER_VERSION` if a later release of this shop has signed the token. If it counted as invalid, the buyer would
 * read that the order does not exist, or get a new session without the basket and the place.
 */
export function refuseNewerToken(
  subject: string,
  token: string,
  isSigned: (body: string, signature: string) => boolean,
  latest = 1,
): void {
  const [, body = '', version = '1', signature = ''] = VERSIONED.exec(token) ?? [];
  const problem = versionProblem(subject, Number(version), latest);
  if (problem !== null && isSigned(body, signature)) throw new BookingProblem('NEWER_VERSION', problem);
}
