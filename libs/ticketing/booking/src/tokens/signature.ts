import { createHmac, type Hmac, timingSafeEqual } from 'node:crypto';

export const MIN_TOKEN_SECRET_LENGTH = 32;

/** One secret, or the current one and the former ones. */
export type AcceptedSecrets = string | readonly string[];

export interface TokenSecrets {
  readonly TOKEN_SECRET: string;
  readonly FORMER_TOKEN_SECRETS?: readonly string[] | undefined;
}

/** The first one signs. */
export function acceptedSecrets({ TOKEN_SECRET, FORMER_TOKEN_SECRETS = [] }: TokenSecrets): readonly string[] {
  return [TOKEN_SECRET, ...FORMER_TOKEN_SECRETS];
}

/** Tells secrets apart. It reveals no more about one than a ticket does. */
export function fingerprintOf(secret: string): string {
  return computeHmac('fingerprint', secret).digest('hex').slice(0, 12);
}

/** Returns the HMAC-SHA256 of the text in base64url. */
export function createSignature(text: string, secret: string): string {
  return computeHmac(text, secret).digest('base64url');
}

/** Takes the same time for every wrong signature. */
export function isSignatureValid(text: string, signature: string, secrets: AcceptedSecrets): boolean {
  const actual = Buffer.from(signature, 'base64url');
  return (typeof secrets === 'string' ? [secrets] : secrets).some((secret) => {
    const expected = computeHmac(text, secret).digest();
    return actual.length === expected.length && timingSafeEqual(actual, expected);
  });
}

function computeHmac(text: string, secret: string): Hmac {
  return createHmac('sha256', secret).update(text);
}
