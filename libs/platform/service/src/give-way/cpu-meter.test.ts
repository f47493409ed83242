import { expect, it } from 'vitest';
import { createCpuMeter } from './cpu-meter.ts';

type Files = (seconds: number) => Record<string, string>;

/** Of four cores, the first is busy, the second waits for a disk, and the others are idle. */
const host: Files = (seconds) => ({
  '/proc/stat': [
    'cpu  1 1 1 1 1 1 1 0 0 0',
    `cpu0 ${60 * seconds} 0 ${30 * seconds} 0 0 0 ${10 * seconds} 0 0 0`,
    `cpu1 0 0 0 0 ${100 * seconds} 0 0 0 0 0`,
    `cpu2 0 0 0 ${100 * seconds} 0 0 0 0 0 0`,
    `cpu3 0 0 0 ${100 * seconds} 0 0 0 0 0 0`,
  ].join('\n'),
});
const cpuset =
  (list: string): Files =>
  () => ({ '/proc/self/status': `Cpus_allowed_list:\t${list}\n` });
const v2 =
  (own: string, limited: string, quota: string): Files =>
  (seconds) => ({
    '/proc/self/cgroup': `0::${own}\n`,
    [`/sys/fs/cgroup${limited}/cpu.max`]: `${quota} 100000\n`,
    [`/sys/fs/cgroup${limited}/cpu.stat`]: `usage_usec ${450_000 * seconds}\nuser_usec 1\n`,
  });
const v1 =
  (limited: string, quota: string): Files =>
  (seconds) => ({
    '/proc/self/cgroup': '3:cpuset:/\n2:cpu,cpuacct:/docker/a1\n0::/\n',
    [`/sys/fs/cgroup/cpu${limited}/cpu.cfs_quota_us`]: `${quota}\n`,
    [`/sys/fs/cgroup/cpu${limited}/cpu.cfs_period_us`]: '100000\n',
    [`/sys/fs/cgroup/cpuacct${limited}/cpuacct.usage`]: `${450e6 * seconds}\n`,
  });

it.each([
  ['all cores', 0.25, cpuset('0-3')],
  ['a cpuset of the busy core', 1, cpuset('0')],
  ['a cpuset with a gap', 1 / 3, cpuset('0,2-3')],
  ['renumbered cores', 0.25, cpuset('8-11')],
  ['no quota in cgroup v2', 0.25, v2('/', '', 'max')],
  ['the quota of a container in cgroup v2', 0.9, v2('/', '', '50000')],
  ['the quota of a parent group', 0.9, v2('/shop.slice/api.service', '/shop.slice', '50000')],
  ['a quota that has more room than the cores', 0.25, v2('/', '', '400000')],
  ['no quota in cgroup v1', 0.25, v1('', '-1')],
  ['the quota of a container in cgroup v1', 0.9, v1('', '50000')],
  ['the quota of a group in cgroup v1', 0.9, v1('/docker/a1', '50000')],
])('F72: with %s, the busy share is %d', (_, share, files) => {
  let seconds = 7;
  const read = (file: string): string => ({ ...host(seconds), ...files(seconds) })[file] ?? '';
  const meter = createCpuMeter(read, { monotonic: () => 1000 * seconds });
  expect(meter()).toBe(0);
  seconds += 2;
  expect(meter()).toBeCloseTo(share);
});

it('sees work on this machine', async () => {
  await expect.poll(createCpuMeter()).toBeGreaterThan(0);
});
