/**
 * Keeps the first session of a browser that opens several pages at once. Each of those requests has no cookie, so each
 * response has a new session, and replaces the cookie of the one before. A tab may already have a place or a basket by then.
 * A new session is therefore also set as a *copy*: a cookie with a unique name, which no other response replaces. Pure.
 */
export type Cookie = readonly [name: string, value: string | undefined];

/** After this time, no other page of the first visit can still be on its way to the browser. */
const FIRST_VISIT_MS = 10 * 60 * 1000;
const COPY_NAME = /^([\w-]+)\.\w+\.[\w-]+$/;

/** `name` is that of the session cookie. */
export function copyName(name: string, sessionId: string, now: number): string {
  return `${name}.${now.toString(36)}.${sessionId.slice(0, 4)}`;
}

export function copiesOf(name: string, cookies: readonly Cookie[]): readonly Cookie[] {
  return cookies.filter(([other]) => COPY_NAME.exec(other)?.[1] === name);
}

/**
 * Returns the session that has reached the browser first. `latest` is the value of the session cookie. Without a copy, it is
 * from `POST /session`, which replaces a session on purpose.
 */
export function firstSession(latest: string, copies: readonly Cookie[]): string {
  const sessions = copies.map(([, session]) => session);
  if (!sessions.includes(latest)) return latest;
  // RFC 6265 only recommends sending the oldest cookie first. The place of the latest one shows this browser's order.
  return sessions.at(sessions[0] === latest ? -1 : 0) ?? latest;
}

/** Includes both ends, because one is the copy of the first session. If that stayed, `firstSession` would choose another. */
export function copiesToDelete(copies: readonly Cookie[], max: number): readonly Cookie[] {
  return copies.filter((_, index) => index < max - 1 || index === copies.length - 1);
}

export function isFirstVisit(copies: readonly Cookie[], now: number): boolean {
  return copies.some(([name]) => Math.abs(now - Number.parseInt(name.split('.')[1] ?? '', 36)) < FIRST_VISIT_MS);
}
