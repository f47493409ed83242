import { execFile } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { endProcess } from '../end-process.ts';
import { worksIn } from '../folder-identity.ts';
import { LocalStackError } from '../local-stack-error.ts';
import { commandLineOf, identityOf } from '../process-identity.ts';
import { saveTemplate, templateOf } from './cluster-template.ts';
import type { PostgresBinaries } from './postgres-binaries.ts';
import { syncFile, syncFolder } from './sync-folder.ts';
import { changeOwner, namedUser, pathForUser, type UnprivilegedUser } from './unprivileged-user.ts';

const run = promisify(execFile);

/** PostgreSQL logs this while child processes of a killed server are still running on the same directory. */
export const ORPHANS_RUNNING = 'pre-existing shared memory block';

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
  readonly cluster: string;
  readonly user: UnprivilegedUser | undefined;
  readonly superuser: string;
  /** If false, initdb does not sync its files. */
  readonly durable: boolean;
  /** If true, the cluster is a copy of a template, and is not synced. */
  readonly temporary: boolean;
}

export const clusterOf = (dataDirectory: string): string => join(dataDirectory, 'postgres');

export const hasCluster = (dataDirectory: string): boolean => hasFiles(clusterOf(dataDirectory));

export const hasRunPostgres = (dataDirectory: string): boolean => existsSync(join(dataDirectory, 'logs/postgres.log'));

/** A damaged cluster counts too, so that it is never replaced. Earlier releases ran initdb in its folder `unfinished`. */
function hasFiles(cluster: string): boolean {
  return existsSync(cluster) && readdirSync(cluster).some((name) => name !== 'unfinished');
}

/** Creates the cluster unless it exists, and gives it the owner and the mode that the server requires. */
export async function prepareCluster(options: PostgresClusterOptions): Promise<void> {
  const { cluster, user } = options;
  if (!hasFiles(cluster)) await createCluster(options);
  if (user !== undefined && statSync(cluster).uid !== user.uid) changeOwner(cluster, user);
  chmodSync(cluster, 0o700);
}

async function createCluster(options: PostgresClusterOptions): Promise<void> {
  const { binaries, cluster, superuser, durable, temporary } = options;
  const unfinished = createUnfinished(cluster);
  const args = [`--username=${superuser}`, ...INITDB_ARGUMENTS];
  const template = temporary ? templateOf(binaries.initdb, args) : null;
  if (template !== null && existsSync(template)) cpSync(template, unfinished, { recursive: true });
  else {
    await initdb(options, unfinished, [...args, ...(durable && !temporary ? [] : ['--no-sync'])]);
    if (template !== null) saveTemplate(unfinished, template);
  }
  moveIntoPlace(unfinished, cluster);
}

/** Returns when the copy is on the disk. `cluster` must have no files. */
export function copyCluster(source: string, cluster: string): void {
  const unfinished = createUnfinished(cluster);
  cpSync(source, unfinished, { recursive: true, verbatimSymlinks: true });
  syncFolder(unfinished);
  moveIntoPlace(unfinished, cluster);
  syncFile(dirname(cluster));
}

/** A cluster gets its name only when it is complete, so that an interrupted start leaves no partial one. */
function createUnfinished(cluster: string): string {
  const unfinished = `${cluster}.unfinished`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { mode: 0o700 });
  return unfinished;
}

function moveIntoPlace(unfinished: string, cluster: string): void {
  rmSync(cluster, { recursive: true, force: true });
  renameSync(unfinished, cluster);
}

async function initdb(options: PostgresClusterOptions, folder: string, args: readonly string[]): Promise<void> {
  const { binaries, cluster } = options;
  const user = namedUser(options.user);
  if (user !== undefined) changeOwner(folder, user);
  const path = pathForUser(user, folder);
  try {
    await run(binaries.initdb, [`--pgdata=${path}`, ...args], {
      cwd: folder,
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
  const namesCluster = [` -D ${cluster} `, `=${cluster} `].some((argument) => command.includes(argument));
  const isOurs = command.includes('postgres') && (worksIn(pid, cluster) ?? namesCluster);
  if (identity !== undefined && isOurs) await endProcess(identity, 'SIGINT');
  rmSync(file, { force: true });
}
