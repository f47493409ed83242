/**
 * Tells a folder from its copies, which have files that name the processes and the paths of the original. A path cannot do
 * that, because a folder can be renamed or reached through a link, and a copy can take its name. Its inode can.
 */
import { existsSync, globSync, readFileSync, readlinkSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { LocalStackError } from './local-stack-error.ts';

const INODE_FILE = 'folder-inode';

/** Returns the device and the inode, which are valid until the next boot. Undefined if the folder cannot be reached. */
export function folderIdOf(folder: string): string | undefined {
  try {
    const { dev, ino } = statSync(folder, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return undefined;
  }
}

/** Returns whether a process has one of these working directories. Undefined if the system does not say, as on macOS. */
export function worksIn(pid: number, folder: string): boolean | undefined {
  const id = folderIdOf(`/proc/${pid}/cwd`);
  return id === undefined ? undefined : folderIdOf(folder) === id;
}

/** Returns whether the working directory of a process has been deleted, as when its folder was moved to another disk. */
export function hasLostItsFolder(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/cwd`).endsWith(' (deleted)');
  } catch {
    return false;
  }
}

const inodeOf = (folder: string): string => `${statSync(folder, { bigint: true }).ino}\n`;

/** Stores the inode of a folder in it. The device is left out, because its number can change with each boot. */
export function markFolder(folder: string): void {
  if (isMarkedCopy(folder) !== false) writeFileSync(join(folder, INODE_FILE), inodeOf(folder));
}

/** Undefined if the folder has no mark. A folder that was moved to another disk counts as a copy. */
export function isMarkedCopy(folder: string): boolean | undefined {
  const file = join(folder, INODE_FILE);
  return existsSync(file) ? readFileSync(file, 'utf8') !== inodeOf(folder) : undefined;
}

/** Returns the path that a data directory had at its last start, which the properties of its first broker contain. */
export function formerPathOf(dataDirectory: string): string | undefined {
  const file = join(dataDirectory, 'broker-1.properties');
  return existsSync(file) ? /^log\.dirs=(.*)\/broker-1$/m.exec(readFileSync(file, 'utf8'))?.[1] : undefined;
}

/**
 * Throws if a data directory is a copy with a symbolic link that leads out of it, such as to a database on another disk.
 * Its servers would write to the files of the original.
 */
export function refuseLinksOfCopy(dataDirectory: string): void {
  const isCopy = isMarkedCopy(dataDirectory) === true;
  const former = formerPathOf(dataDirectory) ?? dataDirectory;
  if (!isCopy && folderIdOf(former) === folderIdOf(dataDirectory)) return;
  const root = realpathSync(dataDirectory);
  for (const entry of globSync('**', { cwd: root, withFileTypes: true })) {
    const link = join(entry.parentPath, entry.name);
    const target = entry.isSymbolicLink() ? targetOf(link) : undefined;
    if (target === undefined || target.startsWith(root + sep)) continue;
    // A folder of an earlier release has no mark, but its original may still be at the former path.
    if (!isCopy && targetOf(join(former, link.slice(root.length))) !== target) continue;
    throw new LocalStackError(
      'FOLDER_NOT_OURS',
      `${dataDirectory} is a copy or comes from another disk, and ${link} is a link to the original's ${target}, so nothing was started`,
      {
        hint:
          'Copy the original with `cp -aL`, which follows links. If the folder was moved and has no original, ' +
          `delete its files ${INODE_FILE} and broker-1.properties.`,
      },
    );
  }
}

function targetOf(path: string): string | undefined {
  return existsSync(path) ? realpathSync(path) : undefined;
}
