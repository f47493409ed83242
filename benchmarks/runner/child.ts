import { readFileSync } from 'node:fs';
import { StackProcess, until, wipeDataDirectory } from '@seatlog/local-stack';
import { temporaryFolder } from './temporary-folder.ts';

/** Disposing stops the process. */
export interface Child extends AsyncDisposable {
  readonly processId: number;
  readonly port: number;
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
  const findPort = (): number | undefined =>
    readFileSync(child.logFile, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => (line.startsWith('{') ? portOf(JSON.parse(line) as Record<string, unknown>) : null))
      .find((port) => port !== null);
  const child = new StackProcess({
    name: 'child',
    command: process.execPath,
    args: nodeArguments,
    environment: process.env,
    dataDirectory,
    workingDirectory: process.cwd(),
    ready: (_, signal) => until('the child prints its port', findPort, { signal }),
  });
  await child.start();
  const stop = async (): Promise<void> => {
    if ((await child.stop()).code) process.stderr.write(child.logTail());
    wipeDataDirectory(dataDirectory);
  };
  return { processId: child.pid, port: findPort() ?? 0, [Symbol.asyncDispose]: stop };
}
