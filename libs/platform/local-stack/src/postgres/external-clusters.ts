/**
 * The clusters that releases up to 0.11.0 kept in /var/tmp, if root started them below a private folder. Each is named
 * after the path that its data directory had then, and `<cluster>.for` contains that path.
 *
 * They are never deleted. A renamed directory and its copies lead to the same cluster, so another one may still need it.
 */
import { hash } from 'node:crypto';
import { existsSync, lstatSync, realpathSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { formerPathOf } from '../folder-identity.ts';
import { LocalStackError } from '../local-stack-error.ts';
import { clusterOf, copyCluster, endOrphanedServer, hasCluster, hasRunPostgres } from './postgres-cluster.ts';
import { isRoot, NOBODY } from './unprivileged-user.ts';

const DELETE_IT = 'Delete it, unless another data folder needs it.';
/** Marks a data directory that is finished with its external cluster. That one is outdated, so it must never come back. */
const OUTDATED_FILE = 'external-database-is-outdated';

export function externalPathOf(dataDirectory: string): string {
  return `/var/tmp/seatlog-postgres-data-${hash('sha256', resolve(clusterOf(dataDirectory))).slice(0, 16)}`;
}

/** A new data directory has none, even if a deleted one with the same path has left its cluster behind. */
export function findExternalCluster(dataDirectory: string): string | undefined {
  if (existsSync(join(dataDirectory, OUTDATED_FILE))) return undefined;
  const paths = hasCluster(dataDirectory) ? [] : formerPaths(dataDirectory);
  if (hasRunPostgres(dataDirectory)) paths.push(dataDirectory);
  return paths.map(externalPathOf).find((cluster) => {
    // All users can write to /var/tmp, so the name alone proves nothing.
    const status = lstatSync(cluster, { throwIfNoEntry: false });
    return status?.isDirectory() === true && status.uid === NOBODY.uid;
  });
}

/** Does nothing unless a cluster is named after this data directory. Under a new name, no later start looks for the old one. */
export function forgetExternalCluster(dataDirectory: string): void {
  if (existsSync(externalPathOf(dataDirectory))) writeFileSync(join(dataDirectory, OUTDATED_FILE), '');
}

/** Returns the path of the data directory at its last start. Returns none for a copy whose original still uses the cluster. */
function formerPaths(dataDirectory: string): string[] {
  const former = formerPathOf(dataDirectory);
  if (former === undefined) return [];
  const isCopy =
    hasRunPostgres(former) && !existsSync(clusterOf(former)) && realpathSync(former) !== realpathSync(dataDirectory);
  return isCopy ? [] : [former];
}

/**
 * Copies the external cluster into the data directory, unless that has one too. Call it before the broker starts, which
 * overwrites the former path in its properties.
 */
export async function adoptExternalCluster(dataDirectory: string, report: (detail: string) => void): Promise<void> {
  const external = findExternalCluster(dataDirectory);
  if (external === undefined) return;
  if (hasCluster(dataDirectory)) {
    forgetExternalCluster(dataDirectory);
    return report(`an earlier release has left a second database in ${external}, which is not used. ${DELETE_IT}`);
  }
  if (!isRoot()) {
    throw new LocalStackError(
      'DATABASE_MISSING',
      `The database of ${dataDirectory} is in ${external}, where only root can read it`,
      {
        hint: 'Start once with sudo, which copies it into the data folder.',
      },
    );
  }
  report(`copying the database from ${external} into the data folder`);
  await endOrphanedServer(external);
  copyCluster(external, clusterOf(dataDirectory));
  forgetExternalCluster(dataDirectory);
  report(`${external} is no longer used. ${DELETE_IT}`);
}
