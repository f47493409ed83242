import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** Of these processes together. With `threads`, it counts only the threads with such a name, and returns NaN without /proc. */
export function cpuMsOf(processIds: readonly number[], threads?: RegExp): number {
  return processIds.reduce((sum, processId) => sum + cpuNanoseconds(processId, threads), 0) / 1e6;
}

/** Of this process. It needs no /proc, and is cheap enough to be read within a short measurement. */
export function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Returns the result of the work, how long it takes, and the CPU time that these processes use meanwhile. */
export async function timed<Result>(processIds: readonly number[], work: () => Promise<Result>) {
  const before = cpuMsOf(processIds);
  const start = performance.now();
  const result = await work();
  return { result, seconds: (performance.now() - start) / 1000, cpuMicros: 1000 * (cpuMsOf(processIds) - before) };
}

function cpuNanoseconds(processId: number, threads?: RegExp): number {
  if (process.platform !== 'linux') return threads === undefined ? fromPs(processId) : Number.NaN;
  let total = 0;
  for (const task of readdirSync(`/proc/${processId}/task`)) {
    try {
      if (threads?.test(readFileSync(`/proc/${processId}/task/${task}/comm`, 'utf8')) === false) continue;
      const [onCpu] = readFileSync(`/proc/${processId}/task/${task}/schedstat`, 'utf8').split(' ');
      total += Number(onCpu);
    } catch {
      // The thread ended between the two reads.
    }
  }
  return total;
}

/** macOS has no /proc. Its `ps` prints minutes and seconds, with a resolution of 10 ms. */
function fromPs(processId: number): number {
  const time = execFileSync('ps', ['-o', 'time=', '-p', String(processId)], { encoding: 'utf8' });
  return time.split(':').reduce((seconds, part) => seconds * 60 + Number(part), 0) * 1e9;
}
