import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { signSession, verifySession } from './session.ts';
import { createSignature } from './signature.ts';

const SECRET = 'a secret of thirty-two characters';
const sessionIds = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((id) => Buffer.from(id).toString('base64url'));

describe('sessions', () => {
  it('are valid only with the secret that signed them', async () => {
    await fc.assert(
      fc.property(sessionIds, (sessionId) => {
        const session = signSession(sessionId, SECRET);
        expect(verifySession(session, SECRET)).toBe(sessionId);
        expect(verifySession(session, SECRET.toUpperCase())).toBeNull();
      }),
    );
  });

  it('cannot be changed to those of another buyer', async () => {
    await fc.assert(
      fc.property(sessionIds, sessionIds, (own, other) => {
        fc.pre(own !== other);
        const [, signature] = signSession(own, SECRET).split('.');
        expect(verifySession(`${other}.${signature}`, SECRET)).toBeNull();
      }),
    );
  });

  it('are refused with the reason if a newer release has signed them', () => {
    const session = signSession('2.other.fields', SECRET);
    expect(() => verifySession(session, SECRET)).toThrow('The session has format version 2');
    expect(verifySession(session, SECRET.toUpperCase())).toBeNull();
  });

  it('are rejected if they are malformed, even with a valid signature', async () => {
    await fc.assert(fc.property(fc.string(), (text) => verifySession(text, SECRET) === null));
    for (const id of ['', 'short', 'a|b'.padEnd(22, 'x')]) {
      expect(verifySession(`${id}.${createSignature(`session.${id}`, SECRET)}`, SECRET)).toBeNull();
    }
  });
});
