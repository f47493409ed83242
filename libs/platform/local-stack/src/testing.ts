/** Temporary folders for tests. All users have access, because PostgreSQL does not run as root. */
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, onTestFinished } from 'vitest';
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

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-test-'));
  chmodSync(folder, 0o755);
  return folder;
}
export { ScriptedProcess } from './testing/scripted-process.ts';
export { startSleeper } from './testing/sleeper.ts';
