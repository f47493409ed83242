import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const ROOT = '/sys/fs/cgroup';
/** The default of the kernel and of Docker. */
const PERIOD_MICROS = 100_000;

/**
 * Moves a process into a new control group with a CPU quota, as a container has. Unlike with `limitCpu`, the process can
 * read its limit. Needs Linux and root. Disposal moves the process to the root group, and removes the new one.
 */
export function setCpuQuota(processId: number, cores: number): Disposable {
  const isVersion2 = existsSync(`${ROOT}/cgroup.controllers`);
  const name = `seatlog-benchmark-${processId}`;
  // Version 1 can have these two controllers in one hierarchy or in two.
  const groups = (isVersion2 ? [''] : ['cpu', 'cpuacct']).map((controller) => path.join(ROOT, controller, name));
  using resources = new DisposableStack();
  for (const group of groups) {
    if (existsSync(group)) continue;
    mkdirSync(group);
    resources.defer(() => removeGroup(group));
    writeFileSync(`${group}/cgroup.procs`, String(processId));
  }
  writeFileSync(`${groups[0]}/${isVersion2 ? 'cpu.max' : 'cpu.cfs_quota_us'}`, (cores * PERIOD_MICROS).toFixed(0));
  return resources.move();
}

function removeGroup(group: string): void {
  for (const processId of readFileSync(`${group}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [])
    writeFileSync(path.join(group, '../cgroup.procs'), processId);
  rmdirSync(group);
}
