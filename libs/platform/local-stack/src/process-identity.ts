/**
 * Detects whether a stored pid still refers to the same process. Pids are reused, so a pid alone is not sufficient for
 * sending a signal. The start time is compared too, and on Linux also the id of the boot.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/**
 * Position of the start time (field 22 of /proc/<pid>/stat) after the command name, which can contain spaces and
 * parentheses.
 */
const START_TIME_AFTER_NAME = 19;

function statFields(pid: number): readonly string[] | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  } catch {
    return undefined;
  }
}

/** Returns a string that is unique to the process on this machine; undefined if the process is not running. */
export function processStartTime(pid: number): string | undefined {
  if (process.platform === 'linux') {
    const fields = statFields(pid);
    const ticks = fields?.[START_TIME_AFTER_NAME];
    // A zombie has ended, but its parent has not read the exit status yet.
    if (ticks === undefined || fields?.[0] === 'Z') return undefined;
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()}/${ticks}`;
  }
  // `ps` formats the time for the locale and the time zone of its caller.
  const env = { ...process.env, LC_ALL: 'C', TZ: 'UTC0' };
  try {
    const listed = execFileSync('ps', ['-o', 'stat=,lstart=', '-p', String(pid)], { encoding: 'utf8', env }).trim();
    return listed === '' || listed.startsWith('Z') ? undefined : listed.replace(/^\S+\s+/, '');
  } catch {
    return undefined;
  }
}

export interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
}

export function identityOf(pid: number): ProcessIdentity | undefined {
  const startTime = processStartTime(pid);
  return startTime === undefined ? undefined : { pid, startTime };
}

export function isAlive({ pid, startTime }: ProcessIdentity): boolean {
  return processStartTime(pid) === startTime;
}

/** Returns the command line of a running process, with spaces between the arguments. Empty if it cannot be read. */
export function commandLineOf(pid: number): string {
  try {
    if (process.platform === 'linux') {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
    }
    return execFileSync('ps', ['-o', 'command=', '-p', String(pid)], { encoding: 'utf8' }).trim();
  } catch {
    return '';
  }
}
