/** `<dataDirectory>/stack.json` contains the endpoints of a running stack, for other commands (audit, load). */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderIdOf, identityOf, isAlive, type ProcessIdentity } from '@seatlog/local-stack';
import type { StackEndpoints } from './stack-types.ts';

export interface RunningStack {
  readonly owner: ProcessIdentity;
  readonly endpoints: StackEndpoints;
  readonly processes: Readonly<Record<string, number>>;
}

interface StackFile extends RunningStack {
  /** Id of the data directory. */
  readonly folder: string;
}

const fileOf = (dataDirectory: string): string => join(dataDirectory, 'stack.json');

export function writeStackFile(dataDirectory: string, stack: Omit<RunningStack, 'owner'>): void {
  const owner = identityOf(process.pid);
  const folder = folderIdOf(dataDirectory);
  const file = fileOf(dataDirectory);
  // Readable only by the owner, because a database URL may contain a password.
  writeFileSync(`${file}.written`, `${JSON.stringify({ owner, folder, ...stack }, null, 2)}\n`, { mode: 0o600 });
  renameSync(`${file}.written`, file);
}

export function removeStackFile(dataDirectory: string): void {
  rmSync(fileOf(dataDirectory), { force: true });
}

/** Returns undefined if no stack is running on this directory. The file of a killed stack is ignored, and so is a copy. */
export function readRunningStack(dataDirectory: string): RunningStack | undefined {
  try {
    const { folder, ...stack } = JSON.parse(readFileSync(fileOf(dataDirectory), 'utf8')) as StackFile;
    return folder === folderIdOf(dataDirectory) && isAlive(stack.owner) ? stack : undefined;
  } catch {
    return undefined;
  }
}
