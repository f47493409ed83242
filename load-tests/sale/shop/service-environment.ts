/** The variables that a user's own service and its driver get. Pure. */
import { DEFAULT_SIMULATOR_SECRET } from '@seatlog/payments';
import type { ServiceEndpoints, StackEndpoints } from '@seatlog/ticketing-stack';

/** `PGHOST` and its like would name another database, and the variables of Stripe a real account. */
const FOREIGN_NAME = /^(PG[A-Z]|STRIPE_)/;
/** A secret key, a restricted key or a webhook secret of Stripe, also inside a URL or JSON. */
const STRIPE_SECRET = /(?<![a-z])([sr]k_(live|test|org)_|whsec_)\w/i;

/** Returns the variables of the shell, with the servers of the test instead of real ones. */
export function serviceEnvironment(
  shell: NodeJS.ProcessEnv,
  endpoints: ServiceEndpoints & Pick<StackEndpoints, 'paymentSimulatorUrl'>,
): NodeJS.ProcessEnv {
  const { brokers, databaseUrl, redisUrl, paymentSimulatorUrl } = endpoints;
  const kept = Object.entries(shell).filter(
    ([name, value = '']) => !FOREIGN_NAME.test(name) && !STRIPE_SECRET.test(value),
  );
  return {
    ...Object.fromEntries(kept),
    BROKERS: brokers,
    // Some libraries, such as SQLAlchemy, take only the long scheme.
    DATABASE_URL: databaseUrl.replace(/^postgres:/, 'postgresql:'),
    REDIS_URL: redisUrl,
    ...(paymentSimulatorUrl && { STRIPE_API_BASE: paymentSimulatorUrl, STRIPE_SECRET_KEY: DEFAULT_SIMULATOR_SECRET }),
  };
}
