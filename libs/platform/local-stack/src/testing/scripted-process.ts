import type { ManagedProcess, ProcessExit } from '../managed-process.ts';

/** Like a managed process: `exited` belongs to the latest run, also after a failed start. */
export class ScriptedProcess implements ManagedProcess {
  readonly name: string;
  readonly pid = 7;
  readonly logFile = '/logs/process.log';
  readonly restartedAt: number[] = [];
  isRunning = true;
  failuresLeft = 0;
  #exit = Promise.withResolvers<ProcessExit>();

  constructor(name: string) {
    this.name = name;
  }

  get exited(): Promise<ProcessExit> {
    return this.#exit.promise;
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): boolean {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') return this.isRunning;
    this.isRunning = false;
    this.#exit.resolve(signal === 'SIGTERM' ? { code: 0, signal: null } : { code: null, signal });
    return true;
  }

  stop(): Promise<ProcessExit> {
    this.kill('SIGTERM');
    return this.exited;
  }

  async restart(): Promise<void> {
    this.restartedAt.push(Date.now());
    this.isRunning = true;
    this.#exit = Promise.withResolvers();
    if (this.failuresLeft === 0) return;
    this.failuresLeft -= 1;
    this.kill();
    throw new Error('no disk');
  }

  logTail(): string {
    return '';
  }
}
