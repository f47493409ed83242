import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, rmSync, writeFileSync } from 'node:fs';
import { hasCode } from '@seatlog/runtime';
import type { Configuration } from './configuration.ts';

const SECRET_BYTES = 32;

class TokenSecretError extends Error {
  override readonly name = 'TokenSecretError';
  /** Ends the process with the exit code for an invalid configuration. */
  readonly code = 'INVALID_CONFIGURATION';
}

/** No backup contains a generated secret, so a public shop would lose it with its machine, and all tickets with it. */
export function requireOwnTokenSecret({
  PUBLIC_SHOP,
  TOKEN_SECRET,
  TOKEN_SECRET_FILE: file,
}: Partial<Configuration>): void {
  if (PUBLIC_SHOP !== true || TOKEN_SECRET !== undefined || file === undefined) return;
  const remedy = existsSync(file)
    ? `This shop has signed its tickets with a generated one, so do not choose another. Add the line that this prints to .env: docker compose run --rm --no-deps provision cat ${file}`
    : 'Add it to .env, with the value that this prints: openssl rand -hex 32';
  throw new TokenSecretError(
    `TOKEN_SECRET is not set. A public shop needs it, and a copy on another machine. ${remedy}`,
  );
}

/**
 * Writes `<variable>=<random text>` to the file unless it exists. The secret must survive restarts, otherwise tokens
 * and links become invalid. Atomic, even if two processes race. Returns whether this call created the file.
 */
export function ensureTokenSecret(file: string, variable = 'TOKEN_SECRET'): boolean {
  if (existsSync(file)) return false;
  const temporaryFile = `${file}.${process.pid}`;
  const secret = randomBytes(SECRET_BYTES).toString('base64url');
  writeFileSync(temporaryFile, `${variable}=${secret}\n`, { mode: 0o600, flush: true });
  try {
    linkSync(temporaryFile, file);
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  } finally {
    rmSync(temporaryFile, { force: true });
  }
}
