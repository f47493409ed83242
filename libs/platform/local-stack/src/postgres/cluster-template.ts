/** A copy of a new cluster in the cache. Copying it takes an eighth of the time of initdb. */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { cacheDirectory } from '../repository.ts';
import { syncFolder } from './sync-folder.ts';

/** Returns the folder of the template for this program and these arguments. It may not exist yet. */
export function templateOf(initdb: string, args: readonly string[]): string {
  const { size, mtimeMs } = fs.statSync(initdb);
  return join(cacheDirectory('postgres-templates'), hash('sha1', JSON.stringify([initdb, size, mtimeMs, args])));
}

/** The template gets its name only when it is complete on the disk. Never throws, because initdb can run again. */
export function saveTemplate(cluster: string, template: string): void {
  const unfinished = `${template}.${process.pid}`;
  try {
    fs.mkdirSync(dirname(template), { recursive: true });
    fs.cpSync(cluster, unfinished, { recursive: true });
    syncFolder(unfinished);
    fs.renameSync(unfinished, template);
  } catch {
    // The cache is full or read-only, or another process was faster.
    if (fs.existsSync(unfinished)) fs.rmSync(unfinished, { recursive: true });
  }
}
