/** Temporary folders and fixtures for tests. */
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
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

/** All users have access, because PostgreSQL does not run as root. */
function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-test-'));
  chmodSync(folder, 0o755);
  return folder;
}
export { ScriptedProcess } from './testing/scripted-process.ts';
export { startSleeper } from './testing/sleeper.ts';
