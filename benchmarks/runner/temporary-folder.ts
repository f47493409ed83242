import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { wipeDataDirectory } from '@seatlog/local-stack';

/** A data directory for servers. All users have access, because PostgreSQL does not run as root. */
export function temporaryFolder(name: string): Disposable & { readonly path: string } {
  const path = mkdtempSync(`${tmpdir()}/seatlog-${name}-`);
  chmodSync(path, 0o755);
  return { path, [Symbol.dispose]: () => wipeDataDirectory(path) };
}
