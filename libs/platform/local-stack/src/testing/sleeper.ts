/** Starts a child process that does nothing until it is stopped. If `ignoresSigterm` is true, it ignores SIGTERM. */
import { StackProcess } from '../managed-process.ts';
import { until } from '../until.ts';

export interface SleeperOptions {
  /** Default `sleeper`. */
  readonly name?: string;
  readonly ignoresSigterm?: boolean;
  readonly stopWithinMs?: number;
}

export function startSleeper(dataDirectory: string, options: SleeperOptions = {}): Promise<StackProcess> {
  const { ignoresSigterm = false, name = 'sleeper' } = options;
  const trap = ignoresSigterm ? "process.on('SIGTERM', () => console.log('not now'));" : '';
  const child = new StackProcess({
    name,
    command: process.execPath,
    args: ['-e', `${trap} setInterval(() => undefined, 1_000); console.log('asleep');`],
    environment: { PATH: process.env['PATH'] },
    dataDirectory,
    ready: (self, signal) => until('asleep', () => self.logTail().includes('asleep'), { signal }),
    ...(options.stopWithinMs === undefined ? {} : { stopWithinMs: options.stopWithinMs }),
  });
  return child.start();
}
