/**
 * Restarts processes that exit or are killed, like a cluster manager, so that users can kill them and see that nothing
 * is lost. A process that keeps exiting is restarted less often.
 */
import type { ManagedProcess, ProcessExit } from './managed-process.ts';
import { takeAnnouncedRestart } from './overrides.ts';
import { abortable, backoffMs, errorMessage } from '@seatlog/runtime';
import type { StageProcess } from '@seatlog/view-contracts';

const MIN_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 30_000;
/** A process that has run for this long was started successfully, so the next backoff is the minimum again. */
const STABLE_AFTER_MS = 60_000;

/** Continues until `stopping` aborts. After that, exits are expected. */
export function supervise(
  { processes }: { readonly processes: ReadonlyMap<string, ManagedProcess> },
  stopping: AbortSignal,
  print: (line: string) => void,
): readonly SupervisedProcess[] {
  return [...processes.values()].map((process) => new SupervisedProcess(process, stopping, print));
}

export class SupervisedProcess {
  /** Called when `status` may have changed. */
  onChange: () => void = () => {};
  /** Called when the process has exited without a request, before it is restarted. */
  onCrash: (exit: ProcessExit) => void = () => {};
  readonly #process: ManagedProcess;
  #state: StageProcess['state'] = 'running';
  #isPaused = false;
  #isExitRequested: boolean;
  /** Set while the process must stay down. */
  #startRequest: PromiseWithResolvers<void> | null = null;
  #endBackoff = (): void => {};

  /** Starts the process if it has never run. */
  constructor(process: ManagedProcess, stopping: AbortSignal, print: (line: string) => void) {
    this.#process = process;
    this.#isExitRequested = process.pid < 0;
    void this.#keepRunning(stopping, print);
  }

  get status(): StageProcess {
    const { name, pid } = this.#process;
    return { name, pid, state: this.#isPaused ? 'paused' : this.#state };
  }

  pause(): void {
    this.#isPaused = this.#process.kill('SIGSTOP');
    this.onChange();
  }

  resume(): void {
    this.#process.kill('SIGCONT');
    this.#isPaused = false;
    this.onChange();
  }

  /** The process stays down until `start`. */
  async kill(): Promise<void> {
    this.#keepDown();
    this.#process.kill();
    await this.#process.exited;
  }

  /** Like `kill`, but with an orderly shutdown. */
  async stop(): Promise<void> {
    this.#keepDown();
    await this.#process.stop();
  }

  start(): void {
    this.#startRequest?.resolve();
    this.#startRequest = null;
  }

  /** Restarts a crashed process at once, for example because its code has changed. */
  skipBackoff(): void {
    this.#endBackoff();
  }

  #enter(state: StageProcess['state']): void {
    this.#state = state;
    this.onChange();
  }

  #keepDown(): void {
    this.#startRequest ??= Promise.withResolvers();
    if (this.#state === 'down') return;
    this.#isPaused = false;
    this.#enter('stopping');
    this.#isExitRequested = true;
  }

  async #keepRunning(stopping: AbortSignal, print: (line: string) => void): Promise<void> {
    const process = this.#process;
    const unlessStopping = (promise: Promise<unknown>) => abortable(promise, stopping).catch(() => undefined);
    let crashes = 0;
    for (;;) {
      const runningSince = performance.now();
      const { code, signal } = await process.exited;
      const isAnnounced = takeAnnouncedRestart(process.pid);
      this.#isPaused = false;
      this.#enter('down');
      // Code 0 follows an orderly shutdown, for example to load new code.
      if (code === 0 || performance.now() - runningSince > STABLE_AFTER_MS) crashes = 0;
      if (!stopping.aborted && !this.#isExitRequested && !isAnnounced) {
        this.onCrash({ code, signal });
        print(`  ! ${process.name} exited (${signal ?? `code ${code}`}); restarting it. Log: ${process.logFile}`);
        const backoff = Promise.withResolvers<void>();
        this.#endBackoff = backoff.resolve;
        setTimeout(backoff.resolve, backoffMs(crashes, MIN_BACKOFF_MS, MAX_BACKOFF_MS));
        await unlessStopping(backoff.promise);
        crashes += 1;
      }
      this.#isExitRequested = false;
      if (this.#startRequest !== null) await unlessStopping(this.#startRequest.promise);
      if (stopping.aborted) return;
      this.#enter('starting');
      try {
        await process.restart();
        if (!this.#isExitRequested) this.#enter('running');
        if (!isAnnounced) print(`  ✓ ${process.name} restarted`);
      } catch (error) {
        if (!stopping.aborted && !this.#isExitRequested) print(`  ✗ ${errorMessage(error)}`);
      }
    }
  }
}
