/**
 * Files that identify the processes of a data directory: `<dataDirectory>/processes/<name>.json`. With these, the next
 * start on the directory can end the processes of a killed owner, and no others. The files in a copy of the
 * directory name the processes of the original, so they do not count.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { folderIdOf, hasLostItsFolder } from './folder-identity.ts';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';
import { endProcess } from './end-process.ts';

interface ProcessRecord extends ProcessIdentity {
  readonly stopSignal: NodeJS.Signals;
  /** Id of the data directory. */
  readonly folder: string | undefined;
}

const folderOf = (dataDirectory: string): string => join(dataDirectory, 'processes');
const fileOf = (dataDirectory: string, name: string): string => join(folderOf(dataDirectory), `${name}.json`);

export function writeProcessRecord(dataDirectory: string, name: string, pid: number, stopSignal: NodeJS.Signals): void {
  const identity = identityOf(pid);
  if (identity === undefined) return;
  const file = fileOf(dataDirectory, name);
  const record: ProcessRecord = { ...identity, stopSignal, folder: folderIdOf(dataDirectory) };
  try {
    mkdirSync(folderOf(dataDirectory), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(record));
    renameSync(`${file}.${process.pid}`, file);
  } catch (error) {
    // The process is already running, and must be supervised on a full disk too.
    if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/** Removes the entry only if it contains this pid, because a restarted process may have written a new one. */
export function removeProcessRecord(dataDirectory: string, name: string, pid: number): void {
  const file = fileOf(dataDirectory, name);
  if (readRecord(file)?.pid === pid) rmSync(file, { force: true });
}

/** Returns the process with this name, if it is running. */
export function runningProcess(dataDirectory: string, name: string): ProcessIdentity | undefined {
  const record = readRecord(fileOf(dataDirectory, name));
  return record !== undefined && isAlive(record) && record.folder === folderIdOf(dataDirectory) ? record : undefined;
}

function filesOf(dataDirectory: string): readonly string[] {
  try {
    return readdirSync(folderOf(dataDirectory));
  } catch {
    return [];
  }
}

function readRecord(file: string): ProcessRecord | undefined {
  try {
    const record: unknown = JSON.parse(readFileSync(file, 'utf8'));
    return isRecord(record) ? record : undefined;
  } catch {
    return undefined;
  }
}

function isRecord(value: unknown): value is ProcessRecord {
  if (typeof value !== 'object' || value === null) return false;
  const { pid, startTime, stopSignal } = value as Partial<Record<keyof ProcessRecord, unknown>>;
  return Number.isInteger(pid) && typeof startTime === 'string' && typeof stopSignal === 'string';
}

/**
 * Ends the processes that a killed owner left running on this directory, or only the one with the name `only`. Returns
 * the names of the ended processes.
 */
export async function endOrphans(dataDirectory: string, only?: string): Promise<readonly string[]> {
  const ended = await Promise.all(
    filesOf(dataDirectory)
      .filter((file) => only === undefined || file === `${only}.json`)
      .map(async (file) => {
        const path = join(folderOf(dataDirectory), file);
        const record = readRecord(path);
        const name = basename(file, '.json');
        const wasRunning =
          record !== undefined &&
          isAlive(record) &&
          (record.folder === folderIdOf(dataDirectory) || hasLostItsFolder(record.pid));
        if (wasRunning) await endProcess(record, record.stopSignal);
        rmSync(path, { force: true });
        return wasRunning ? [name] : [];
      }),
  );
  return ended.flat();
}
