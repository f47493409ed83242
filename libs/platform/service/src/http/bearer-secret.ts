import { hash, timingSafeEqual } from 'node:crypto';
import { field } from '../configuration/field-types.ts';

const MIN_SECRET_LENGTH = 16;

/** Type of a variable whose value clients send as `Authorization: Bearer`. Headers cannot carry other characters. */
export const bearerSecretField = field
  .key(MIN_SECRET_LENGTH)
  .refine((secret) => /^[!-~]*$/.test(secret), 'must consist of ASCII characters without spaces');

/** Checks an `Authorization` header in constant time. No header matches a secret that is not set. */
export function hasBearerSecret(authorization: string | undefined, secret: string | undefined): boolean {
  const [, sent] = /^Bearer +(.+)$/i.exec(authorization ?? '') ?? [];
  return sent !== undefined && secret !== undefined && timingSafeEqual(digest(sent), digest(secret));
}

/** Returns a link that passes a secret to a page. Browsers do not send the fragment, so it reaches no access log. */
export function linkWithSecret(url: string, secret: string): string {
  return `${url}#secret=${encodeURIComponent(secret)}`;
}

/** `timingSafeEqual` needs inputs of equal length. */
function digest(text: string): Buffer {
  return hash('sha256', text, 'buffer');
}
