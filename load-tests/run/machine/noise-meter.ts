/**
 * Measures what else the machine does during an attempt, as differences between counters of the kernel. The load
 * average is of no use, because it is a minute old and includes our own processes.
 */
import { closeSync, fdatasyncSync, openSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MachineNoise } from '../run-folder/attempt.ts';
import { median } from '../statistics/median.ts';
import { MS_PER_TICK, procNumber, readCpuTimes, readProc } from './process-cpu.ts';

const PROBE_PARTS = 5;
const PROBE_ITERATIONS = 4_000_000;
const SYNCS = 20;
const SETTLE_INTERVAL_MS = 100;
const MAX_SETTLE_MS = 3000;
const MAX_IDLE_CPU_MS = 40;
const MAX_DIRTY_KIB = 256 * 1024;

/** Starts the measurement, and returns a function that ends it. `directory` is on the disk of the logs. */
export function startNoiseMeter(directory: string, probesSync: boolean): () => MachineNoise {
  const syncMs = probesSync ? probeSync(directory) : null;
  const probeBefore = probeCpu();
  const before = readCounters();
  return () => {
    const after = readCounters();
    const change = (name: keyof typeof before): number => after[name] - before[name];
    const known = (value: number): number | null => (Number.isFinite(value) ? Math.max(0, value) : null);
    const { bavail, blocks } = statfsSync(directory);
    return {
      othersShare: known((change('busyMs') - change('oursMs')) / change('totalMs')),
      stealShare: known(change('stolenMs') / change('totalMs')),
      probeBefore,
      probeAfter: probeCpu(),
      syncMs,
      swappedPages: known(change('swappedPages')),
      clockJumpMs: Math.round(Math.abs(change('wallMs') - change('monotonicMs'))),
      freeDiskShare: bavail / blocks,
    };
  };
}

/** Counters that the system does not have are NaN. */
function readCounters() {
  const times = (/^cpu +(.*)/.exec(readProc('stat') ?? '')?.[1] ?? '')
    .split(' ')
    .map((ticks) => Number(ticks) * MS_PER_TICK);
  const [user = NaN, nice = NaN, system = NaN] = times;
  return {
    // Without interrupts, because our own network traffic causes them.
    busyMs: user + nice + system,
    stolenMs: times[7] ?? NaN,
    totalMs: times.slice(0, 8).reduce((sum, ms) => sum + ms, 0),
    oursMs: ownCpuMs(),
    swappedPages: procNumber('vmstat', /^pswpout (\d+)/m) ?? NaN,
    wallMs: Date.now(),
    monotonicMs: performance.now(),
  };
}

/** All processes of the lab descend from this one. */
const ownCpuMs = (): number => readCpuTimes()(process.pid) ?? NaN;

function timesOf(count: number, action: () => void): number[] {
  return Array.from({ length: count }, () => {
    const startedAt = performance.now();
    action();
    return performance.now() - startedAt;
  });
}

/** The probe stores its result, so that the compiler cannot remove the work. */
const probeState = new Int32Array(1);

function fixedWork(): void {
  let state = probeState[0] ?? 0;
  for (let index = 0; index < PROBE_ITERATIONS; index += 1)
    state = Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) ^ index;
  probeState[0] = state;
}

/** Extrapolates from the fastest part, because our own processes interrupt the others. */
function probeCpu(): number {
  return PROBE_PARTS * Math.min(...timesOf(PROBE_PARTS, fixedWork));
}

function probeSync(directory: string): number {
  const path = join(directory, 'sync-probe');
  const file = openSync(path, 'w');
  const page = Buffer.alloc(4096, 1);
  const sync = (): void => {
    writeSync(file, page);
    fdatasyncSync(file);
  };
  try {
    return median(timesOf(SYNCS, sync));
  } finally {
    closeSync(file);
    rmSync(path);
  }
}

/** Waits until our processes are idle and few pages are dirty, so that an attempt does not pay for the previous one. */
export async function waitUntilSettled(): Promise<void> {
  const deadline = performance.now() + MAX_SETTLE_MS;
  while (performance.now() < deadline) {
    const before = ownCpuMs();
    await sleep(SETTLE_INTERVAL_MS);
    const isBusy = ownCpuMs() - before > MAX_IDLE_CPU_MS;
    if (!isBusy && (procNumber('meminfo', /^Dirty: +(\d+)/m) ?? 0) < MAX_DIRTY_KIB) return;
  }
}
