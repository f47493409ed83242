import { bareValue, hasCode } from '@seatlog/runtime';
import { createLogger } from '../logging/logger.ts';

/**
 * Thrown if the environment of a process is invalid. The message says for each field what is expected, and contains no
 * URLs, keys or secrets.
 */
export class ConfigurationError extends Error {
  override readonly name = 'ConfigurationError';
  readonly code = 'CONFIGURATION_INVALID';
  readonly fields: readonly string[];

  constructor(fields: readonly string[], message: string) {
    super(message);
    this.fields = fields;
  }
}

/** Structural type of a zod schema. */
export interface EnvironmentSchema<T> {
  safeParse(input: unknown):
    | { readonly success: true; readonly data: T }
    | {
        readonly success: false;
        readonly error: {
          readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
        };
      };
}

/**
 * Validates the environment and returns a frozen configuration. Empty variables count as absent, as in shells and
 * Compose files, and so do those with only spaces or quotes.
 */
export function readConfiguration<T extends object>(
  schema: EnvironmentSchema<T>,
  environment: Readonly<Record<string, string | undefined>>,
): Readonly<T> {
  const variables = Object.fromEntries(
    Object.entries(environment).filter(([, value]) => value !== undefined && bareValue(value) !== ''),
  );
  const result = schema.safeParse(variables);
  if (result.success) return Object.freeze(result.data);
  const problems = result.error.issues.map((issue) => ({
    field: issue.path.map(String).join('.') || '(environment)',
    message: issue.message,
  }));
  throw new ConfigurationError(
    [...new Set(problems.map(({ field }) => field))],
    problems.map(({ field, message }) => `${field}: ${message}`).join('; '),
  );
}

/** EX_CONFIG in sysexits.h: the configuration is invalid, so a restart will not help. */
const EXIT_CONFIGURATION = 78;

/** Libraries validate some settings themselves, such as the Kafka client those for TLS and SASL. */
export function exitCodeOf(error: unknown): number {
  return hasCode(error, 'INVALID_CONFIGURATION') ? EXIT_CONFIGURATION : 1;
}

/** Reads the configuration from `process.env`. If it is invalid, logs the reason and exits with code 78. */
export function readConfigurationOrExit<T extends object>(service: string, schema: EnvironmentSchema<T>): Readonly<T> {
  try {
    return readConfiguration(schema, process.env);
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    createLogger({ service }).fatal({ code: error.code, fields: error.fields }, error.message);
    return process.exit(EXIT_CONFIGURATION);
  }
}
