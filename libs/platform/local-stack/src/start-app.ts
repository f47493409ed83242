/** Starts a ticketing app as a child process. In a checkout, it must be built first. */
import { existsSync, mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import { childEnvironment } from './child-environment.ts';
import { portOrFree } from './free-port.ts';
import { LocalStackError } from './local-stack-error.ts';
import { type ChildServer, childServer, StackProcess } from './managed-process.ts';
import { type Machine, onMachine } from './network/machines.ts';
import { launchOf } from './overrides.ts';
import { endOrphans } from './process-file.ts';
import { untilHttpOk } from './until.ts';

/**
 * V8's memory reducer compacts a heap after 100 s without a full collection. With a part of a core, that stops a sale for
 * seconds. Only the command line can turn it off safely.
 */
const V8_FLAGS: Readonly<Record<string, readonly string[]>> = { 'booking-api': ['--no-memory-reducer'] };

export interface AppOptions {
  /** Name of the folder in apps/. */
  readonly app: string;
  /** Name of the process, for further instances of an app. Default: the name of the app. */
  readonly name?: string;
  readonly dataDirectory: string;
  /** Variables such as BROKERS and DATABASE_URL. HTTP_HOST and HTTP_PORT are added. */
  readonly environment: Readonly<Record<string, string>>;
  readonly port?: number;
  /** Listens on this machine instead of 127.0.0.1. */
  readonly machine?: Machine | undefined;
  readonly signal?: AbortSignal;
}

export interface AppServer extends ChildServer {
  readonly name: string;
  readonly url: string;
}

export function localUrl(port: number | undefined): string {
  return `http://127.0.0.1:${port}`;
}

export async function startApp(options: AppOptions): Promise<AppServer> {
  const { app, name = app } = options;
  const dataDirectory = resolve(options.dataDirectory);
  const program = launchOf(app, name).args.at(-1) ?? '';
  if (!existsSync(program)) {
    throw new LocalStackError('APP_NOT_BUILT', `${app} has not been built: ${program} does not exist`, {
      hint: 'Run npm run build.',
    });
  }
  mkdirSync(dataDirectory, { recursive: true });
  await endOrphans(dataDirectory, name);
  const port = await portOrFree(options.port, name);
  const host = options.machine?.address ?? '127.0.0.1';
  const url = `http://${host}:${port}`;
  const commandLine = () =>
    onMachine(options.machine, process.execPath, [
      '--enable-source-maps',
      ...(V8_FLAGS[app] ?? []),
      ...launchOf(app, name).args,
    ]);
  const child = new StackProcess({
    name,
    command: commandLine().command,
    get args() {
      return commandLine().args;
    },
    get environment() {
      return childEnvironment({
        NODE_ENV: 'production',
        ...options.environment,
        ...launchOf(app, name).environment,
        HTTP_HOST: host,
        HTTP_PORT: String(port),
      });
    },
    dataDirectory,
    ready: (_, signal) => untilHttpOk(`${url}/health/ready`, signal),
  });
  await child.start(options.signal);
  return childServer(child, { name, url });
}
