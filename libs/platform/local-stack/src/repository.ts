import { join, resolve } from 'node:path';

export const repositoryRoot = resolve(import.meta.dirname, '../../../..');

/** Returns the git-ignored directory for everything that a running layout writes. Layouts never share a directory. */
export function layoutDirectory(layout: string): string {
  return join(repositoryRoot, '.data', layout);
}

/** Returns the git-ignored directory for downloads. It can be deleted at any time. */
export function cacheDirectory(name: string): string {
  return join(repositoryRoot, '.cache', name);
}
