import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** The root of the checkout, or of the installed package, which has its data files at the same paths. */
export const repositoryRoot = resolve(import.meta.dirname, '../../../..');

/**
 * True for the sources and for the bundles of a checkout. False in the compiled `seatlog` package. That may be read-only,
 * and an update replaces it, so nothing is written there.
 */
export const isCheckout = /\.ts$|\/\.cache\/bundles\/[\w-]+\/[^/]+$/.test(import.meta.filename);

/** Returns the directory for everything that a running layout writes. Layouts never share a directory. */
export function layoutDirectory(layout: string): string {
  return join(isCheckout ? repositoryRoot : process.cwd(), '.data', layout);
}

/** Returns the directory for downloads. It can be deleted at any time. scripts/bootstrap.mjs uses the same parent. */
export function cacheDirectory(name: string): string {
  if (isCheckout) return join(repositoryRoot, '.cache', name);
  return resolve(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'seatlog', name);
}
