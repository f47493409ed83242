/**
 * Reads the CPU time of processes from /proc. It includes all child processes, because PostgreSQL uses one per
 * connection. Without /proc there is no result; wall time on a shared machine would be misleading.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** Linux reports CPU times in hundredths of a second, independent of the tick rate of the kernel. */
export const MS_PER_TICK = 10;
const PEAK_SECONDS = 3;
const MIN_WINDOW_MS = 1500;

/** Returns null if the system has no such file, or its process has exited. */
export function readProc(file: string): string | null {
  try {
    return readFileSync(`/proc/${file}`, 'utf8');
  } catch {
    return null;
  }
}

/** Returns the first group of `pattern` in a file of /proc. */
export function procNumber(file: string, pattern: RegExp): number | null {
  const found = pattern.exec(readProc(file) ?? '')?.[1];
  return found === undefined ? null : Number(found);
}

/** Reads all processes, and returns a function for the CPU time of one with its descendants, in milliseconds. */
export function readCpuTimes(): (pid: number) => number | null {
  const pids = existsSync('/proc') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  const times = new Map(
    pids.flatMap((pid) => {
      const stat = readProc(`${pid}/stat`);
      return stat === null ? [] : [[Number(pid), parseStat(stat)] as const];
    }),
  );
  const children = Map.groupBy(times.keys(), (pid) => times.get(pid)?.parent);
  const ticksOf = (pid: number): number =>
    (children.get(pid) ?? []).reduce((sum, child) => sum + ticksOf(child), times.get(pid)?.ticks ?? 0);
  return (pid) => (times.has(pid) ? ticksOf(pid) * MS_PER_TICK : null);
}

/**
 * Parses `pid (name) state ppid ...`. The name may contain any character, so fields are counted from its closing
 * bracket.
 */
export function parseStat(stat: string): { readonly parent: number; readonly ticks: number } {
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

  /** Call it once a second. */
  endSecond(atMs = performance.now()): void {
    const usedMs = this.sample();
    const [startMs, startUsedMs] = this.#seconds[0] ?? [atMs];
    if (this.#seconds.push([atMs, usedMs]) > PEAK_SECONDS) this.#seconds.shift();
    // Seconds can be reported in a burst.
    const isShort = atMs - startMs < MIN_WINDOW_MS;
    if (isShort && this.#hasWindow) return;
    if (!this.#hasWindow) this.peakCores.clear();
    this.#hasWindow = !isShort;
    for (const [name, ms] of usedMs) {
      const cores = (ms - (startUsedMs?.get(name) ?? 0)) / (atMs - startMs);
      this.peakCores.set(name, Math.max(cores, this.peakCores.get(name) ?? 0));
    }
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
