import { readFileSync } from 'node:fs';
import { StackProcess, until, wipeDataDirectory } from '@seatlog/local-stack';
import { temporaryFolder } from './temporary-folder.ts';

/** Disposing stops the process. */
export interface Child extends AsyncDisposable {
  readonly processId: number;
  readonly port: number;
}

/** Starts Node.js and waits until a line of its output is JSON with the field `port`. */
export async function startChild(nodeArguments: readonly string[]): Promise<Child> {
  const dataDirectory = temporaryFolder('child').path;
  const findPort = (): number | undefined =>
    readFileSync(child.logFile, 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => (line.startsWith('{') ? (JSON.parse(line) as { port?: number }).port : undefined))
      .find((port) => port !== undefined);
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
