/**
 * Measures how much of the CPU time that this process could get is in use. Two things limit that time: the cores on which
 * the process may run, and the quotas of its control group (cgroup) and of the groups above it.
 */
import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { posix } from 'node:path';
import { type Clock, systemClock } from '@seatlog/runtime';

/** Two growing counters of one limit, in the same unit. */
interface CpuTimes {
  readonly used: number;
  readonly available: number;
}

/** Returns an empty text for a file that cannot be read. */
type ReadText = (file: string) => string;

/**
 * Returns a function that reports the busy share of the tightest limit since its previous call, where 1 means fully used.
 * The quotas are read once, so a changed one needs a restart.
 */
export function createCpuMeter(read: ReadText = readText, clock: Pick<Clock, 'monotonic'> = systemClock): () => number {
  const quotas = findQuotas(read);
  const readLimits = (): CpuTimes[] => [
    readCores(read),
    ...quotas.map(({ cores, readUsedMs }) => ({ used: readUsedMs(), available: cores * clock.monotonic() })),
  ];
  let latest = readLimits();
  return () => {
    const previous = latest;
    latest = readLimits();
    const shares = latest.map((now, index) => {
      const before = previous[index] ?? now;
      return (now.used - before.used) / (now.available - before.available);
    });
    return Math.max(0, ...shares.filter(Number.isFinite));
  };
}

/** Returns how much of a core the quotas leave for the event loop of this process, which cannot use more than one. */
export function readCoreShare(read: ReadText = readText): number {
  return Math.min(1, ...findQuotas(read).map(({ cores }) => cores));
}

/** The list of allowed cores reflects both a cpuset and `taskset`. A core that waits for a disk is idle. */
function readCores(read: ReadText): CpuTimes {
  const cores = [...read('/proc/stat').matchAll(/^cpu(\d+) (.*)/gm)];
  if (cores.length === 0) return readCoresWithoutProc();
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(read('/proc/self/status'))?.[1] ?? '';
  const ranges = list.match(/[\d-]+/g)?.map((range) => range.split('-').map(Number)) ?? [];
  const allowed = cores.filter(([, id]) =>
    ranges.some(([first = 0, last = first]) => first <= Number(id) && Number(id) <= last),
  );
  let used = 0;
  let available = 0;
  // Some container runtimes list only the allowed cores, under other numbers.
  for (const [, , ticks = ''] of allowed.length > 0 ? allowed : cores) {
    const [user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0] = ticks.split(' ').map(Number);
    const busy = user + nice + system + irq + softirq;
    used += busy;
    available += busy + idle + iowait;
  }
  return { used, available };
}

/** Not for Linux, where `os.cpus()` reads the frequency of each core and can block for half a second. */
function readCoresWithoutProc(): CpuTimes {
  let used = 0;
  let available = 0;
  for (const { times } of process.platform === 'linux' ? [] : cpus()) {
    const busy = times.user + times.nice + times.sys + times.irq;
    used += busy;
    available += busy + times.idle;
  }
  return { used, available };
}

interface Quota {
  /** Negative or NaN if the group has no quota. */
  readonly cores: number;
  readonly readUsedMs: () => number;
}

function findQuotas(read: ReadText): Quota[] {
  return [...findQuotasV2(read), ...findQuotasV1(read)].filter(({ cores }) => cores > 0);
}

function findQuotasV2(read: ReadText): Quota[] {
  return findGroups(read, /^0::(\/.*)/m).map((group) => {
    const readOwn = (name: string): string => read(posix.join('/sys/fs/cgroup', group, name));
    const [quota, period] = readOwn('cpu.max').split(' ');
    return {
      cores: Number(quota) / Number(period),
      readUsedMs: () => Number(/^usage_usec (\d+)/m.exec(readOwn('cpu.stat'))?.[1]) / 1000,
    };
  });
}

function findQuotasV1(read: ReadText): Quota[] {
  return findGroups(read, /^\d+:[^:]*\bcpu\b[^:]*:(\/.*)/m).map((group) => {
    const readOwn = (controller: string, name: string): number =>
      Number(read(posix.join('/sys/fs/cgroup', controller, group, `${controller}.${name}`)));
    return {
      cores: readOwn('cpu', 'cfs_quota_us') / readOwn('cpu', 'cfs_period_us'),
      readUsedMs: () => readOwn('cpuacct', 'usage') / 1e6,
    };
  });
}

/** Returns the paths from the root to this process's group. In a container, the root is usually that group itself. */
function findGroups(read: ReadText, line: RegExp): string[] {
  const names = line.exec(read('/proc/self/cgroup'))?.[1]?.replace(/\/$/, '').split('/') ?? [];
  return names.map((_, index) => names.slice(0, index + 1).join('/'));
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
