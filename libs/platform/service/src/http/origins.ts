export const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '[::1]'];

/** Returns the origin of a URL. All names of the loopback interface are equivalent. */
export function originsOf(url: string): readonly string[] {
  const { protocol, hostname, port, origin } = new URL(url);
  if (!LOOPBACK_HOSTS.includes(hostname)) return [origin];
  return LOOPBACK_HOSTS.map((name) => new URL(`${protocol}//${name}:${port}`).origin);
}

/** Like `originsOf`, but on loopback any port matches, because a forwarded port may have another number. Only for public data. */
export function originsOnAnyLocalPort(url: string): (string | RegExp)[] {
  const { hostname, origin } = new URL(url);
  return [LOOPBACK_HOSTS.includes(hostname) ? /^https?:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/ : origin];
}
