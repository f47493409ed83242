import { execFile } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { endProcess } from '../end-process.ts';
import { LocalStackError } from '../local-stack-error.ts';
import { commandLineOf, identityOf } from '../process-identity.ts';
import type { PostgresBinaries } from './postgres-binaries.ts';
import type { UnprivilegedUser } from './unprivileged-user.ts';

const run = promisify(execFile);

export interface PostgresClusterOptions {
  readonly binaries: PostgresBinaries;
  /** Data directory. It must exist and belong to the user that runs the server. */
  readonly cluster: string;
  readonly user: UnprivilegedUser | undefined;
  readonly superuser: string;
  /** If false, initdb does not sync its files. */
  readonly durable: boolean;
}

/**
 * Creates the cluster unless it exists. The files are moved into place when initdb has finished, so an interrupted run
 * leaves no partial cluster.
 */
export async function initializeCluster(options: PostgresClusterOptions): Promise<void> {
  const { binaries, cluster, user, superuser, durable } = options;
  if (existsSync(join(cluster, 'PG_VERSION'))) return;
  const unfinished = join(cluster, 'unfinished');
  rmSync(cluster, { recursive: true, force: true });
  mkdirSync(cluster, { mode: 0o700 });
  if (user !== undefined) chownSync(cluster, user.uid, user.gid);
  try {
    await run(
      binaries.initdb,
      [
        `--pgdata=${unfinished}`,
        `--username=${superuser}`,
        '--auth=trust',
        '--encoding=UTF8',
        // macOS has no C.UTF-8 before version 15, so PostgreSQL's own implementation is used.
        '--locale=C',
        '--locale-provider=builtin',
        '--builtin-locale=C.UTF-8',
        ...(durable ? [] : ['--no-sync']),
        '--no-instructions',
      ],
      { cwd: cluster, env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' }, ...user },
    );
  } catch (cause) {
    throw new LocalStackError('POSTGRES_INITDB_FAILED', `initdb failed in ${cluster}`, {
      hint: `Output of initdb: ${(cause as { stderr?: string }).stderr ?? String(cause)}`,
      cause,
    });
  }
  moveIntoPlace(unfinished, cluster);
}

function moveIntoPlace(unfinished: string, cluster: string): void {
  const completed = `${cluster}.made`;
  rmSync(completed, { recursive: true, force: true });
  renameSync(unfinished, completed);
  rmSync(cluster, { recursive: true, force: true });
  renameSync(completed, cluster);
}

/**
 * Ends a server whose owner was killed. The process in `postmaster.pid` is ended only if it really is a PostgreSQL
 * server for this directory. The file is always removed, because a server refuses to start while it contains the pid
 * of a running process.
 */
export async function endOrphanedServer(cluster: string): Promise<void> {
  const file = join(cluster, 'postmaster.pid');
  let pid: number;
  try {
    pid = Number.parseInt(readFileSync(file, 'utf8'), 10);
  } catch {
    return;
  }
  const identity = Number.isInteger(pid) && pid > 1 ? identityOf(pid) : undefined;
  const command = identity === undefined ? '' : commandLineOf(pid);
  const isOurs = command.includes('postgres') && command.includes(cluster);
  if (identity !== undefined && isOurs) await endProcess(identity, 'SIGINT');
  rmSync(file, { force: true });
}
