import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const SECRET_BYTES = 32;

export const secretFile = (dataDirectory: string, name: string): string => join(dataDirectory, `${name}-secret`);

/**
 * Returns a secret that is stored with the data, so that tokens and links stay valid after a restart. It is generated if
 * its file is missing, or empty after a power cut. Only the owner can read the file.
 */
export function storedSecret(dataDirectory: string, name: string): string {
  const file = secretFile(dataDirectory, name);
  const stored = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (stored !== '') return stored;
  const secret = randomBytes(SECRET_BYTES).toString('base64url');
  writeFileSync(file, secret, { mode: 0o600, flush: true });
  return secret;
}
