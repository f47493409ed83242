import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

const START_TIMEOUT_MS = 60_000;
/** An orderly shutdown syncs all written data, which takes long on a slow disk. */
const STOP_TIMEOUT_MS = 30_000;

/** Disposing stops the process. */
export interface Child extends AsyncDisposable {
  readonly processId: number;
  readonly port: number;
  readonly announcement: Readonly<Record<string, unknown>>;
  /** The lines that the process has printed so far. */
  readonly output: readonly string[];
  stop(): Promise<void>;
  kill(): Promise<void>;
}

type ChildAddress = Pick<Child, 'port' | 'announcement' | 'output'>;

/**
 * Starts Node.js and waits until the output contains a port. `portOf` returns the port in a line of output, or null if
 * there is none. Default: the field `port`.
 */
export async function startChild(
  nodeArguments: readonly string[],
  portOf: (line: Record<string, unknown>) => number | null = ({ port }) => (typeof port === 'number' ? port : null),
): Promise<Child> {
  const child = spawn(process.execPath, nodeArguments, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, SEATLOG_PARENT_PID: String(process.pid) },
  });
  const address = await waitForPort(child, portOf);
  const terminate = async (signal: 'SIGTERM' | 'SIGKILL'): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, 'exit');
    child.kill(signal);
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await exited;
    clearTimeout(timer);
  };
  return {
    processId: child.pid ?? -1,
    ...address,
    stop: () => terminate('SIGTERM'),
    kill: () => terminate('SIGKILL'),
    [Symbol.asyncDispose]: () => terminate('SIGTERM'),
  };
}

function waitForPort(
  child: ChildProcess,
  portOf: (line: Record<string, unknown>) => number | null,
): Promise<ChildAddress> {
  return new Promise((resolve, reject) => {
    const output: string[] = [];
    const fail = (reason: string): void => {
      child.kill('SIGKILL');
      reject(new Error(`${reason}:\n${output.join('\n')}`));
    };
    const timer = setTimeout(() => fail('the child process did not start in time'), START_TIMEOUT_MS);
    child.once('exit', (code) => fail(`the child process exited with code ${code}`));
    if (child.stdout === null) return;
    createInterface({ input: child.stdout }).on('line', (text) => {
      output.push(text);
      const announcement = parseLine(text);
      const port = portOf(announcement);
      if (port === null) return;
      clearTimeout(timer);
      child.removeAllListeners('exit');
      resolve({ port, announcement, output });
    });
  });
}

function parseLine(text: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
