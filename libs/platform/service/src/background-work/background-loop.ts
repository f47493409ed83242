/**
 * How every loop of the shop pauses. The outcome of a round decides when the next one starts:
 *
 * | the round            | the next one starts                                                        |
 * | -------------------- | -------------------------------------------------------------------------- |
 * | returns nothing      | after `pauseMs`                                                            |
 * | returns a number     | after that many milliseconds, because it knows when more work is due       |
 * | returns `'idle'`     | after `pauseMs`, or after `quietPauseMs` once the task is quiet            |
 * | calls `waitFor`      | after `pauseMs`, but within `MAX_WAIT_MS`                                  |
 * | throws               | after a backoff, which doubles up to `maxRetryMs` and which `wake` cannot skip |
 *
 * A task is *quiet* if its last `QUIET_AFTER_ROUNDS` rounds were idle, and nothing has woken it since.
 */
import { backoffMs, errorMessage, systemSleep } from '@seatlog/runtime';
import { Progress, type ProgressSource } from './progress.ts';

const QUIET_AFTER_ROUNDS = 12;
const QUIET_PAUSE_MS = 5000;
const MAX_WAIT_MS = 5000;
/** The first backoff, unless the task's usual pause is shorter. */
const RETRY_MS = 1000;
const MAX_RETRY_MS = 5 * 60_000;
/** A round of a vital task hangs if it has not ended after this long. */
const HANG_MS = 2 * 60_000;

/** What a round can report besides its end. A round that ends without an error counts as progress. */
export interface Round extends Pick<Progress, 'advance'> {
  /** Reports that this round cannot do its work yet. `code` becomes that of its stall. */
  waitFor(what: string, code?: string): void;
  /** For a round that reads an endless stream. Only the handling of an item is work, and the wait for one is not. */
  follow<T>(stream: AsyncIterable<T>): AsyncGenerator<T>;
}

/** `idle`: the round has found nothing to do. A number replaces the next pause. */
export type RoundResult = 'idle' | number | void;

export interface BackgroundTask {
  /** Names the task if it stalls. */
  readonly name: string;
  /** The code of its stall, unless `waitFor` gives another one. */
  readonly stallCode?: string;
  readonly run: (signal: AbortSignal, round: Round) => Promise<RoundResult>;
  readonly pauseMs: number;
  /** The part of a pause that `wake` cannot skip. Work accumulates meanwhile, so that one round does more. Default 0. */
  readonly minPauseMs?: number;
  /** Default: five seconds, or `pauseMs` if that is longer. */
  readonly quietPauseMs?: number;
  /** Default: `pauseMs`, but between one second and five minutes. */
  readonly maxRetryMs?: number;
  /** The task has stalled if its rounds fail, wait or hang for this long. Default: one minute. */
  readonly stallMs?: number;
  /**
   * The process fails its liveness probe if a round hangs. Set it only if the rounds wait for nothing but the stores and the
   * brokers, because the probe knows of no other server.
   */
  readonly isVital?: boolean;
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
  /** How many rounds in a row each task has been idle since the last wake-up. */
  readonly #idleRounds = new Map<BackgroundTask, number>();
  /** The start of each vital task's current round. */
  readonly #vitalRounds = new Map<BackgroundTask, number>();

  /** Describes the vital tasks of all running loops whose round hangs. */
  static get hangs(): readonly string[] {
    return [...running]
      .flatMap((loop) => [...loop.#vitalRounds])
      .filter(([, startedAt]) => performance.now() - startedAt >= HANG_MS)
      .map(([{ name }]) => `the round of ${name} does not end`);
  }

  /** The tasks of all running loops, and what those loops watch. */
  static get sources(): readonly ProgressSource[] {
    return [...running].flatMap((loop) => loop.#sources);
  }

  /** Aborts when the loop stops. */
  get signal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Whether the next pause of a task may be a quiet one. */
  get isQuiet(): boolean {
    return [...this.#idleRounds.values()].some((rounds) => rounds >= QUIET_AFTER_ROUNDS - 1);
  }

  /** Starts the first round at once. */
  start(task: BackgroundTask): void {
    if (!this.signal.aborted) running.add(this);
    this.#tasks.push(this.#repeat(task, this.watch(new Progress(task.name, task.stallMs, task.stallCode))));
  }

  /** Has work reported that rounds do not show, such as calls that outlast their round, for as long as the loop runs. */
  watch<Source extends ProgressSource>(source: Source): Source {
    this.#sources.push(source);
    return source;
  }

  /** Ends the current pause. During a round it skips the next one, because the round may have missed the new work. */
  wake(): void {
    this.#idleRounds.clear();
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
    let failures = 0;
    while (!signal.aborted) {
      const wakeUp = new AbortController();
      this.#wakeUps.set(task, wakeUp);
      try {
        if (task.isVital === true) this.#vitalRounds.set(task, performance.now());
        const pauseMs = await this.#runRound(task, progress);
        this.#vitalRounds.delete(task);
        failures = 0;
        const minPauseMs = Math.min(pauseMs, task.minPauseMs ?? 0);
        await pause(minPauseMs, signal);
        await pause(pauseMs - minPauseMs, wakeUp.signal);
      } catch (error) {
        this.#vitalRounds.delete(task);
        this.#idleRounds.delete(task);
        const { pauseMs, maxRetryMs = Math.min(Math.max(pauseMs, RETRY_MS), MAX_RETRY_MS) } = task;
        const retryMs = backoffMs(failures++, Math.min(pauseMs || RETRY_MS, RETRY_MS), maxRetryMs);
        progress.fail(errorMessage(error), retryMs);
        if (!signal.aborted) task.onError(error);
        await pause(retryMs, signal);
      }
    }
  }

  /** Returns the next pause. If it throws, the caller must end the attempt in `progress`. */
  async #runRound(task: BackgroundTask, progress: Progress): Promise<number> {
    const awaited: { what: string; code: string | undefined }[] = [];
    progress.begin();
    const result = await task.run(this.signal, {
      advance: () => progress.advance(),
      follow: (stream) => follow(stream, progress),
      waitFor: (what, code) => void awaited.push({ what, code }),
    });
    const idleRounds = result === 'idle' && awaited.length === 0 ? (this.#idleRounds.get(task) ?? 0) + 1 : 0;
    this.#idleRounds.set(task, idleRounds);
    let { pauseMs } = task;
    if (awaited.length > 0) pauseMs = Math.min(pauseMs, MAX_WAIT_MS);
    if (idleRounds >= QUIET_AFTER_ROUNDS) pauseMs = task.quietPauseMs ?? Math.max(pauseMs, QUIET_PAUSE_MS);
    pauseMs = typeof result === 'number' ? result : alignedPause(pauseMs);
    if (awaited.length === 0) progress.finish();
    else progress.fail(`it waits for ${awaited.map(({ what }) => what).join(' and ')}`, pauseMs, awaited[0]?.code);
    return pauseMs;
  }
}

/** The round is an attempt in `progress`, which is suspended while the stream has no item. */
async function* follow<T>(stream: AsyncIterable<T>, progress: Progress): AsyncGenerator<T> {
  let isHandling = false;
  progress.suspend();
  try {
    for await (const item of stream) {
      progress.begin();
      isHandling = true;
      yield item;
      isHandling = false;
      progress.finish();
    }
  } finally {
    if (!isHandling) progress.begin();
  }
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
