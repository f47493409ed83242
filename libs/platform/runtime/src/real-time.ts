/**
 * Node's timers and monotonic clock, out of reach of the fake timers of a test runner. The client and the test kit's
 * broker use them, because they stand for the outside world, which keeps running while a test stops its own time.
 *
 * Fake timers replace the globals, and some also the exports of `node:timers`. The functions are therefore copied on import.
 */
import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';
import { runInThisContext } from 'node:vm';
import type { Clock } from './clock.ts';
import { type Timers, timersOf } from './timers.ts';
import type { Turns } from './turns.ts';

export const { clearImmediate, clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } = timers;
/** Jest gives each test file a copy of `process`, and can fake it before any import. The main context has the original. */
export const { nextTick } = runInThisContext('process') as NodeJS.Process;

/** The date can still be faked, so that a test can fix the timestamps of its records. */
export const realClock: Clock = { now: () => Date.now(), monotonic: () => performance.now() };
export const realTimers: Timers = timersOf({ setTimeout, clearTimeout });
export const realTurns: Turns = { defer: (action) => void setImmediate(action) };
