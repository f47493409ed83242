import { readFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { linkWithSecret } from '@seatlog/service';
import type { Configuration } from './configuration.ts';
import { ensureTokenSecret } from './token-secret.ts';

/** Generates the secrets of the operator and the door, and returns the links that contain them. */
export function staffLinks(configuration: Configuration): readonly { readonly page: string; readonly url: string }[] {
  const pages = [
    { page: 'console', variable: 'OPERATOR_SECRET', origin: configuration.CONSOLE_URL, path: '/sale' },
    { page: 'door', variable: 'DOOR_SECRET', origin: configuration.SHOP_URL, path: '/door' },
  ] as const;
  return pages.flatMap(({ page, variable, origin, path }) => {
    const file = configuration[`${variable}_FILE`];
    if (file === undefined) return [];
    ensureTokenSecret(file, variable);
    if (origin === undefined) return [];
    // The services prefer a secret from their environment. Its owner knows it, so it stays out of the log.
    const secret = configuration[variable] === undefined ? parseEnv(readFileSync(file, 'utf8'))[variable] : undefined;
    return [{ page, url: secret === undefined ? origin + path : linkWithSecret(origin + path, secret) }];
  });
}
