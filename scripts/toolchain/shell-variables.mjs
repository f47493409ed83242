// Adapts a shell that is set up for other work, so that a command can reach the servers that it starts itself. This
// must happen before the command starts, because Node.js reads the variables of a proxy only then.

/** `fetch` and `node:http` spell the IPv6 address differently. */
const LOOPBACK = 'localhost,127.0.0.1,::1,[::1]';

export function forLocalServers(environment) {
  return withLoopbackUnproxied(withoutOtherPostgres(environment));
}

/** Variables such as PGSSLMODE complete DATABASE_URL. Without it, they describe a server that no command uses. */
function withoutOtherPostgres(environment) {
  if (/[^\s"']/.test(environment.DATABASE_URL ?? '')) return environment;
  return Object.fromEntries(Object.entries(environment).filter(([name]) => !/^PG[A-Z]/.test(name)));
}

/** A proxy cannot reach this machine's loopback interface. Downloads still use it. */
function withLoopbackUnproxied(environment) {
  const hasProxy = Object.keys(environment).some((name) => /^(https?|all)_proxy$/i.test(name));
  const exceptions = environment.no_proxy || environment.NO_PROXY;
  // Some programs understand the asterisk only if it stands alone.
  if (!hasProxy || exceptions === '*') return environment;
  const extended = exceptions ? `${exceptions},${LOOPBACK}` : LOOPBACK;
  return { ...environment, no_proxy: extended, NO_PROXY: extended };
}
