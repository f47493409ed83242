/**
 * The clusters that releases up to 0.11.0 kept in /var/tmp, if root started them below a private folder. Each is named
 * after the path that its data directory had then, and `<cluster>.for` contains that path.
 */
import { hash } from 'node:crypto';
import { existsSync, lstatSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LocalStackError } from '../local-stack-error.ts';
import { clusterOf, copyCluster, endOrphanedServer, hasCluster, hasRunPostgres } from './postgres-cluster.ts';
import { isRoot, NOBODY } from './unprivileged-user.ts';

export function externalPathOf(dataDirectory: string): string {
  return `/var/tmp/seatlog-postgres-data-${hash('sha256', resolve(clusterOf(dataDirectory))).slice(0, 16)}`;
}

/** A new data directory has none, even if a deleted one with the same path has left its cluster behind. */
export function findExternalCluster(dataDirectory: string): string | undefined {
  const paths = hasCluster(dataDirectory) ? [] : formerPaths(dataDirectory);
  if (hasRunPostgres(dataDirectory)) paths.push(dataDirectory);
  return paths.map(externalPathOf).find((cluster) => {
    // All users can write to /var/tmp, so the name alone proves nothing.
    const status = lstatSync(cluster, { throwIfNoEntry: false });
    return status?.isDirectory() === true && status.uid === NOBODY.uid;
  });
}

/**
 * Returns the path of the data directory at its last start, which the properties of its broker contain. Returns none for
 * a copy whose original still needs the cluster.
 */
function formerPaths(dataDirectory: string): string[] {
  const file = join(dataDirectory, 'broker-1.properties');
  const former = existsSync(file) ? /^log\.dirs=(.*)\/broker-1$/m.exec(readFileSync(file, 'utf8'))?.[1] : undefined;
  if (former === undefined) return [];
  const isCopy =
    hasRunPostgres(former) && !existsSync(clusterOf(former)) && realpathSync(former) !== realpathSync(dataDirectory);
  return isCopy ? [] : [former];
}

/**
 * Moves the external cluster into the data directory, unless that has one too. Call it before the broker starts, which
 * overwrites the former path in its properties.
 */
export async function adoptExternalCluster(dataDirectory: string, report: (detail: string) => void): Promise<void> {
  const external = findExternalCluster(dataDirectory);
  if (external === undefined) return;
  if (hasCluster(dataDirectory))
    return report(`an earlier release has left a second database in ${external}, which is not used`);
  if (!isRoot()) {
    throw new LocalStackError(
      'DATABASE_MISSING',
      `The database of ${dataDirectory} is in ${external}, where only root can read it`,
      {
        hint: 'Start once with sudo, which moves it into the data folder.',
      },
    );
  }
  report(`moving the database from ${external} into the data folder`);
  await endOrphanedServer(external);
  copyCluster(external, clusterOf(dataDirectory));
  remove(external);
}

/**
 * Only root has access to the external cluster. It is kept if the data directory has its own, because it may belong to
 * another one that had the same path.
 */
export async function removeExternalCluster(dataDirectory: string): Promise<void> {
  const external = isRoot() && !hasCluster(dataDirectory) ? findExternalCluster(dataDirectory) : undefined;
  if (external === undefined) return;
  await endOrphanedServer(external);
  remove(external);
}

function remove(external: string): void {
  for (const path of [external, `${external}.for`]) rmSync(path, { recursive: true, force: true });
}
