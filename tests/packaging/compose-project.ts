/** A Compose project with a name and ports of its own, so that it never touches the containers or volumes of a user. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { freePort } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { readText, repository } from '../repository/compose-file.ts';

export const PROJECT = 'seatlog-trial';
export const PUBLISHED_STORES = 'infra/docker/published-stores.yml';
/** What Docker needs. Other variables of the shell, such as a key of Stripe, must not reach the containers. */
const INHERITED = /^(PATH|HOME|XDG_\w+|SSH_AUTH_SOCK|DOCKER_\w+|BUILDX_\w+|(https?|no)_proxy)$/i;

export type Variables = Readonly<Record<string, string>>;

export class ComposeProject {
  /** The folder of docker-compose.yml, and the overlays in it. */
  folder = repository;
  overlays: readonly string[] = [];
  readonly ports: Variables;
  readonly #signal: AbortSignal;

  private constructor(ports: Variables, signal: AbortSignal) {
    this.ports = ports;
    this.#signal = signal;
  }

  static async create(signal: AbortSignal): Promise<ComposeProject> {
    const names = new Set(`${readText('docker-compose.yml')}${readText(PUBLISHED_STORES)}`.match(/(?<=\$\{)\w+_PORT/g));
    const ports: Record<string, string> = {};
    for (const name of names) ports[name] = String(await freePort());
    return new ComposeProject(ports, signal);
  }

  urlOf(port: 'BOOKING_API_PORT' | 'CONSOLE_PORT'): string {
    return `http://localhost:${this.ports[port]}`;
  }

  /** Runs `docker compose`, and returns its standard output. Ctrl-C ends every command except `down`. */
  async run(args: readonly string[], variables: Variables = {}): Promise<string> {
    const files = ['docker-compose.yml', PUBLISHED_STORES, ...this.overlays].flatMap((file) => ['--file', file]);
    const options = ['--project-name', PROJECT, '--env-file', '/dev/null', '--progress', 'quiet', ...files];
    const inherited = Object.entries(process.env).filter(([name]) => INHERITED.test(name));
    const child = spawn('docker', ['compose', ...options, ...args], {
      cwd: this.folder,
      env: { ...Object.fromEntries(inherited), ...this.ports, ...variables },
      stdio: ['ignore', 'pipe', 'pipe'],
      signal: args[0] === 'down' ? undefined : this.#signal,
    });
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    if (child.exitCode !== 0) throw new CommandError(`docker compose ${args.join(' ')} failed:\n${output}${errors}`);
    return output;
  }

  up(variables: Variables = {}): Promise<string> {
    return this.run(['up', '--wait'], variables);
  }

  wipe(): Promise<string> {
    return this.run(['down', '--volumes', '--remove-orphans']);
  }

  /** Returns the password that a running store has generated. */
  passwordOf(store: 'postgres' | 'redis'): Promise<string> {
    return this.run(['exec', '-T', store, 'cat', `/var/lib/seatlog/passwords/${store}`]);
  }

  seatlog(...args: readonly string[]): Promise<string> {
    return this.run(['run', '--rm', 'seatlog', ...args]);
  }
}
