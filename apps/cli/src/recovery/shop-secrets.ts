/** The secrets with which a shop checks tickets, for the commands that back it up or restore it. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fingerprintOf, MIN_TOKEN_SECRET_LENGTH } from '@seatlog/booking';
import { bareValue } from '@seatlog/runtime';
import { field } from '@seatlog/service';
import type { Terminal } from '../context.ts';
import type { Shop } from '../shop-database.ts';
import { OperationError } from '../failures.ts';

export function demoSecretFile(dataDirectory: string): string {
  return join(dataDirectory, 'token-secret');
}

/** The entry point of Compose sets TOKEN_SECRET_FILE if the shop uses a generated secret. */
export function whereSecretIs({ dataDirectory }: Shop, env: Terminal['env']): string {
  if (dataDirectory !== undefined) return `Unless you have set it, it is in\n      ${demoSecretFile(dataDirectory)}`;
  const file = env['TOKEN_SECRET_FILE'];
  if (!file) return 'It is among the variables of the booking API.';
  return `Add the line that this prints to .env:\n      docker compose exec booking-api cat ${file}`;
}

/**
 * Returns the fingerprints of the secrets that the shop accepts if it is started with the variables of this command.
 * A secret that it has yet to generate is not among them. Returns null if the command does not have its variables.
 */
export function configuredSecrets({ dataDirectory }: Shop, env: Terminal['env']): string[] | null {
  const file = dataDirectory && demoSecretFile(dataDirectory);
  const secret = secretIn(env, 'TOKEN_SECRET') ?? (file && existsSync(file) ? readFileSync(file, 'utf8') : '');
  if (secret === '' && !file && !env['TOKEN_SECRET_FILE']) return null;
  const list = secretIn(env, 'FORMER_TOKEN_SECRETS');
  const { data: former = [], error } = field.secrets(MIN_TOKEN_SECRET_LENGTH).optional().safeParse(list);
  if (error) throw new OperationError(`FORMER_TOKEN_SECRETS: ${error.issues[0]?.message}`, 'correct the variable');
  return [secret, ...former].filter((each) => each !== '').map(fingerprintOf);
}

/** As the services read it: an empty variable counts as absent, and any other is taken exactly. */
export function secretIn(env: Terminal['env'], variable: string): string | undefined {
  return bareValue(env[variable] ?? '') === '' ? undefined : env[variable];
}
