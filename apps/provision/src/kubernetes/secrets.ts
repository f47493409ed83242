/** Generates secrets in the cluster. `apply` does not know them, so it never changes them. */
import { randomBytes } from 'node:crypto';
import type { KubernetesApi } from './kubernetes-api.ts';

type Values = Readonly<Record<string, string>>;

const generate = (): string => randomBytes(32).toString('hex');

async function readSecret(api: KubernetesApi, name: string): Promise<Values | null> {
  const secret = await api<{ readonly data?: Values }>('GET', `secrets/${name}`);
  if (secret === null) return null;
  const entries = Object.entries(secret.data ?? {});
  return Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}

/** Adds the keys that the secret `ticketing` lacks. An operator who restores a backup brings only TOKEN_SECRET. */
export async function ensureTrialSecret(api: KubernetesApi): Promise<void> {
  const stored = await readSecret(api, 'ticketing');
  const keys = ['POSTGRES_PASSWORD', 'REDIS_PASSWORD', 'TOKEN_SECRET', 'OPERATOR_SECRET', 'DOOR_SECRET'];
  const values = { ...Object.fromEntries(keys.map((key) => [key, generate()])), ...stored };
  const stringData = {
    DATABASE_URL: `postgres://seatlog:${encodeURIComponent(values['POSTGRES_PASSWORD'] ?? '')}@postgres/seatlog`,
    REDIS_URL: `redis://:${encodeURIComponent(values['REDIS_PASSWORD'] ?? '')}@redis:6379`,
    ...values,
  };
  if (stored === null) await api('POST', 'secrets', { metadata: { name: 'ticketing' }, stringData });
  else await api('PATCH', 'secrets/ticketing', { stringData });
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
