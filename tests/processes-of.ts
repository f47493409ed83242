/** Returns the command lines of running processes that use a folder, as an argument or as their working directory. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export function processesOf(folder: string): readonly string[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
        const isInFolder = readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
        return command.includes(folder) || isInFolder ? [command] : [];
      } catch {
        // The process has ended, or it belongs to another user.
        return [];
      }
    });
}

export function stillRunning(pids: readonly number[]): readonly number[] {
  return pids.filter((pid) => {
    try {
      process.kill(pid, 0);
      return true;
    } catch {
      return false;
    }
  });
}
