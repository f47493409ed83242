import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

export interface Service {
  readonly process: ChildProcess;
  /** Everything that it has logged. */
  readonly output: () => string;
  /** Resolves with the exit code, or with null after a signal. */
  readonly exited: Promise<number | null>;
}

/** Starts a built service as a process of its own, so that a test can kill it. */
export function start(name: 'api' | 'worker' | 'relay' | 'set-up'): Service {
  const child = spawn(process.execPath, [`dist/${name}/main.js`], {
    env: { ...process.env, PORT: '0', NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (text: Buffer) => (output += text.toString()));
  const exited = once(child, 'exit').then(([code]) => code as number | null);
  return { process: child, output: () => output, exited };
}

export async function stop(service: Service, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  service.process.kill(signal);
  await service.exited;
}
