/**
 * Lets one process own a folder, by a file that names this process. The lock of a process that has ended is taken over
 * immediately, without a timeout or manual clean-up. So is a lock that was copied with its folder.
 */
import { linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { randomUUID } from 'node:crypto';
import { dirname } from 'node:path';
import { folderIdOf } from './folder-identity.ts';
import { LocalStackError } from './local-stack-error.ts';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';

interface Owner extends ProcessIdentity {
  /** Distinguishes several locks of the same process. */
  readonly token: string;
  /** Id of the folder in which the lock was taken. */
  readonly folder: string | undefined;
}

export interface FolderLock {
  release(): void;
}

/** Returns the lock, or the pid of the running process that holds it. */
export function tryLock(file: string): FolderLock | { readonly holder: number } {
  mkdirSync(dirname(file), { recursive: true });
  const identity = identityOf(process.pid);
  if (identity === undefined) throw new Error('This process is missing in the process table');
  const self: Owner = { ...identity, token: randomUUID(), folder: folderIdOf(dirname(file)) };
  const temporaryFile = `${file}.${self.token}`;
  writeFileSync(temporaryFile, JSON.stringify(self));
  try {
    for (;;) {
      if (linkIfAbsent(temporaryFile, file)) return { release: () => release(file, self.token) };
      const holder = readOwner(file);
      if (holder !== undefined && holds(holder, file)) return { holder: holder.pid };
      removeStale(file, holder?.token);
    }
  } finally {
    rmSync(temporaryFile, { force: true });
  }
}

export function isLock(outcome: ReturnType<typeof tryLock>): outcome is FolderLock {
  return 'release' in outcome;
}

/** Returns the pid of the running process that holds the lock, or null. */
export function lockHolder(file: string): number | null {
  const owner = readOwner(file);
  return owner !== undefined && holds(owner, file) ? owner.pid : null;
}

function holds(owner: Owner, file: string): boolean {
  return isAlive(owner) && owner.folder === folderIdOf(dirname(file));
}

const POLL_INTERVAL_MS = 50;

/** Waits for the lock, and rejects after `ms` milliseconds. */
export async function acquireLock(file: string, ms: number, purpose: string): Promise<FolderLock> {
  const end = performance.now() + ms;
  for (;;) {
    const outcome = tryLock(file);
    if (isLock(outcome)) return outcome;
    if (performance.now() > end) {
      throw new LocalStackError(
        'LOCK_NOT_FREE_IN_TIME',
        `Timed out waiting for ${purpose}, locked by process ${outcome.holder}`,
        {
          hint: `Wait for the process or end it: kill ${outcome.holder}`,
        },
      );
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
}

/** Creating a link is atomic and includes the content, so no process can read a partially written owner. */
function linkIfAbsent(temporaryFile: string, file: string): boolean {
  try {
    linkSync(temporaryFile, file);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Several processes may see the same stale lock. Only one of them succeeds in renaming it, and restores the file if it
 * is a new lock.
 */
function removeStale(file: string, staleToken: string | undefined): void {
  const staleFile = `${file}.stale-${randomUUID()}`;
  try {
    renameSync(file, staleFile);
  } catch {
    return;
  }
  const moved = readOwner(staleFile);
  if (moved !== undefined && moved.token !== staleToken) linkIfAbsent(staleFile, file);
  rmSync(staleFile, { force: true });
}

function release(file: string, token: string): void {
  if (readOwner(file)?.token === token) rmSync(file, { force: true });
}

function readOwner(file: string): Owner | undefined {
  try {
    const owner = JSON.parse(readFileSync(file, 'utf8')) as Partial<Owner>;
    const { pid, startTime, token, folder } = owner;
    if (pid === undefined || startTime === undefined || token === undefined) return undefined;
    return { pid, startTime, token, folder };
  } catch {
    return undefined;
  }
}
