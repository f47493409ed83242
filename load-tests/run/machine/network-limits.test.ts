import { expect, it } from 'vitest';
import { crowdConnectionLimit, localPorts, shortAcceptQueue } from './network-limits.ts';

const system = (settings: Record<string, number[]>) => (name: string) => settings[name] ?? [];

it('reads the limits of macOS from an imitation of its settings', () => {
  const mac = system({
    'kern.ipc.somaxconn': [128],
    'kern.maxfilesperproc': [256],
    'net.inet.ip.portrange.first': [32_768],
    'net.inet.ip.portrange.last': [65_535],
  });
  expect(shortAcceptQueue(mac)).toEqual({ setting: 'kern.ipc.somaxconn', size: 128 });
  expect([localPorts(mac), crowdConnectionLimit(mac)]).toEqual([32_768, 192]);
});

it('reads the limits of Linux, and assumes few ports on an unknown system', () => {
  const linux = system({ 'net.core.somaxconn': [4096], 'net.ipv4.ip_local_port_range': [60_500, 60_999] });
  expect([shortAcceptQueue(linux), localPorts(linux), crowdConnectionLimit(linux)]).toEqual([undefined, 500, 268]);
  expect([shortAcceptQueue(system({})), localPorts(system({}))]).toEqual([undefined, 16_384]);
});
