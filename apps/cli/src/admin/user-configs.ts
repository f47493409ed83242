/** kafka-configs.sh presents the SCRAM credentials of users as configs. */
import type { ScramCredentialAlteration } from '@seatlog/kafka-client';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';

const MECHANISMS = ['scram-sha-256', 'scram-sha-512'] as const;

export async function describeUsers(context: Context, name: string | undefined): Promise<void> {
  const admin = await context.admin();
  const users = await admin.describeUserScramCredentials(name === undefined ? {} : { users: [name] });
  const lines = users.map(({ user, credentials }) => {
    const configs = credentials.map(
      ({ mechanism, iterations }) => `${mechanism.toUpperCase()}=iterations=${iterations}`,
    );
    return `SCRAM credential configs for user-principal '${user}' are ${configs.join(', ')}`;
  });
  await context.result('configs.describe', { users }, lines);
}

export async function alterUser(
  context: Context,
  user: string,
  changes: ReadonlyMap<string, string | null>,
  dryRun: boolean,
): Promise<void> {
  const alterations = [...changes].map(([config, value]) => alterationOf(user, config, value));
  if (dryRun) return;
  const admin = await context.admin();
  // Kafka rejects a request that alters one user twice.
  for (const alteration of alterations) await admin.alterUserScramCredentials([alteration]);
}

/** Errors do not quote the input, because it contains a password. */
function alterationOf(user: string, config: string, value: string | null): ScramCredentialAlteration {
  const mechanism = MECHANISMS.find((name) => name === config.toLowerCase());
  if (mechanism === undefined) throw new UsageError('unknown config of a user', 'use SCRAM-SHA-256 or SCRAM-SHA-512');
  if (value === null) return { user, mechanism, password: null };
  const [, iterations, password] = /^\s*(?:iterations\s*=\s*(\d+)\s*,\s*)?password=(.+)$/.exec(value) ?? [];
  if (password === undefined) {
    throw new UsageError(`invalid value of ${config}`, 'use [password=secret] or [iterations=8192,password=secret]');
  }
  return { user, mechanism, password, ...(iterations !== undefined && { iterations: Number(iterations) }) };
}
