/** Finds environment variables by recording which ones the code reads. */
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { sources } from './programs.ts';

const NAME = /^[A-Z][A-Z0-9_]+$/;
/** Variables of the operating system, of tools and of tests. */
const FOREIGN = /^(PATH|HOME|INIT_CWD|TMPDIR|XDG_\w+|VITEST\w*|MUTATION_\w+|NODE_\w+|GOMAXPROCS|GOGC)$/;

function variablesReadBy(read: (environment: Record<string, string>) => unknown, values = {}): string[] {
  const names: string[] = [];
  const get = (target: object, name: string | symbol): unknown => {
    if (typeof name === 'string' && NAME.test(name)) names.push(name);
    return Reflect.get(target, name);
  };
  read(new Proxy(values, { get }));
  return names;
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

/** Variables that are read without a schema. */
export function direct(): string[] {
  const accesses = sources.flatMap(({ text }) => text.match(/env(ironment)?\['[A-Z0-9_]+'\]/g) ?? []);
  return accesses.map((access) => access.split("'")[1] ?? '').filter((name) => !FOREIGN.test(name));
}
