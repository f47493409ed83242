import * as fs from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { type FileLock, FileSystemError } from './file-system.ts';
import { toFileSystemError } from './node-errors.ts';

/**
 * Takes an exclusive lock that the kernel releases when the process dies, even by SIGKILL.
 *
 * Node has no file locks, but its built-in SQLite takes POSIX record locks: an exclusive transaction on an empty
 * database locks bytes of the file and writes nothing to it. This lock and a JVM's `FileChannel.tryLock` on the whole
 * file exclude each other.
 */
export function lockFile(path: string): FileLock {
  try {
    return acquire(path);
  } catch (cause) {
    const result = sqliteResult(cause);
    if (result === SQLITE_BUSY) throw lockedError(path);
    if (result !== SQLITE_NOT_A_DATABASE) throw toFileSystemError('lock', path, cause);
    // The contents do not come from such a lock. Truncate the file, which keeps the inode, and lock it.
    fs.truncateSync(path, 0);
    return acquire(path);
  }
}

const SQLITE_BUSY = 5;
const SQLITE_NOT_A_DATABASE = 26;

/** Keeps a reference to each connection, because a garbage-collected connection would release its lock. */
const openLocks = new Set<DatabaseSync>();

function acquire(path: string): FileLock {
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    // An in-memory journal avoids a second file.
    database.exec('PRAGMA journal_mode=MEMORY; PRAGMA locking_mode=EXCLUSIVE; BEGIN EXCLUSIVE');
  } catch (cause) {
    database.close();
    throw cause;
  }
  openLocks.add(database);
  return {
    release() {
      if (openLocks.delete(database)) database.close();
    },
  };
}

function sqliteResult(cause: unknown): number | null {
  return cause instanceof Error && 'errcode' in cause && typeof cause.errcode === 'number' ? cause.errcode : null;
}

function lockedError(path: string): FileSystemError {
  const holder = findLockHolder(path);
  const owner = holder === null ? 'another process' : holder === process.pid ? 'this process' : `process ${holder}`;
  return new FileSystemError('ELOCKED', 'lock', path, `held by ${owner}`);
}

function findLockHolder(path: string): number | null {
  try {
    const inode = fs.statSync(path).ino;
    for (const line of fs.readFileSync('/proc/locks', 'latin1').split('\n')) {
      const [, , , access, pid, file] = line.split(/\s+/);
      if (access === 'WRITE' && file?.split(':')[2] === String(inode)) return Number(pid);
    }
  } catch {
    // Only improves the error message; not every system has this file.
  }
  return null;
}
