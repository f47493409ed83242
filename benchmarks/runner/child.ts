import { readFileSync } from 'node:fs';
import { StackProcess, until, wipeDataDirectory } from '@seatlog/local-stack';
import { temporaryFolder } from './temporary-folder.ts';

/** Short, because some benchmarks measure the time of a start. */
const POLL_MS = 5;

/** Disposing stops the process. */
export interface Child extends AsyncDisposable {
  readonly processId: number;
  readonly port: number;
  readonly announcement: Readonly<Record<string, unknown>>;
  /** The lines that the running process has printed so far. */
  readonly output: readonly string[];
  stop(): Promise<void>;
  kill(): Promise<void>;
}

/**
 * Starts Node.js and waits until the output contains a port. `portOf` returns the port in a line of output, or null if
 * there is none. Default: the field `port`.
 */
export async function startChild(
  nodeArguments: readonly string[],
  portOf: (line: Record<string, unknown>) => number | null = ({ port }) => (typeof port === 'number' ? port : null),
): Promise<Child> {
  const dataDirectory = temporaryFolder('child').path;
  const readLines = (): string[] => readFileSync(child.logFile, 'utf8').split('\n').slice(0, -1);
  const findAnnouncement = (): Record<string, unknown> | undefined =>
    readLines()
      .map((line) => (line.startsWith('{') ? (JSON.parse(line) as Record<string, unknown>) : {}))
      .find((line) => portOf(line) !== null);
  const child = new StackProcess({
    name: 'child',
    command: process.execPath,
    args: nodeArguments,
    environment: process.env,
    dataDirectory,
    workingDirectory: process.cwd(),
    ready: (_, signal) => until('the child prints its port', findAnnouncement, { signal, intervalMs: POLL_MS }),
  });
  await child.start();
  const announcement = findAnnouncement() ?? {};
  const stop = async (): Promise<void> => {
    if ((await child.stop()).code) process.stderr.write(child.logTail());
    wipeDataDirectory(dataDirectory);
  };
  return {
    processId: child.pid,
    port: portOf(announcement) ?? 0,
    announcement,
    get output() {
      return readLines();
    },
    stop,
    kill: () => {
      child.kill();
      return stop();
    },
    [Symbol.asyncDispose]: stop,
  };
}
