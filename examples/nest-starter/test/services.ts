import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { parseEnv } from 'node:util';
import { vi } from 'vitest';

const START_MS = 60_000;

export interface Service {
  readonly process: ChildProcess;
  /** Everything that it has logged. */
  readonly output: () => string;
  /** Resolves with the exit code, or with null after a signal. */
  readonly exited: Promise<number | null>;
}

/** Starts a built service as a process of its own, so that a test can kill it. */
export function start(name: 'api' | 'worker' | 'relay' | 'payments' | 'set-up', variables = {}): Service {
  return run(process.execPath, [`dist/${name}/main.js`], variables);
}

export function urlOf(api: Service): Promise<string> {
  return vi.waitUntil(() => /Selling seats at (\S+)/.exec(api.output())?.[1], START_MS);
}

/** Starts the simulated payment provider. Its address and its key replace those of a real account in the shell. */
export async function startProvider(): Promise<Service> {
  const provider = run('seatlog', ['provider', '--port', '0']);
  Object.assign(process.env, parseEnv(await vi.waitUntil(provider.output, START_MS)));
  return provider;
}

export async function stop(service: Service, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  service.process.kill(signal);
  await service.exited;
}

function run(program: string, args: readonly string[], variables = {}): Service {
  const child = spawn(program, args, {
    env: { ...process.env, PORT: '0', NO_COLOR: '1', ...variables },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (text: Buffer) => (output += text.toString()));
  const exited = once(child, 'exit').then(([code]) => code as number | null);
  return { process: child, output: () => output, exited };
}
