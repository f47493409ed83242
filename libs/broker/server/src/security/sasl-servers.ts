/** The server's side of the SASL mechanisms. A server handles one authentication. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { ScramMechanism } from '@seatlog/kafka-protocol';
import type { UserScramCredentialRecord } from '@seatlog/metadata-quorum';

export type SaslStep =
  | { readonly type: 'challenge'; readonly response: string; readonly next: SaslServer }
  | { readonly type: 'authenticated'; readonly response: string; readonly user: string }
  /** `reason` is only for the log of the broker. */
  | { readonly type: 'failed'; readonly reason: string; readonly user?: string };

export type SaslServer = (message: string) => SaslStep;

const MALFORMED: SaslStep = { type: 'failed', reason: 'malformed message' };
const OTHER_IDENTITY = 'the authorization id differs from the user name';
const CLIENT_FIRST = /^([ny],(?:a=([^,]+))?,)(n=([^,]+),r=([^,]+)(?:,.*)?)$/s;
const CLIENT_FINAL = /^(c=([^,]+),r=([^,]+)(?:,.*)?),p=([^,]+)$/s;

/** RFC 4616. */
export function plainServer(passwords: ReadonlyMap<string, string>): SaslServer {
  return (message) => {
    const [authorizationId, user, password, excess] = message.split('\0', 4);
    if (!user || !password || excess !== undefined) return MALFORMED;
    if (authorizationId !== '' && authorizationId !== user) return { type: 'failed', reason: OTHER_IDENTITY, user };
    const expected = passwords.get(user);
    if (expected === undefined) return { type: 'failed', reason: 'unknown user', user };
    const isCorrect = timingSafeEqual(digest(password), digest(expected));
    return isCorrect
      ? { type: 'authenticated', response: '', user }
      : { type: 'failed', reason: 'wrong password', user };
  };
}

/** RFC 5802, without channel binding. */
export function scramServer(
  scram: ScramMechanism,
  credentialOf: (user: string) => UserScramCredentialRecord | undefined,
  createNonce: () => string,
): SaslServer {
  return (firstMessage) => {
    const [, header, authorizationId, clientFirst, name, clientNonce] = CLIENT_FIRST.exec(firstMessage) ?? [];
    if (header === undefined || name === undefined) return MALFORMED;
    const user = name.replaceAll('=2C', ',').replaceAll('=3D', '=');
    if ((authorizationId ?? name) !== name) return { type: 'failed', reason: OTHER_IDENTITY, user };
    const challenged = credentialOf(user);
    if (challenged === undefined) return { type: 'failed', reason: 'unknown user', user };
    const nonce = `${clientNonce}${createNonce()}`;
    const serverFirst = `r=${nonce},s=${Buffer.from(challenged.salt).toString('base64')},i=${challenged.iterations}`;
    const next: SaslServer = (finalMessage) => {
      const [, clientFinal, binding, finalNonce = '', proof = ''] = CLIENT_FINAL.exec(finalMessage) ?? [];
      // librdkafka before 2.6.1 repeats its own nonce in front.
      if (binding !== Buffer.from(header).toString('base64') || !finalNonce.endsWith(nonce)) return MALFORMED;
      const authMessage = `${clientFirst},${serverFirst},${clientFinal}`;
      // The credential may have been deleted or replaced since the challenge.
      const credential = credentialOf(user);
      if (credential === undefined || !scram.isProofValid(credential, authMessage, proof)) {
        return { type: 'failed', reason: 'wrong password', user };
      }
      return { type: 'authenticated', response: `v=${scram.serverSignature(credential, authMessage)}`, user };
    };
    return { type: 'challenge', response: serverFirst, next };
  };
}

/** `timingSafeEqual` needs inputs of equal length. */
function digest(password: string): Buffer {
  return createHash('sha256').update(password).digest();
}
