import { readFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { linkWithSecret } from '@seatlog/service';
import type { Configuration } from './configuration.ts';
import { ensureTokenSecret } from './token-secret.ts';

/**
 * Generates the secrets of the operator and the door, and returns the links for the log. Logs are collected and passed on,
 * so only the links of a demo on this machine contain a secret.
 */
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
    const isDemo = configuration.PUBLIC_SHOP !== true && new URL(origin).hostname === 'localhost';
    // The services prefer a secret from their environment, which its owner knows.
    const secret =
      isDemo && configuration[variable] === undefined ? parseEnv(readFileSync(file, 'utf8'))[variable] : undefined;
    return [{ page, url: secret === undefined ? origin + path : linkWithSecret(origin + path, secret) }];
  });
}
