/**
 * Makes a cluster ask for a password. PostgreSQL's single-user mode sets it before the server starts, so the server never
 * listens without it. That works alike for a new cluster, a copy of the template and the cluster of an earlier release.
 *
 * The rule is in a file of its own. `pg_hba.conf` stays as it is, so the format of the data folder does not change.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { LocalStackError } from '../local-stack-error.ts';
import { until } from '../until.ts';
import { ORPHANS_RUNNING } from './postgres-cluster.ts';
import { changeOwner, namedUser, pathForUser, type UnprivilegedUser } from './unprivileged-user.ts';

const RULES_FILE = 'password_hba.conf';
const RETRY_INTERVAL_MS = 100;

export interface PasswordOptions {
  /** Path of the program `postgres`. */
  readonly command: string;
  /** The settings of the server, as arguments. */
  readonly args: readonly string[];
  readonly cluster: string;
  readonly user: UnprivilegedUser | undefined;
  readonly role: string;
  readonly password: string;
  readonly signal: AbortSignal;
}

/** Returns the value of the server's setting `hba_file`. No server may be running on the cluster. */
export async function requirePassword(options: PasswordOptions): Promise<string> {
  const { cluster, user, password } = options;
  const file = join(cluster, RULES_FILE);
  // The digest tells the next start that the cluster has this password already.
  const rules = `# ${hash('sha256', password)}\nhost all all 127.0.0.1/32 scram-sha-256\n`;
  if (!existsSync(file) || readFileSync(file, 'utf8') !== rules) {
    const named = namedUser(user);
    if (named !== undefined) changeOwner(cluster, named);
    await setPassword({ ...options, user: named });
    writeFileSync(file, rules, { mode: 0o600 });
    if (user !== undefined) changeOwner(cluster, user);
  }
  return join(pathForUser(user, cluster), RULES_FILE);
}

async function setPassword(options: PasswordOptions): Promise<void> {
  const { cluster, signal } = options;
  const attempt = async (): Promise<{ readonly failure: string | null } | null> => {
    const failure = await alterRole(options);
    return failure?.includes(ORPHANS_RUNNING) ? null : { failure };
  };
  const { failure } = await until('the processes of a killed PostgreSQL have ended', attempt, {
    signal,
    intervalMs: RETRY_INTERVAL_MS,
  });
  signal.throwIfAborted();
  if (failure === null) return;
  throw new LocalStackError('POSTGRES_PASSWORD_FAILED', `Cannot set the password of the database in ${cluster}`, {
    hint: `Output of PostgreSQL: ${failure}`,
  });
}

/** Returns the output of a failure, or null. The statement goes to the standard input, and is never logged. */
async function alterRole(options: PasswordOptions): Promise<string | null> {
  const { command, args, cluster, user, role, password, signal } = options;
  const settings = [...args, '--exit_on_error=on', '--log_statement=none', '--log_min_error_statement=panic'];
  const running = promisify(execFile)(
    command,
    ['--single', '-D', pathForUser(user, cluster), ...settings, 'postgres'],
    {
      cwd: cluster,
      env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
      signal,
      ...user,
    },
  );
  // The program's own output says more than the broken pipe.
  running.child.stdin?.on('error', () => undefined);
  running.child.stdin?.end(`ALTER ROLE ${pg.escapeIdentifier(role)} PASSWORD ${pg.escapeLiteral(password)}\n`);
  return running.then(
    () => null,
    (error: Error & { readonly stderr?: string }) => error.stderr || error.message,
  );
}
