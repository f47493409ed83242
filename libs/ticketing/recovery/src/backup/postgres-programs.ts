/** Runs pg_dump, pg_restore and psql from the PATH. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { getCACertificates } from 'node:tls';
import { OperationError } from '@seatlog/runtime';
import type { Caller } from './caller.ts';

type Name = 'pg_dump' | 'pg_restore' | 'psql';

/** Parameters of a URL that only the driver of the services knows. PostgreSQL's programs refuse them. */
const DRIVER_PARAMETERS =
  /^(ssl|uselibpqcompat|binary|(statement|query|lock|idle_in_transaction_session)_timeout|connectionTimeoutMillis)$/;

export class ProgramError extends OperationError {}

export interface Running {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves with its warnings, or rejects with a `ProgramError`. */
  readonly done: Promise<string>;
  stop(): void;
}

export function installRemedy(major: number): string {
  return `put the client programs of PostgreSQL ${major} or later first on the PATH. Debian and Ubuntu: the package postgresql-client-${major} of apt.postgresql.org. macOS: \`brew install libpq\`, and its folder bin`;
}

export class PostgresPrograms implements Disposable {
  /** For temporary files. */
  readonly folder = mkdtempSync(join(tmpdir(), 'seatlog-postgres-'));
  /** The argument that names the database. It has no password, because other users can see arguments. */
  readonly database: string;
  readonly #env: Record<string, string | undefined>;
  readonly #signal: AbortSignal;
  readonly #serverMajor: number;

  constructor(databaseUrl: string, serverMajor: number, { env, signal }: Caller['terminal']) {
    this.#signal = signal;
    this.#serverMajor = serverMajor;
    const url = new URL(databaseUrl);
    const parameters = new Map(url.searchParams);
    const password = parameters.get('password') ?? decodeURIComponent(url.password);
    // Messages in English, because some of them select the remedy.
    this.#env = {
      ...process.env,
      ...env,
      LC_ALL: 'C',
      PGCONNECT_TIMEOUT: '10',
      ...(password !== '' && { PGPASSWORD: password }),
    };
    this.#adoptTls(parameters);
    const kept = [...parameters].filter(([name]) => name !== 'password' && !DRIVER_PARAMETERS.test(name));
    url.password = '';
    url.search = kept.map((pair) => pair.map(encodeURIComponent).join('=')).join('&');
    this.database = `--dbname=${url.href}`;
  }

  async majorOf(name: Name): Promise<number> {
    return Number(/\d+/.exec(await this.run(name, ['--version']))?.[0]);
  }

  /** Returns its output. */
  async run(name: Name, args: readonly string[]): Promise<string> {
    const { stdin, stdout, done } = this.start(name, args);
    stdin.end();
    return (await Promise.all([text(stdout), done]))[0];
  }

  start(name: Name, args: readonly string[]): Running {
    const child = spawn(name, args, { env: this.#env, signal: this.#signal });
    // A program that ends early says why on stderr.
    child.stdin.on('error', () => {});
    const done = Promise.all([text(child.stderr), once(child, 'close')]).then(
      ([stderr, [code]]) => {
        if (code === 0) return stderr;
        throw new ProgramError(stderr.trim() || `${name} was stopped`, 'nothing has changed');
      },
      (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT') throw error;
        throw new OperationError(`${name} is not installed`, installRemedy(this.#serverMajor));
      },
    );
    done.catch(() => {});
    return { stdin: child.stdin, stdout: child.stdout, done, stop: () => void child.kill() };
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** The services verify the server whenever they use TLS, by default with the authorities of Node.js. */
  #adoptTls(parameters: Map<string, string>): void {
    const mode = parameters.get('sslmode') ?? (/^(true|1)$/.test(parameters.get('ssl') ?? '') ? 'require' : 'disable');
    if (mode === 'disable' || parameters.get('uselibpqcompat') === 'true') return;
    parameters.set('sslmode', mode === 'no-verify' ? 'require' : 'verify-full');
    if (mode === 'no-verify' || parameters.has('sslrootcert')) return;
    parameters.set('sslrootcert', join(this.folder, 'authorities.pem'));
    writeFileSync(join(this.folder, 'authorities.pem'), getCACertificates().join('\n'));
  }
}
