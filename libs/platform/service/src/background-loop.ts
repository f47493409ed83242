import { errorMessage, systemSleep } from '@seatlog/runtime';
import { Progress, type ProgressSource } from './progress.ts';

const QUIET_PAUSE_MS = 5000;

/** What a round can report besides its end. A round that ends without an error counts as progress. */
export interface Round extends Pick<Progress, 'advance' | 'follow'> {
  /** Reports that this round cannot do its work yet. */
  waitFor(what: string): void;
}

export interface BackgroundTask {
  /** Names the task if it stalls. */
  readonly name: string;
  /** One round of work. A number that it returns replaces the next pause, and 0 starts the next round at once. */
  readonly run: (signal: AbortSignal, round: Round) => Promise<number | void>;
  readonly pauseMs: number;
  /** While this returns true, the pause is at least `QUIET_PAUSE_MS`. It suits work that is not urgent, or that calls `wake`. */
  readonly isQuiet?: () => boolean;
  /** The part of a pause that `wake` cannot skip. Work accumulates meanwhile, so that one round does more. Default 0. */
  readonly minPauseMs?: number;
  /** The pause after a failed round, which `wake` cannot skip. Default: `pauseMs`. */
  readonly retryMs?: number;
  /** Returns up to which length that pause doubles while rounds fail with such an error. By default it stays the same. */
  readonly maxRetryMs?: (error: unknown) => number;
  /** The task has stalled if its rounds fail, wait or hang for this long. Default: one minute. */
  readonly stallMs?: number;
  /** Is not called for a round that fails because the loop stops. */
  readonly onError: (error: unknown) => void;
}

/** The loops of the process that have started and not stopped. They enter by themselves, so that none goes unwatched. */
const running = new Set<BackgroundLoop>();

/**
 * Repeats the periodic work of a service. Tasks run independently of each other, and continue after a failure. The
 * `HealthRegistry` reports those that stall (T20).
 */
export class BackgroundLoop {
  readonly #stopping = new AbortController();
  readonly #tasks: Promise<void>[] = [];
  readonly #wakeUps = new Map<BackgroundTask, AbortController>();
  readonly #sources: ProgressSource[] = [];

  /** The tasks of all running loops, and what those loops watch. */
  static get sources(): readonly ProgressSource[] {
    return [...running].flatMap((loop) => loop.#sources);
  }

  /** Aborts when the loop stops. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Starts the first round at once. */
  start(task: BackgroundTask): void {
    if (!this.signal.aborted) running.add(this);
    this.#tasks.push(this.#repeat(task, this.watch(new Progress(task.name, task.stallMs))));
  }

  /** Has work reported that rounds do not show, such as calls that outlast their round, for as long as the loop runs. */
  watch<Source extends ProgressSource>(source: Source): Source {
    this.#sources.push(source);
    return source;
  }

  /** Ends the current pause. During a round it skips the next one, because the round may have missed the new work. */
  wake(): void {
    // Without a reason, each call would create an error with a stack trace.
    for (const wakeUp of this.#wakeUps.values()) wakeUp.abort(null);
  }

  /** Resolves when the current rounds have ended. */
  async stop(): Promise<void> {
    running.delete(this);
    this.#stopping.abort();
    this.wake();
    await Promise.all(this.#tasks);
  }

  async #repeat(task: BackgroundTask, progress: Progress): Promise<void> {
    const { signal } = this;
    let retryMs = 0;
    while (!signal.aborted) {
      const wakeUp = new AbortController();
      this.#wakeUps.set(task, wakeUp);
      try {
        const pauseMs = await runRound(task, progress, signal);
        retryMs = 0;
        const minPauseMs = Math.min(pauseMs, task.minPauseMs ?? 0);
        await pause(minPauseMs, signal);
        await pause(pauseMs - minPauseMs, wakeUp.signal);
      } catch (error) {
        retryMs = Math.max(task.retryMs ?? task.pauseMs, Math.min(2 * retryMs, task.maxRetryMs?.(error) ?? 0));
        progress.fail(errorMessage(error), retryMs);
        if (!signal.aborted) task.onError(error);
        await pause(retryMs, signal);
      }
    }
  }
}

/** Returns the next pause. If it throws, the caller must end the attempt in `progress`. */
async function runRound(task: BackgroundTask, progress: Progress, signal: AbortSignal): Promise<number> {
  const awaited: string[] = [];
  const round: Round = {
    advance: () => progress.advance(),
    follow: (stream) => progress.follow(stream),
    waitFor: (what) => void awaited.push(what),
  };
  progress.begin();
  const pauseMs =
    (await task.run(signal, round)) ?? alignedPause(Math.max(task.pauseMs, task.isQuiet?.() ? QUIET_PAUSE_MS : 0));
  if (awaited.length === 0) progress.finish();
  else progress.fail(`it waits for ${awaited.join(' and ')}`, pauseMs);
  return pauseMs;
}

/**
 * Moves the end of a pause of whole seconds to the nearest whole second. The loops of a process then wake it once and
 * together, and waking costs more than an idle round.
 */
export function alignedPause(ms: number, now = performance.now()): number {
  return ms > 0 && ms % 1000 === 0 ? Math.ceil(1000 * Math.round((now + ms) / 1000) - now) : ms;
}

async function pause(ms: number, signal: AbortSignal): Promise<void> {
  if (ms > 0 && !signal.aborted) await systemSleep(ms, signal).catch(() => {});
}
