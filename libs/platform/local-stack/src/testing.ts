/** Temporary folders, fixtures and virtual time for tests. */
import { chmodSync, mkdtempSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import timers from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, onTestFinished, vi } from 'vitest';
import { wipeDataDirectory } from './wipe-data-directory.ts';

/** Returns a folder that is deleted after the current test, when everything that was started in it has stopped. */
export function folderOfTest(): string {
  const folder = createFolder();
  onTestFinished(() => wipeDataDirectory(folder));
  return folder;
}

/** Returns a folder that is deleted after the current suite. Call it before you register other `afterAll` hooks. */
export function folderOfSuite(): string {
  const folder = createFolder();
  afterAll(() => wipeDataDirectory(folder));
  return folder;
}

/**
 * Returns a fixture that starts before the tests of the current suite, and is disposed after them. The returned object is
 * empty until then, and receives the properties of the fixture. So `start` must return a plain object.
 */
export function fixtureOfSuite<Fixture extends AsyncDisposable>(start: () => Promise<Fixture>): Fixture {
  const fixture = {} as Fixture;
  beforeAll(async () => void Object.assign(fixture, await start()));
  afterAll(() => fixture[Symbol.asyncDispose]?.());
  return fixture;
}

export interface VirtualTime {
  /** Moves the clocks, and runs the timers that become due. */
  readonly pass: (ms: number) => Promise<unknown>;
  /** Returns a call that takes this long. */
  readonly after: <Result>(ms: number, result: Result) => () => Promise<Result>;
}

/** Gives each test of the current suite the fake timers of Vitest, and restores them and all spies after it. */
export function useVirtualTime(): VirtualTime {
  beforeEach(() => {
    vi.useFakeTimers({ now: new Date('2020-01-01') });
    // Vitest leaves this module out, and services sleep with it.
    vi.spyOn(timers, 'setTimeout').mockImplementation((ms, value, options) => sleep(ms, value, options?.signal));
    syncBuiltinESMExports();
    onTestFinished(() => {
      vi.restoreAllMocks().useRealTimers();
      syncBuiltinESMExports();
    });
  });
  return { pass: (ms) => vi.advanceTimersByTimeAsync(ms), after: (ms, result) => () => sleep(ms, result) };
}

async function sleep<Result>(ms: number | undefined, result: Result, signal?: AbortSignal): Promise<Result> {
  signal?.throwIfAborted();
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const timer = setTimeout(resolve, ms);
  signal?.addEventListener('abort', resolve);
  await promise;
  clearTimeout(timer);
  signal?.removeEventListener('abort', resolve);
  signal?.throwIfAborted();
  return result;
}

/** All users have access, because PostgreSQL does not run as root. */
function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-test-'));
  chmodSync(folder, 0o755);
  return folder;
}
export { externalPathOf } from './postgres/external-clusters.ts';
export { ScriptedProcess } from './testing/scripted-process.ts';
export { startSleeper } from './testing/sleeper.ts';
