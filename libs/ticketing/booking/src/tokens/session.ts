/**
 * Signed session of a buyer. Its id owns the buyer's seat locks and idempotency keys. The id alone gives no access,
 * because only the shop can sign it.
 *
 * Format: `<id>.<HMAC-SHA256 of "session." and the id, base64url>`. This is version 1. Later versions must start with
 * `<version>.`, and sign everything before the last dot in the same way.
 */
import { refuseNewerToken } from './newer-token.ts';
import { type AcceptedSecrets, createSignature, isSignatureValid } from './signature.ts';

const FORMAT = /^([A-Za-z0-9_-]{22})\.([A-Za-z0-9_-]{43})$/;

/** The signed text differs from that of a status token, so that neither is valid as the other. */
const signedText = (sessionId: string): string => `session.${sessionId}`;

/** `sessionId` has 22 characters of base64url: random, or derived from the account of an identity provider. */
export function signSession(sessionId: string, secret: string): string {
  return `${sessionId}.${createSignature(signedText(sessionId), secret)}`;
}

/** Returns the session id, or null if the session is invalid or was signed with another secret. Throws `NEWER_VERSION`. */
export function verifySession(session: string, secrets: AcceptedSecrets): string | null {
  refuseNewerToken('The session', session, (body, signature) => isSignatureValid(signedText(body), signature, secrets));
  const [, sessionId = '', signature = ''] = FORMAT.exec(session) ?? [];
  return isSignatureValid(signedText(sessionId), signature, secrets) ? sessionId : null;
}
