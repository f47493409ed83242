/**
 * Reads the CPU time of processes from /proc, or on macOS from `ps`. It includes all child processes, because
 * PostgreSQL uses one per connection.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** Linux reports CPU times in hundredths of a second, independent of the tick rate of the kernel. */
export const MS_PER_TICK = 10;
const PEAK_SECONDS = 3;
const MIN_WINDOW_MS = 1500;
const PROGRAM_TIMEOUT_MS = 5000;

interface ProcessTime {
  readonly parent: number;
  readonly ticks: number;
}

/** Returns null if the system has no such file, or its process has exited. */
export function readProc(file: string): string | null {
  try {
    return readFileSync(`/proc/${file}`, 'utf8');
  } catch {
    return null;
  }
}

/** Returns no text if the system does not have the program. */
export function outputOf(program: string, ...args: readonly string[]): string {
  const { error, stdout } = spawnSync(program, args, { encoding: 'utf8', timeout: PROGRAM_TIMEOUT_MS });
  return error === undefined ? stdout : '';
}

/** Returns the first group of `pattern` in a file of /proc. */
export function procNumber(file: string, pattern: RegExp): number | null {
  const found = pattern.exec(readProc(file) ?? '')?.[1];
  return found === undefined ? null : Number(found);
}

/** Reads all processes, and returns a function for the CPU time of one with its descendants, in milliseconds. */
export function readCpuTimes(): (pid: number) => number | null {
  const times = existsSync('/proc/self/stat')
    ? readStats()
    : parsePs(outputOf('ps', '-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'time='));
  const children = Map.groupBy(times.keys(), (pid) => times.get(pid)?.parent);
  const ticksOf = (pid: number): number =>
    (children.get(pid) ?? []).reduce((sum, child) => sum + ticksOf(child), times.get(pid)?.ticks ?? 0);
  return (pid) => (times.has(pid) ? ticksOf(pid) * MS_PER_TICK : null);
}

function readStats(): Map<number, ProcessTime> {
  return new Map(
    readdirSync('/proc').flatMap((pid) => {
      const stat = /^\d+$/.test(pid) ? readProc(`${pid}/stat`) : null;
      return stat === null ? [] : [[Number(pid), parseStat(stat)] as const];
    }),
  );
}

/** Parses lines such as `412 1 73:05.27`. Process 0 is left out, because it is its own parent. */
export function parsePs(text: string): Map<number, ProcessTime> {
  return new Map(
    text.matchAll(/^ *([1-9]\d*) +(\d+) +([\d:.,]+) *$/gm).map(([, pid, parent, time = '']) => {
      const seconds = time.split(':').reduce((total, part) => 60 * total + Number(part.replace(',', '.')), 0);
      return [Number(pid), { parent: Number(parent), ticks: Math.round((1000 * seconds) / MS_PER_TICK) }];
    }),
  );
}

/**
 * Parses `pid (name) state ppid ...`. The name may contain any character, so fields are counted from its closing
 * bracket.
 */
export function parseStat(stat: string): ProcessTime {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const number = (index: number): number => Number(fields[index] ?? 0);
  // User and system time of the process, and of its children that have exited.
  return { parent: number(1), ticks: number(11) + number(12) + number(13) + number(14) };
}

/** Adds up CPU time by process name from its creation on. A killed process counts up to its last sample. */
export class CpuMeter {
  /** The cores that each process used in its busiest `PEAK_SECONDS`, or in all seconds of a shorter measurement. */
  readonly peakCores = new Map<string, number>();
  readonly #seconds: (readonly [atMs: number, usedMs: ReadonlyMap<string, number>])[];
  #hasWindow = false;
  readonly #pids: () => ReadonlyMap<string, number>;
  readonly #read: typeof readCpuTimes;
  readonly #lastMs = new Map<number, number>();
  readonly #usedMs = new Map<string, number>();

  constructor(pids: () => ReadonlyMap<string, number>, read = readCpuTimes, atMs = performance.now()) {
    this.#seconds = [[atMs, new Map()]];
    this.#pids = pids;
    this.#read = read;
    this.sample();
    this.#usedMs.clear();
  }

  /** Call it once a second. Returns the milliseconds so far. */
  endSecond(atMs = performance.now()): ReadonlyMap<string, number> {
    const usedMs = this.sample();
    const [startMs, startUsedMs] = this.#seconds[0] ?? [atMs];
    if (this.#seconds.push([atMs, usedMs]) > PEAK_SECONDS) this.#seconds.shift();
    // Seconds can be reported in a burst.
    const isShort = atMs - startMs < MIN_WINDOW_MS;
    if (isShort && this.#hasWindow) return usedMs;
    if (!this.#hasWindow) this.peakCores.clear();
    this.#hasWindow = !isShort;
    for (const [name, ms] of usedMs) {
      const cores = (ms - (startUsedMs?.get(name) ?? 0)) / (atMs - startMs);
      this.peakCores.set(name, Math.max(cores, this.peakCores.get(name) ?? 0));
    }
    return usedMs;
  }

  /** Returns the milliseconds so far. */
  sample(): ReadonlyMap<string, number> {
    const timeOf = this.#read();
    for (const [name, pid] of this.#pids()) {
      const ms = timeOf(pid);
      if (ms === null) continue;
      this.#usedMs.set(name, (this.#usedMs.get(name) ?? 0) + Math.max(0, ms - (this.#lastMs.get(pid) ?? 0)));
      this.#lastMs.set(pid, ms);
    }
    return new Map(this.#usedMs);
  }
}
