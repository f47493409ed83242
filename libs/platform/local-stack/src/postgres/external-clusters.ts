/**
 * PostgreSQL clusters that cannot be stored in their data directory (see `createOwnedFolder`). Next to each one, the file
 * `<cluster>.for` contains the path where it belongs. If that data directory has been deleted, the next server that
 * starts removes the cluster.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { endOrphanedServer } from './postgres-cluster.ts';
import { SHARED_DIRECTORY, EXTERNAL_CLUSTER_PREFIX } from './unprivileged-user.ts';

const NOTE_SUFFIX = '.for';

/** `intendedPath` is the path of the cluster in the data directory. */
export function recordIntendedPath(cluster: string, intendedPath: string): void {
  if (cluster !== intendedPath) writeFileSync(`${cluster}${NOTE_SUFFIX}`, intendedPath);
}

export function removeCluster(cluster: string): void {
  rmSync(cluster, { recursive: true, force: true });
  rmSync(`${cluster}${NOTE_SUFFIX}`, { force: true });
}

export async function removeAbandonedClusters(): Promise<void> {
  for (const name of readdirSync(SHARED_DIRECTORY)) {
    if (!name.startsWith(EXTERNAL_CLUSTER_PREFIX) || !name.endsWith(NOTE_SUFFIX)) continue;
    const note = join(SHARED_DIRECTORY, name);
    const intendedPath = readNote(note);
    if (intendedPath === null || existsSync(dirname(intendedPath))) continue;
    const cluster = note.slice(0, -NOTE_SUFFIX.length);
    await endOrphanedServer(cluster);
    removeCluster(cluster);
  }
}

/** Returns null if another process has already removed the file. */
function readNote(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}
