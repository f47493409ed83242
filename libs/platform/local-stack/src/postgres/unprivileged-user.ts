/** PostgreSQL refuses to run as root. If this process runs as root (containers, CI, sudo), the server runs as another user. */
import { chownSync, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LocalStackError } from '../local-stack-error.ts';

export interface UnprivilegedUser {
  readonly uid: number;
  readonly gid: number;
}

export const NOBODY: UnprivilegedUser = { uid: 65534, gid: 65534 };
const EXECUTABLE_BY_OTHERS = 0o001;

export const isRoot = (): boolean => process.getuid?.() === 0;

/**
 * Returns the user that must run the server; undefined for the current user. The owner of the data directory is
 * preferred, so that the database still opens for them after a start with sudo.
 */
export function userForPostgres(dataDirectory: string): UnprivilegedUser | undefined {
  if (!isRoot()) return undefined;
  const { uid } = statSync(dataDirectory);
  return uid === 0 ? NOBODY : { ...NOBODY, uid };
}

/** initdb and the single-user mode need a user with a name. The owner of a folder that is mounted into a container may have none. */
export function namedUser(user: UnprivilegedUser | undefined): UnprivilegedUser | undefined {
  return user !== undefined && process.platform === 'linux' ? NOBODY : user;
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
 * Returns the path of `folder` for a program that runs as `user` and has it as its working directory. The program enters
 * it before it gives up root, and Linux's link to it needs no access to its parents, such as a private home directory.
 */
export function pathForUser(user: UnprivilegedUser | undefined, folder: string): string {
  if (user === undefined) return folder;
  if (process.platform === 'linux') return '/proc/self/cwd';
  if (canReach(user, folder)) return folder;
  throw new LocalStackError(
    'FOLDER_NOT_WRITABLE',
    `PostgreSQL cannot run as root, and ${folder} is in a private folder`,
    {
      hint: 'Make yourself the owner of the data folder with `sudo chown -R`, and start without sudo.',
    },
  );
}

/** Follows no links in the folder. The folder itself changes last, so its owner shows that the change is complete. */
export function changeOwner(folder: string, { uid, gid }: UnprivilegedUser): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    const status = lstatSync(path);
    if (status.isDirectory()) changeOwner(path, { uid, gid });
    else if (status.uid !== uid) lchownSync(path, uid, gid);
  }
  if (statSync(folder).uid !== uid) chownSync(folder, uid, gid);
}

/** Gives the files that root has created in another user's folder to that user, whose next start must write to them. */
export function returnToOwner(folder: string): void {
  const owner = statSync(folder, { throwIfNoEntry: false });
  if (isRoot() && owner !== undefined && owner.uid !== 0) changeOwner(folder, owner);
}
