import { randomBytes } from 'node:crypto';
import { existsSync, linkSync, rmSync, writeFileSync } from 'node:fs';
import { hasCode } from '@seatlog/runtime';

const SECRET_BYTES = 32;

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
