/** Finds environment variables by recording which ones the code reads. */
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { configurationSchemas, searchSources, sources } from './programs.ts';

const NAME = /^[A-Z][A-Z0-9_]+$/;
/** Variables of the operating system, of tools and of tests. */
const FOREIGN = /^(PATH|HOME|INIT_CWD|TMPDIR|XDG_\w+|VITEST\w*|MUTATION_\w+|NODE_\w+|GOMAXPROCS|GOGC)$/;
const DIRECT = 'direct ';

function variablesReadBy(read: (environment: Record<string, string>) => unknown, values = {}): string[] {
  const names: string[] = [];
  const get = (target: object, name: string | symbol): unknown => {
    if (typeof name === 'string' && NAME.test(name)) names.push(name);
    return Reflect.get(target, name);
  };
  read(new Proxy(values, { get }));
  return names;
}

function ofServices(): string[] {
  return [...configurationSchemas()].flatMap(([service, schema]) => {
    const required = new Set(schema.safeParse({}).error?.issues.map(({ path }) => String(path[0])));
    return [
      `${service} requires [${[...required].sort().join(', ')}]`,
      ...variablesReadBy((environment) => schema.safeParse(environment)).map((name) => `${service} ${name}`),
    ];
  });
}

export function ofClient(): string[] {
  const values = {
    KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_SASL_MECHANISM: 'PLAIN',
    KAFKA_SASL_USERNAME: 'name',
    KAFKA_SASL_PASSWORD: 'password',
  };
  return variablesReadBy(securityFromEnvironment, values);
}

/** Variables that are read without a schema. A pinned one is kept as long as the code names it, outside of comments. */
export function direct(pinned: readonly string[]): string[] {
  const accesses = sources.flatMap(({ text }) => text.match(/env(ironment)?\['[A-Z0-9_]+'\]/g) ?? []);
  const names = accesses.map((access) => access.split("'")[1] ?? '').filter((name) => !FOREIGN.test(name));
  const others = pinned
    .filter((entry) => entry.startsWith(DIRECT))
    .map((entry) => entry.slice(DIRECT.length))
    .filter((name) => !names.includes(name) && searchSources(`['.]${name}([^A-Z_]|$)|^ *${name}:`).length > 0);
  return [...names, ...others];
}

export const variables = (pinned: readonly string[]): string[] => [
  ...ofServices(),
  ...ofClient().map((name) => `kafka-client ${name}`),
  ...direct(pinned).map((name) => DIRECT + name),
];
