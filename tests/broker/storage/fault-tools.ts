/**
 * Tools that the tests in this folder need. Tests whose tool is missing are skipped and print their name to stderr.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Tool {
  readonly name: string;
  readonly isAvailable: () => boolean;
}

const succeeds = (command: string, ...args: readonly string[]): boolean =>
  spawnSync(command, args, { stdio: 'ignore' }).status === 0;

/** strace may be installed without the permission to trace. */
export const tracing: Tool = {
  name: 'strace, with permission to trace',
  isAvailable: () => succeeds('strace', '-f', '-o', '/dev/null', '-e', 'inject=fdatasync:error=EIO', 'true'),
};

export const tmpfs: Tool = {
  name: 'permission to mount a tmpfs',
  isAvailable: () => {
    const folder = mkdtempSync(join(tmpdir(), 'seatlog-mount-'));
    const mounted = succeeds('mount', '-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', folder);
    if (mounted) succeeds('umount', folder);
    rmdirSync(folder);
    return mounted;
  },
};

export const ext4Images: Tool = {
  name: 'mkfs.ext4, with permission to mount an image',
  isAvailable: () => tmpfs.isAvailable() && succeeds('mkfs.ext4', '-V') && succeeds('losetup', '--find'),
};

export const faketime: Tool = { name: 'faketime', isAvailable: () => succeeds('faketime', '--version') };

export function isMissing(tool: Tool, test: string): boolean {
  if (tool.isAvailable()) return false;
  process.stderr.write(`SKIPPED ${test}: missing ${tool.name}\n`);
  return true;
}
