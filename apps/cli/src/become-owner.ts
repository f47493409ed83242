import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';

/** Continues as the owner of a mounted folder, who can therefore edit and delete the files that a container writes there. */
export function becomeOwnerOf(folder: string): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(folder);
  process.setgroups?.([gid]);
  process.setgid?.(gid);
  process.setuid?.(uid);
  // With TLS, PostgreSQL's programs look for a client certificate in HOME, and fail if they may not read that folder.
  if (uid !== 0) process.env['HOME'] = tmpdir();
}
