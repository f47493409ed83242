/** Generates secrets in the cluster. `apply` does not know them, so it never changes them. */
import { randomBytes } from 'node:crypto';
import type { KubernetesApi } from './kubernetes-api.ts';

type Values = Readonly<Record<string, string>>;

/** With a new value, the services could not log in to an existing database, or would refuse its tickets. */
const KEYS_OF_DATABASE = ['POSTGRES_PASSWORD', 'TOKEN_SECRET'];
const TRIAL_KEYS = [...KEYS_OF_DATABASE, 'REDIS_PASSWORD', 'OPERATOR_SECRET', 'DOOR_SECRET'];
const DATABASE_CLAIM = 'persistentvolumeclaims/data-postgres-0';
/** An annotation of that claim, so that it is deleted together with the data. */
const HAS_SECRET = 'seatlog/has-secret';

interface Claim {
  readonly metadata: { readonly annotations?: Values };
}

const generate = (): string => randomBytes(32).toString('hex');

async function readSecret(api: KubernetesApi, name: string): Promise<Values | null> {
  const secret = await api<{ readonly data?: Values }>('GET', `secrets/${name}`);
  if (secret === null) return null;
  const entries = Object.entries(secret.data ?? {});
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}

/**
 * Adds the keys that the secret `ticketing` lacks. An operator who restores a backup brings only TOKEN_SECRET. Throws if
 * an existing database depends on a missing key.
 */
export async function ensureTrialSecret(api: KubernetesApi): Promise<void> {
  const stored = await readSecret(api, 'ticketing');
  const lost = KEYS_OF_DATABASE.filter((key) => stored?.[key] === undefined);
  const claim = await api<Claim>('GET', DATABASE_CLAIM);
  if (lost.length > 0 && claim?.metadata.annotations?.[HAS_SECRET] !== undefined) throw lostSecretError(lost);
  const values = { ...Object.fromEntries(TRIAL_KEYS.map((key) => [key, generate()])), ...stored };
  const stringData = {
    DATABASE_URL: `postgres://seatlog:${encodeURIComponent(values['POSTGRES_PASSWORD'] ?? '')}@postgres/seatlog`,
    REDIS_URL: `redis://:${encodeURIComponent(values['REDIS_PASSWORD'] ?? '')}@redis:6379`,
    ...values,
  };
  if (stored === null) await api('POST', 'secrets', { metadata: { name: 'ticketing' }, stringData });
  else await api('PATCH', 'secrets/ticketing', { stringData });
  if ((await api<Claim>('GET', DATABASE_CLAIM)) !== null)
    await api('PATCH', DATABASE_CLAIM, { metadata: { annotations: { [HAS_SECRET]: 'true' } } });
}

function lostSecretError(keys: readonly string[]): Error {
  const read = `kubectl exec deploy/seatlog -- printenv | grep -E '^(${TRIAL_KEYS.join('|')})=' >ticketing.env`;
  const store = 'kubectl create secret generic ticketing --from-env-file ticketing.env';
  return new Error(
    `The secret ticketing is missing or lacks ${keys.join(' and ')}, but the database exists. New values would lock the services out, or make all tickets invalid, so none were generated. ` +
      `Restart no pod, because the running ones still have the values. Save them with \`${read}\`. ` +
      `Then delete what is left of the secret, and run \`${store}\`. See docs/kubernetes.md#a-lost-volume-or-secret.`,
  );
}

/** Returns the password of a Kafka user. Its secret has the user's name, and the same keys as one of Strimzi. */
export async function ensureLogin(api: KubernetesApi, name: string): Promise<string> {
  const stored = await readSecret(api, name);
  if (stored !== null) {
    const { password } = stored;
    if (password === undefined) throw new Error(`The secret ${name} has no password. Delete it, to get a new one.`);
    return password;
  }
  const password = generate();
  const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${name}" password="${password}";`;
  await api('POST', 'secrets', { metadata: { name }, stringData: { password, 'sasl.jaas.config': login } });
  return password;
}
