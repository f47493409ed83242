import { createHmac, randomFillSync } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { Inject, Injectable } from '@nestjs/common';
import { acceptedSecrets, BookingProblem, signSession, type TokenSecrets, verifySession } from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import { parseCookie, stringifySetCookie } from 'cookie';
import { LRUCache } from 'lru-cache';
import type { Configuration } from '../configuration.ts';
import { type Cookie, copiesOf, copiesToDelete, copyName, firstSession, isFirstVisit } from './session-copies.ts';

export const SESSION_COOKIE = 'seatlog-session';

export interface OrderIdentity {
  readonly userId: string;
  readonly idempotencyKey: string;
  readonly cardToken: string;
}

interface OwnCookie {
  readonly name: string;
  readonly id: string;
}

const COOKIE_NAME = new RegExp(`^${SESSION_COOKIE}(-\\d+)?$`);
const SESSION_ID_BYTES = 16;
const COOKIE_MAX_AGE_SECONDS = 30 * 24 * 60 * 60;
const MAX_RECENT_CHARACTERS = 8_000_000;
/** Limits the signatures that one request makes the API verify, and the cookies that one response deletes. */
const MAX_FURTHER_COOKIES = 8;
const BEARER = /^Bearer +(\S+)$/i;

/** Sessions are signed and not stored, so every instance with the same secret accepts them. */
@Injectable()
export class SessionService {
  /** By the header `Cookie`. A visitor sends the same one a dozen times, and reading it is a tenth of the cost of a place. */
  readonly #recent = new LRUCache<string, OwnCookie>({
    maxSize: MAX_RECENT_CHARACTERS,
    sizeCalculation: (_cookie, header) => header.length,
  });

  constructor(
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'REQUIRE_SESSION'> & TokenSecrets,
  ) {}

  create(): string {
    return signSession(newSessionId(), this.configuration.TOKEN_SECRET);
  }

  /**
   * Returns the session of the request or a new one, with the Set-Cookie headers for a page. They sign the session with the
   * current secret, and delete its copies after the first visit.
   */
  renew(headers: IncomingHttpHeaders, now = Date.now()): { readonly id: string; readonly cookies: readonly string[] } {
    const known = this.identify(headers);
    const name = this.#cookieName(headers);
    const copies = copiesOf(name, allCookies(headers));
    // The cookie must go on showing which copy has arrived last.
    if (known !== null && isFirstVisit(copies, now)) return { id: known, cookies: [] };
    const id = known ?? newSessionId();
    const session = signSession(id, this.configuration.TOKEN_SECRET);
    const own = setCookie(name, session, headers);
    const others = copiesToDelete(copies, MAX_FURTHER_COOKIES).map(([copy]) => setCookie(copy, '', headers));
    if (known === null) others.push(setCookie(copyName(name, id, now), session, headers));
    // Some programs keep only the first Set-Cookie header, and some only the last.
    return { id, cookies: others.length === 0 ? [own] : [own, ...others, own] };
  }

  /** Returns the session id, or null if the request has no valid session. A bearer token overrides the cookie. */
  identify(headers: IncomingHttpHeaders): string | null {
    const token = bearerToken(headers);
    return token === undefined ? (this.#ownCookie(headers)?.id ?? null) : this.#verify(token);
  }

  /** Returns the session id. Throws `SESSION_REQUIRED` if the request has no valid session. */
  require(headers: IncomingHttpHeaders): string {
    const sessionId = this.identify(headers);
    if (sessionId === null) throw new BookingProblem('SESSION_REQUIRED');
    return sessionId;
  }

  /** Like `require`, but returns null if the request sends no session and the operator allows that. */
  requireIfSent(headers: IncomingHttpHeaders): string | null {
    const isSent = bearerToken(headers) !== undefined || sessionCookies(headers).length > 0;
    return isSent || this.configuration.REQUIRE_SESSION ? this.require(headers) : null;
  }

  /**
   * Returns the session id of an order that has no session. Names and idempotency keys can be guessed, so the card token
   * is what keeps others from retrying the order and getting its status token. The hash has a key, because the order id
   * is derived from the result, and would otherwise allow testing guesses of the card token offline.
   *
   * Test cards are public, and a free order may have no card. Only a random idempotency key keeps such an order secret.
   * Each order gets its own session, so the limits per session count only that order.
   */
  derive({ userId, idempotencyKey, cardToken }: OrderIdentity, secret = this.configuration.TOKEN_SECRET): string {
    const text = ['order without session', userId, idempotencyKey, cardToken].join('\n');
    const digest = createHmac('sha256', secret).update(text).digest();
    return digest.toString('base64url', 0, SESSION_ID_BYTES);
  }

  /** Returns the value of a Set-Cookie header. */
  toCookie(session: string, headers: IncomingHttpHeaders): string {
    return setCookie(this.#cookieName(headers), session, headers);
  }

  /**
   * Browsers share cookies between the ports of a host, so an invalid session may be that of another shop, such as a second
   * demo. This shop then leaves that cookie alone, and adds its port to the name of its own.
   */
  #cookieName(headers: IncomingHttpHeaders): string {
    if (sessionCookies(headers).length === 0) return SESSION_COOKIE;
    return this.#ownCookie(headers)?.name ?? nameWithPort(headers) ?? SESSION_COOKIE;
  }

  /** Tries the cookies of other ports too, because a demo can get another port at its next start. */
  #ownCookie(headers: IncomingHttpHeaders): OwnCookie | undefined {
    const { cookie: header = '' } = headers;
    const recent = this.#recent.get(header);
    if (recent !== undefined) return recent;
    const cookies = allCookies(headers);
    for (const [name, latest = ''] of sessionCookies(headers, cookies)) {
      const id = this.#verify(firstSession(latest, copiesOf(name, cookies)));
      if (id === null) continue;
      this.#recent.set(header, { name, id });
      return { name, id };
    }
    return undefined;
  }

  #verify(session: string): string | null {
    return verifySession(session, acceptedSecrets(this.configuration));
  }
}

/** Random bytes for many ids, because drawing them costs as much as a signature, however few they are. */
const randomPool = { bytes: Buffer.alloc(256 * SESSION_ID_BYTES), unused: 0 };

function newSessionId(): string {
  if (randomPool.unused === 0) randomPool.unused = randomFillSync(randomPool.bytes).length;
  randomPool.unused -= SESSION_ID_BYTES;
  return randomPool.bytes.toString('base64url', randomPool.unused, randomPool.unused + SESSION_ID_BYTES);
}

/** An empty value deletes the cookie. It is `Secure` if a proxy received the request over HTTPS. */
function setCookie(name: string, value: string, headers: IncomingHttpHeaders): string {
  const maxAge = value === '' ? 0 : COOKIE_MAX_AGE_SECONDS;
  const secure = headers['x-forwarded-proto'] === 'https';
  return stringifySetCookie({ name, value, path: '/', maxAge, httpOnly: true, sameSite: 'lax', secure });
}

function allCookies({ cookie }: IncomingHttpHeaders): readonly Cookie[] {
  return cookie === undefined ? [] : Object.entries(parseCookie(cookie));
}

function bearerToken({ authorization }: IncomingHttpHeaders): string | undefined {
  return BEARER.exec(authorization ?? '')?.[1];
}

/** Returns undefined for a shop on the default port, which has its host to itself. */
function nameWithPort({ host }: IncomingHttpHeaders): string | undefined {
  const port = /:(\d{1,5})$/.exec(host ?? '')?.[1];
  return port === undefined ? undefined : `${SESSION_COOKIE}-${port}`;
}

/** Returns those that this shop may set, and the newest of other ports. Browsers send the oldest cookie first. */
function sessionCookies(headers: IncomingHttpHeaders, cookies = allCookies(headers)): readonly Cookie[] {
  const all = cookies.filter(([name]) => COOKIE_NAME.test(name));
  const firstNew = all.length - MAX_FURTHER_COOKIES;
  return all.filter(([name], index) => index >= firstNew || name === SESSION_COOKIE || name === nameWithPort(headers));
}
