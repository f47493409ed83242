import { once } from 'node:events';
import { connect } from 'node:net';
import { abortable, bareValue, errorMessage, formatAddress, parseAddresses, parseUrl } from '@seatlog/runtime';
import { LocalStackError, pingRedis, query } from '@seatlog/local-stack';

/** Existing servers to use instead of starting new ones. */
export interface ExternalServices {
  readonly databaseUrl?: string;
  readonly redisUrl?: string;
  readonly brokers?: string;
  /** The brokers serve a test, which must find them unused and leaves them so. `borrowedServices` sets it. */
  readonly isBorrowed?: boolean;
}

const CHECK_TIMEOUT_MS = 10_000;

const PARSERS = {
  DATABASE_URL: (text: string): string => parseUrl(text, ['postgres', 'postgresql']),
  REDIS_URL: (text: string): string => parseUrl(text, ['redis', 'rediss']),
  BROKERS: (text: string): string => parseAddresses(text).map(formatAddress).join(','),
};

type Variable = keyof typeof PARSERS;

/**
 * Reads DATABASE_URL, REDIS_URL and BROKERS as the services do. Empty variables count as absent. An invalid value is
 * left to `checkExternalServices`, because a command may not need that server.
 */
export function externalServices(environment: NodeJS.ProcessEnv = process.env): ExternalServices {
  const read = (variable: Variable): string => {
    const text = bareValue(environment[variable] ?? '');
    try {
      return PARSERS[variable](text);
    } catch {
      return text;
    }
  };
  const databaseUrl = read('DATABASE_URL');
  const redisUrl = read('REDIS_URL');
  const brokers = read('BROKERS');
  return {
    ...(databaseUrl === '' ? {} : { databaseUrl }),
    ...(redisUrl === '' ? {} : { redisUrl }),
    ...(brokers === '' ? {} : { brokers }),
  };
}

/** Throws an error that names the variable if a value is invalid or its server cannot be reached. */
export async function checkExternalServices({ databaseUrl, redisUrl, brokers }: ExternalServices): Promise<void> {
  await checkServer('DATABASE_URL', databaseUrl, (url) => query(url, 'SELECT 1'));
  await checkServer('REDIS_URL', redisUrl, pingRedis);
  await checkServer('BROKERS', brokers, connectToAny);
}

async function checkServer(
  variable: Variable,
  value: string | undefined,
  connectTo: (value: string) => Promise<unknown>,
): Promise<void> {
  if (value === undefined) return;
  try {
    await abortable(connectTo(PARSERS[variable](value)), AbortSignal.timeout(CHECK_TIMEOUT_MS));
  } catch (cause) {
    // Without the value, because it may contain a password.
    throw new LocalStackError(
      'EXTERNAL_SERVICE_INVALID',
      `Cannot use the server in ${variable}: ${errorMessage(cause)}`,
      {
        hint: `Correct the variable ${variable}, or unset it.`,
        cause,
      },
    );
  }
}

async function connectToAny(brokers: string): Promise<void> {
  const attempts = parseAddresses(brokers).map(async ({ host, port }) => {
    const socket = connect(port, host);
    await once(socket, 'connect');
    socket.destroy();
  });
  await Promise.any(attempts).catch(({ errors }: AggregateError) => Promise.reject(errors[0] as Error));
}
