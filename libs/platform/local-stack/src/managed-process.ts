/**
 * A child process that never outlives this process for long.
 *
 * - Its output goes to one log file.
 * - It is ended whenever this process exits (see `exit-guard.ts`).
 * - It is listed in a process file, so that the next start in the same folder can end it if this process was killed
 *   with SIGKILL (see `process-file.ts`).
 * - It has its own process group, so that Ctrl-C in a terminal reaches only this process, which then stops everything
 *   in order.
 *
 * Only one process per name and folder may run at a time.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { abortable } from '@seatlog/runtime';
import { guard } from './exit-guard.ts';
import { keepRotating, logSize, openLogFile, readLogTail } from './log-file.ts';
import { LocalStackError } from './local-stack-error.ts';
import { removeProcessRecord, writeProcessRecord } from './process-file.ts';

/** A slow machine can take minutes for a start, so this only ends the wait for a process that hangs. */
const START_DEADLINE_MS = 30 * 60_000;
/** Time that a process has to stop before it is killed. Longer than the shutdown deadline of any of our services. */
const STOP_DEADLINE_MS = 35_000;
const RESTART_DELAY_MS = 100;
/** Time that the previous process has to end, while it makes each start fail. */
const RETRY_START_FOR_MS = 120_000;

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface ProcessSpecification {
  readonly name: string;
  readonly command: string;
  /** Read again for each start, like `environment`. */
  readonly args: readonly string[];
  /** Complete environment of the child. Only SEATLOG_PARENT_PID is added. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Contains the log `logs/<name>.log` and the process file `processes/<name>.json`. */
  readonly dataDirectory: string;
  /** The child writes to the output of this process instead of its log file, as a container needs. */
  readonly inheritsOutput?: boolean;
  readonly workingDirectory?: string;
  /** Signal that requests an orderly shutdown. Default SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
  /** Delivers a signal, if the child only stands for a process elsewhere. Returns false if it could not. */
  readonly sendSignal?: (signal: NodeJS.Signals) => boolean;
  readonly user?: { readonly uid: number; readonly gid: number };
  /**
   * Called after each start. Resolves when the process is ready, for example with `until`; a rejection means that
   * the start has failed.
   */
  readonly ready: (process: ManagedProcess, signal: AbortSignal) => Promise<unknown>;
  /** Default `START_DEADLINE_MS`. A process that ends fails its start at once. */
  readonly readyWithinMs?: number;
  /**
   * Returns whether the output since the start only means that the previous process has not ended yet. The process is
   * then started again. Default: never.
   */
  readonly shouldRetryStart?: (output: string) => boolean;
  /** Default `STOP_DEADLINE_MS`. */
  readonly stopWithinMs?: number;
}

export interface ManagedProcess {
  readonly name: string;
  readonly pid: number;
  readonly isRunning: boolean;
  readonly logFile: string;
  /** Resolves when the current run has ended. `restart()` creates a new promise. */
  readonly exited: Promise<ProcessExit>;
  /** Sends a signal and returns immediately. Default SIGKILL. Returns false if the process has already ended. */
  kill(signal?: NodeJS.Signals): boolean;
  /** Stops the process if it is running, starts it with the same command, and waits until it is ready. */
  restart(): Promise<void>;
  /** Requests a shutdown and waits for it. Kills the process after the deadline. Idempotent. */
  stop(): Promise<ProcessExit>;
  /** Returns the last lines of the log file. */
  logTail(): string;
}

/** A server that runs as a child process. Disposal stops it. */
export interface ChildServer extends AsyncDisposable {
  readonly process: ManagedProcess;
  stop(): Promise<void>;
}

export function childServer<T extends object>(process: ManagedProcess, details: T): T & ChildServer {
  const stop = async (): Promise<void> => void (await process.stop());
  return { ...details, process, stop, [Symbol.asyncDispose]: stop };
}

export class StackProcess implements ManagedProcess {
  readonly name: string;
  readonly logFile: string;
  readonly #specification: ProcessSpecification;
  #child: ChildProcess | undefined;
  #pid = -1;
  #exit: ProcessExit | undefined;
  #exited: Promise<ProcessExit> = Promise.resolve({ code: null, signal: null });

  constructor(specification: ProcessSpecification) {
    this.name = specification.name;
    this.#specification = specification;
    this.logFile = join(specification.dataDirectory, 'logs', `${specification.name}.log`);
  }

  get pid(): number {
    return this.#pid;
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#exit === undefined;
  }

  get exited(): Promise<ProcessExit> {
    return this.#exited;
  }

  /** Starts the process and waits until it is ready. If that fails, stops it and rejects with the reason. */
  async start(signal?: AbortSignal): Promise<this> {
    const { shouldRetryStart = () => false } = this.#specification;
    const end = performance.now() + RETRY_START_FOR_MS;
    for (;;) {
      const from = logSize(this.logFile);
      await this.#spawn();
      try {
        await this.#waitUntilReady(signal, from);
        return this;
      } catch (error) {
        await this.stop();
        const hasTimedOut = signal?.aborted === true || performance.now() > end;
        if (hasTimedOut || !shouldRetryStart(readLogTail(this.logFile, from))) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, RESTART_DELAY_MS));
    }
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): boolean {
    if (!this.isRunning || this.#child === undefined) return false;
    return this.#specification.sendSignal?.(signal) === true || this.#child.kill(signal);
  }

  async restart(): Promise<void> {
    if (this.isRunning) await this.stop();
    await this.start();
  }

  async stop(): Promise<ProcessExit> {
    if (!this.isRunning) return this.#exited;
    this.kill(this.#specification.stopSignal ?? 'SIGTERM');
    // A suspended process (SIGSTOP) handles the signal only after SIGCONT.
    this.kill('SIGCONT');
    const timer = setTimeout(() => this.kill('SIGKILL'), this.#specification.stopWithinMs ?? STOP_DEADLINE_MS);
    return this.#exited.finally(() => clearTimeout(timer));
  }

  /** Allows this process to exit while the child is running. The exit guard then ends the child. */
  unref(): void {
    this.#child?.unref();
  }

  logTail(): string {
    return readLogTail(this.logFile);
  }

  async #spawn(): Promise<void> {
    const specification = this.#specification;
    mkdirSync(join(specification.dataDirectory, 'logs'), { recursive: true });
    const log = openLogFile(this.logFile);
    let child: ChildProcess;
    try {
      child = spawn(specification.command, specification.args, {
        env: { ...specification.environment, SEATLOG_PARENT_PID: String(process.pid) },
        cwd: specification.workingDirectory ?? specification.dataDirectory,
        stdio: specification.inheritsOutput === true ? 'inherit' : ['ignore', log, log],
        detached: true,
        ...specification.user,
      });
    } finally {
      closeSync(log);
    }
    this.#exit = undefined;
    this.#child = child;
    this.#exited = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('exit', (code, signal) => resolve({ code, signal }));
    });
    await this.#waitForSpawn(child);
  }

  async #waitForSpawn(child: ChildProcess): Promise<void> {
    const exited = this.#exited;
    const spawned = new Promise<void>((resolve) => child.once('spawn', () => resolve()));
    try {
      await Promise.race([spawned, exited]);
    } catch (cause) {
      this.#child = undefined;
      this.#exited = Promise.resolve({ code: null, signal: null });
      throw new LocalStackError('PROCESS_ENDED_EARLY', `Cannot start ${this.name}`, {
        hint: `Check that ${this.#specification.command} is installed and executable.`,
        cause,
      });
    }
    this.#pid = child.pid ?? -1;
    const { dataDirectory, stopSignal } = this.#specification;
    const release = guard(this.#pid, stopSignal ?? 'SIGTERM');
    writeProcessRecord(dataDirectory, this.name, this.#pid, stopSignal ?? 'SIGTERM');
    const rotation = keepRotating(this.logFile);
    void exited.then((exit) => {
      clearInterval(rotation);
      this.#exit = exit;
      release();
      removeProcessRecord(dataDirectory, this.name, child.pid ?? -1);
    });
  }

  /** `from` is the position in the log at which this start began. */
  async #waitUntilReady(signal: AbortSignal | undefined, from: number): Promise<void> {
    const { ready, readyWithinMs = START_DEADLINE_MS } = this.#specification;
    const finished = new AbortController();
    const timer = setTimeout(() => finished.abort(this.#notReadyInTime(readyWithinMs)), readyWithinMs);
    const aborted = AbortSignal.any([finished.signal, ...(signal === undefined ? [] : [signal])]);
    const exited = this.exited.then((exit) => Promise.reject(this.#endedEarly(exit, from)));
    try {
      await abortable(Promise.race([ready(this, aborted), exited]), aborted);
    } finally {
      clearTimeout(timer);
      // Stops a probe that is still polling.
      finished.abort();
    }
  }

  #notReadyInTime(waitedMs: number): LocalStackError {
    return new LocalStackError('NOT_READY_IN_TIME', `${this.name} was not ready within ${waitedMs / 1000} s`, {
      hint: `See ${this.logFile}.\nLast lines:\n${this.logTail()}`,
    });
  }

  #endedEarly(exit: ProcessExit, from: number): LocalStackError {
    const how = exit.signal === null ? `code ${exit.code}` : `signal ${exit.signal}`;
    return new LocalStackError('PROCESS_ENDED_EARLY', `${this.name} ended with ${how} before it was ready`, {
      hint: `See ${this.logFile}.\nLast lines:\n${readLogTail(this.logFile, from)}`,
    });
  }
}
