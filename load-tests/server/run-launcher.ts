import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLock, programFile, tryLock } from '@seatlog/local-stack';
import { errorMessage } from '@seatlog/runtime';
import { ControlError } from './control-server.ts';
import type { Plan } from '../run/plan/plan.ts';
import { labDirectory, RunFolder, type RunState } from '../run/run-folder/run-folder.ts';
import { activeRun } from '../run/runner/machine-lock.ts';

const MAX_ERROR_LENGTH = 2000;
const POLL_MS = 100;

/** Other work on this machine, which would distort the figures of a run. */
export interface Suspendable {
  suspend(): Promise<void>;
  resume(): void;
}

/** Executes runs in a child process. Everything else is read from their folders, also for runs of a terminal. */
export class RunLauncher {
  readonly #demo: Suspendable | null;
  #own: { readonly id: string; readonly stopping: AbortController; readonly ended: Promise<void> } | null = null;
  #isClosed = false;

  constructor(demo: Suspendable | null) {
    this.#demo = demo;
  }

  start(plan: Plan, questions?: readonly Plan[]): RunFolder {
    const active = this.#own?.id ?? activeRun()?.run;
    if (active !== undefined)
      throw new ControlError(409, `The run ${active} is using this machine. Wait for it, or stop it.`);
    const folder = RunFolder.create(plan, labDirectory(), questions);
    const stopping = new AbortController();
    const ended = this.#execute(folder, stopping.signal)
      .catch((error: unknown) => appendFileSync(errorFile(folder), errorMessage(error)))
      .finally(() => {
        this.#own = null;
        if (!this.#isClosed) this.#demo?.resume();
      });
    this.#own = { id: folder.id, stopping, ended };
    return folder;
  }

  /** The run keeps its finished attempts. */
  stop({ id }: RunFolder): void {
    const active = activeRun();
    if (this.#own?.id === id) this.#own.stopping.abort();
    else if (active?.run === id) process.kill(active.pid, 'SIGTERM');
    else throw new ControlError(409, `The run ${id} has already ended.`);
  }

  stateOf(folder: RunFolder): RunState {
    return this.#own?.id === folder.id ? 'running' : folder.state();
  }

  /** Interrupts the run that this launcher has started. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#own?.stopping.abort();
    await this.#own?.ended;
  }

  async #execute(folder: RunFolder, stopping: AbortSignal): Promise<void> {
    using launching = new DisposableStack();
    const lock = tryLock(folder.launcherLockFile);
    if (isLock(lock)) launching.defer(() => lock.release());
    const errors = openSync(errorFile(folder), 'a');
    const child = spawn(process.execPath, [programFile('seatlog'), 'lab', 'resume', folder.path], {
      stdio: ['ignore', 'ignore', errors],
    });
    closeSync(errors);
    stopping.addEventListener('abort', () => child.kill('SIGTERM'));
    const exited = once(child, 'exit');
    const isRunning = (): boolean => child.pid !== undefined && child.exitCode === null && child.signalCode === null;
    // Another run may get the machine first. The shop stays open for as long as this one waits.
    const hasMachine = async (): Promise<boolean> => {
      while (isRunning() && activeRun()?.pid !== child.pid) await sleep(POLL_MS);
      return isRunning() && !stopping.aborted;
    };
    const suspend = async (): Promise<void> => {
      if (await hasMachine()) await this.#demo?.suspend();
      launching.dispose();
    };
    try {
      await Promise.all([exited, suspend()]);
    } finally {
      child.kill('SIGTERM');
    }
  }
}

const errorFile = ({ path }: RunFolder): string => join(path, 'stderr.log');

/** Returns the end of what a launched run has written to stderr. */
export function errorOutputOf(folder: RunFolder): string {
  const file = errorFile(folder);
  return existsSync(file) ? readFileSync(file, 'utf8').slice(-MAX_ERROR_LENGTH).trim() : '';
}
