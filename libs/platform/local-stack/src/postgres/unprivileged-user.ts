/** PostgreSQL refuses to run as root. If this process runs as root (containers, CI), the server runs as `nobody`. */
import { chmodSync, chownSync, mkdirSync, statSync } from 'node:fs';
import { createHash } from 'node:crypto';
import { dirname, join, resolve } from 'node:path';

export interface UnprivilegedUser {
  readonly uid: number;
  readonly gid: number;
}

const NOBODY: UnprivilegedUser = { uid: 65534, gid: 65534 };
const EXECUTABLE_BY_OTHERS = 0o001;
/** Survives a reboot on common systems, and all users have access to it. */
export const SHARED_DIRECTORY = '/var/tmp';
/** Name prefix of the clusters in `SHARED_DIRECTORY`. */
export const EXTERNAL_CLUSTER_PREFIX = 'seatlog-postgres-data-';

/** Returns the user that must run the server; undefined for the current user. */
export function userForPostgres(): UnprivilegedUser | undefined {
  return process.getuid?.() === 0 ? NOBODY : undefined;
}

/** Returns whether the user has access to `path` and all of its parent directories. */
export function canReach(user: UnprivilegedUser, path: string): boolean {
  let folder = resolve(path);
  for (;;) {
    const status = statSync(folder, { throwIfNoEntry: false });
    const canEnter = status === undefined || status.uid === user.uid || (status.mode & EXECUTABLE_BY_OTHERS) !== 0;
    if (!canEnter) return false;
    const parent = dirname(folder);
    if (parent === folder) return true;
    folder = parent;
  }
}

/**
 * Creates a directory that the server can own: `intendedPath` or, if the user has no access to it (a checkout in a private
 * home directory), one in /var/tmp whose name is derived from it.
 */
export function createOwnedFolder(user: UnprivilegedUser | undefined, intendedPath: string): string {
  const folder = reachablePath(user, intendedPath);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  chmodSync(folder, 0o700);
  return folder;
}

export function reachablePath(user: UnprivilegedUser | undefined, intendedPath: string): string {
  if (user === undefined || canReach(user, dirname(intendedPath))) return intendedPath;
  const name = createHash('sha256').update(resolve(intendedPath)).digest('hex').slice(0, 16);
  return join(SHARED_DIRECTORY, `${EXTERNAL_CLUSTER_PREFIX}${name}`);
}
