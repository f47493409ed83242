/** Deletes everything that servers have written for a data directory, including a PostgreSQL cluster outside of it. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { removeCluster } from './postgres/external-clusters.ts';
import { reachablePath, userForPostgres } from './postgres/unprivileged-user.ts';

export function wipeDataDirectory(dataDirectory: string): void {
  // Must be determined before the directory is deleted, because it depends on its permissions.
  const cluster = reachablePath(userForPostgres(), join(dataDirectory, 'postgres'));
  removeCluster(cluster);
  rmSync(dataDirectory, { recursive: true, force: true });
}
