import { resolve } from 'node:path';

/**
 * Environment variables that child processes inherit. All others are removed, because they could change the
 * configuration by accident: a KAFKA_* variable in the shell, for example, overrides the properties file of a broker.
 */
const INHERITED_VARIABLES = [
  'PATH',
  'HOME',
  'TMPDIR',
  'LANG',
  'TZ',
  'NODE_COMPILE_CACHE',
  'NODE_EXTRA_CA_CERTS',
  'NO_COLOR',
];
const INHERITED_PREFIX = 'OTEL_';

export function childEnvironment(
  own: Readonly<Record<string, string>>,
  parent: Readonly<Record<string, string | undefined>> = process.env,
): Readonly<Record<string, string | undefined>> {
  const inherited = Object.entries(parent).filter(
    ([name]) => INHERITED_VARIABLES.includes(name) || name.startsWith(INHERITED_PREFIX),
  );
  return { ...Object.fromEntries(inherited), ...own };
}

/** Returns the variables that configure TLS and SASL in Kafka clients. They are for apps, not for brokers. */
export function securityVariables(): Readonly<Record<string, string>> {
  const variables = Object.entries(process.env).filter(([name]) => /^KAFKA_(SECURITY|SASL|SSL)_/.test(name));
  // Child processes have another working directory.
  return Object.fromEntries(
    variables.map(([name, value = '']) => [name, value !== '' && name.endsWith('_LOCATION') ? resolve(value) : value]),
  );
}

/** Returns the variables that complete the URL of a user's own PostgreSQL, such as PGPASSWORD. */
export function postgresVariables(): Readonly<Record<string, string>> {
  const variables = Object.entries(process.env).filter(([name]) => /^PG[A-Z]/.test(name));
  return Object.fromEntries(variables.map(([name, value = '']) => [name, value]));
}
