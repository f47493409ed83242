/**
 * The data directory of a stack. It has one owner at a time and never changes its layout.
 *
 * `layout.json` marks a directory as ours, and has the version of its files. A directory that contains other files and
 * no marker, or has a newer version, is never changed.
 */
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  clusterOf,
  endOrphanedServer,
  endOrphans,
  type FolderLock,
  hasCluster,
  hasRunPostgres,
  isLock,
  LocalStackError,
  markFolder,
  refuseLinksOfCopy,
  returnToOwner,
  storedSecret,
  tryLock,
} from '@seatlog/local-stack';

const MARKER = 'layout.json';
const LOCK = 'stack.lock';
/** The Finder of macOS leaves the first in any folder that it shows, and an empty ext4 disk has the second. */
const SYSTEM_FILES = ['.DS_Store', 'lost+found'];
const VERSION = 1;
const ORDER_SEGMENTS = 'broker-*/reservation-events-*/*.log';

export class StackFolder {
  readonly #dataDirectory: string;
  readonly #lock: FolderLock;

  private constructor(dataDirectory: string, lock: FolderLock) {
    this.#dataDirectory = dataDirectory;
    this.#lock = lock;
  }

  /** Throws if the directory is not writable, not ours or newer, or if another stack is running on it. */
  static claim(dataDirectory: string): StackFolder {
    try {
      mkdirSync(dataDirectory, { recursive: true });
      for (const folder of [dataDirectory, clusterOf(dataDirectory)].filter(existsSync))
        accessSync(folder, constants.W_OK);
    } catch (cause) {
      throw new LocalStackError(
        'FOLDER_NOT_WRITABLE',
        `Cannot write to ${dataDirectory}: ${(cause as Error).message}`,
        {
          hint: 'Use another folder for the data, or make yourself its owner with `sudo chown -R`.',
          cause,
        },
      );
    }
    const isEmpty = readdirSync(dataDirectory).every((name) => name.startsWith(LOCK) || SYSTEM_FILES.includes(name));
    const { version = 1, brokers } = readMarker(dataDirectory);
    if (version > VERSION) {
      throw new LocalStackError(
        'FOLDER_NEWER',
        `${dataDirectory} has format version ${version}, but this release of Seatlog reads only up to version ${VERSION}`,
        { hint: 'Upgrade Seatlog, or use another folder for the data.' },
      );
    }
    if (!isEmpty && brokers === undefined) {
      throw new LocalStackError('FOLDER_NOT_OURS', `${dataDirectory} contains other files, so it was not changed`, {
        hint: 'Use a new or an empty folder for the data.',
      });
    }
    const lock = tryLock(join(dataDirectory, LOCK));
    if (isLock(lock)) return new StackFolder(dataDirectory, lock);
    throw new LocalStackError(
      'FOLDER_IN_USE',
      `Another stack (process ${lock.holder}) is running on ${dataDirectory}`,
      { hint: `Stop it (Ctrl-C in its terminal, or kill ${lock.holder}), or use another data directory.` },
    );
  }

  release(): void {
    try {
      returnToOwner(this.#dataDirectory);
    } finally {
      this.#lock.release();
    }
  }

  /**
   * Ends the processes of a killed owner. Then deletes the data if `fresh` is true, otherwise checks that it has the
   * same number of brokers.
   */
  async prepare(brokers: number, fresh: boolean): Promise<void> {
    // What follows would otherwise delete files where a link leads.
    if (fresh) removeLinks(this.#dataDirectory);
    else refuseLinksOfCopy(this.#dataDirectory);
    await endOrphans(this.#dataDirectory);
    await endOrphanedServer(clusterOf(this.#dataDirectory));
    if (fresh) {
      for (const name of readdirSync(this.#dataDirectory)) {
        if (name !== LOCK && !SYSTEM_FILES.includes(name))
          rmSync(join(this.#dataDirectory, name), { recursive: true, force: true });
      }
    }
    const stored = readMarker(this.#dataDirectory).brokers;
    if (stored === undefined) {
      writeFileSync(join(this.#dataDirectory, MARKER), `${JSON.stringify({ version: VERSION, brokers })}\n`, {
        flush: true,
      });
    } else if (stored !== brokers) {
      throw new LocalStackError(
        'LAYOUT_MISMATCH',
        `${this.#dataDirectory} contains the data of ${stored} broker(s), not of ${brokers}`,
        { hint: 'Use another data directory, or start fresh, which deletes the data.' },
      );
    }
    markFolder(this.#dataDirectory);
    closeToOthers(this.#dataDirectory);
  }

  /**
   * Throws if the database is missing although the log has orders, because an empty one must not take its place. The log
   * of external brokers is not in this directory, so it is assumed to have orders if a database has run here.
   */
  checkDatabase(hasExternalBrokers: boolean): void {
    const folder = this.#dataDirectory;
    if (hasCluster(folder)) return;
    const hasOrders = globSync(ORDER_SEGMENTS, { cwd: folder }).some((file) => statSync(join(folder, file)).size > 0);
    if (!hasOrders && !(hasExternalBrokers && hasRunPostgres(folder))) return;
    throw new LocalStackError(
      'DATABASE_MISSING',
      `The database ${clusterOf(folder)} is missing, but the log ${hasOrders ? 'has' : 'may have'} orders, so nothing was started`,
      {
        hint:
          'Put that folder back, or set DATABASE_URL if the database is on another server. Releases up to 0.11.0 may have ' +
          'kept it in /var/tmp/seatlog-postgres-data-*. If it is lost, restore a backup with --restore. Without a backup, ' +
          'add --rebuild to your usual options: it rebuilds the orders from the log, without the names and addresses of ' +
          'the buyers. --fresh deletes the log too.',
      },
    );
  }

  secret(name: 'token' | 'operator' | 'door' | 'postgres' | 'redis'): string {
    return storedSecret(this.#dataDirectory, name);
  }
}

/** Logs and the payment simulator's files can have the data of buyers too. Only the owner of a folder can close it. */
function closeToOthers(folder: string): void {
  const { uid, mode } = statSync(folder);
  const user = process.getuid?.();
  // Root runs PostgreSQL as another user, who can enter a private folder only on Linux.
  if (user === 0 ? process.platform === 'linux' || uid !== 0 : user === uid) chmodSync(folder, mode & ~0o077);
}

function removeLinks(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isSymbolicLink()) unlinkSync(join(folder, entry.name));
}

/** Returns the valid fields of the marker, and none if there is no marker. */
function readMarker(dataDirectory: string): { readonly version?: number; readonly brokers?: number } {
  try {
    const marker = JSON.parse(readIfExists(join(dataDirectory, MARKER)) ?? '{}') as object;
    return Object.fromEntries(Object.entries(marker).filter(([, value]) => typeof value === 'number'));
  } catch {
    return {};
  }
}

function readIfExists(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}
