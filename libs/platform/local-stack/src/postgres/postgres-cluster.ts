import { execFile } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { endProcess } from '../end-process.ts';
import { LocalStackError } from '../local-stack-error.ts';
import { commandLineOf, identityOf } from '../process-identity.ts';
import { copyTemplate, saveTemplate, templateOf } from './cluster-template.ts';
import type { PostgresBinaries } from './postgres-binaries.ts';
import type { UnprivilegedUser } from './unprivileged-user.ts';

const run = promisify(execFile);

const INITDB_ARGUMENTS = [
  '--auth=trust',
  '--encoding=UTF8',
  // macOS has no C.UTF-8 before version 15, so PostgreSQL's own implementation is used.
  '--locale=C',
  '--locale-provider=builtin',
  '--builtin-locale=C.UTF-8',
  '--no-instructions',
];

export interface PostgresClusterOptions {
  readonly binaries: PostgresBinaries;
  /** Data directory. It must exist and belong to the user that runs the server. */
  readonly cluster: string;
  readonly user: UnprivilegedUser | undefined;
  readonly superuser: string;
  /** If false, initdb does not sync its files. */
  readonly durable: boolean;
  /** If true, the cluster is a copy of a template, and is not synced. */
  readonly temporary: boolean;
}

/**
 * Creates the cluster unless it exists. The files are moved into place when initdb has finished, so an interrupted run
 * leaves no partial cluster.
 */
export async function initializeCluster(options: PostgresClusterOptions): Promise<void> {
  const { binaries, cluster, user, superuser, durable, temporary } = options;
  if (existsSync(join(cluster, 'PG_VERSION'))) return;
  const unfinished = join(cluster, 'unfinished');
  rmSync(cluster, { recursive: true, force: true });
  mkdirSync(cluster, { mode: 0o700 });
  if (user !== undefined) chownSync(cluster, user.uid, user.gid);
  const args = [`--username=${superuser}`, ...INITDB_ARGUMENTS];
  const template = temporary ? templateOf(binaries.initdb, args) : null;
  if (template !== null && existsSync(template)) copyTemplate(template, unfinished, user);
  else {
    await initdb(options, [`--pgdata=${unfinished}`, ...args, ...(durable && !temporary ? [] : ['--no-sync'])]);
    if (template !== null) saveTemplate(unfinished, template);
  }
  moveIntoPlace(unfinished, cluster);
}

async function initdb({ binaries, cluster, user }: PostgresClusterOptions, args: readonly string[]): Promise<void> {
  try {
    await run(binaries.initdb, args, {
      cwd: cluster,
      env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
      ...user,
    });
  } catch (cause) {
    throw new LocalStackError('POSTGRES_INITDB_FAILED', `initdb failed in ${cluster}`, {
      hint: `Output of initdb: ${(cause as { stderr?: string }).stderr ?? String(cause)}`,
      cause,
    });
  }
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
