import { rmSync } from 'node:fs';

/** Deletes everything that servers have written for a data directory. */
export function wipeDataDirectory(dataDirectory: string): void {
  rmSync(dataDirectory, { recursive: true, force: true });
}
