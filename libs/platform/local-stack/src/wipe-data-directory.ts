import { rmSync } from 'node:fs';

/** Deletes everything that servers have written for a data directory. */
export function wipeDataDirectory(dataDirectory: string): void {
  // The children of a server that was killed can go on writing for a moment.
  rmSync(dataDirectory, { recursive: true, force: true, maxRetries: 10 });
}
