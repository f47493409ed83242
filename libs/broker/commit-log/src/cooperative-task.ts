/**
 * Long task that returns control to its caller between two steps. It yields a file that must be synced before the task
 * continues, or null.
 */
import type { Clock, FileHandle, Turns } from '@seatlog/runtime';
import { catchLogError } from './log-error-conversion.ts';

export type CooperativeTask<Result> = Generator<FileHandle | null, Result, void>;

export function runSync<Result>(task: CooperativeTask<Result>): Result {
  for (;;) {
    const step = task.next();
    if (step.done === true) return step.value;
    step.value?.syncNow();
  }
}

const TURN_MS = 10;
/** Maximum number of steps per turn, in case the clock does not advance. */
const MAX_STEPS_PER_TURN = 64;

export interface TaskRunOptions {
  readonly turns: Turns;
  readonly clock: Clock;
  isCancelled(): boolean;
}

/**
 * Runs the task in several turns of the event loop and syncs its files in the background. `done` is called when the
 * task is complete, and never if it is cancelled. A cancelled task runs its `finally` blocks.
 */
export function runCooperatively(task: CooperativeTask<void>, options: TaskRunOptions, done: () => void): void {
  const runTurn = (failure: Error | null): void => {
    const deadline = options.clock.monotonic() + TURN_MS;
    let step = failure === null ? task.next() : task.throw(failure);
    for (let steps = 1; step.done !== true && step.value === null; steps += 1) {
      if (steps >= MAX_STEPS_PER_TURN || options.clock.monotonic() >= deadline) return scheduleTurn(null);
      step = task.next();
    }
    if (step.done === true) return done();
    const syncFailure = catchLogError(() => step.value?.sync(scheduleTurn));
    if (syncFailure !== null) scheduleTurn(syncFailure);
    return undefined;
  };
  const scheduleTurn = (failure: Error | null): void =>
    options.turns.defer(() => {
      if (options.isCancelled()) task.return();
      else runTurn(failure);
    });
  scheduleTurn(null);
}
