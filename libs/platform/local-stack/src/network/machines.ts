/**
 * Machines as Linux network namespaces on one bridge. Needs root and iproute2. They share the cores and the clock, so
 * they show correctness and not throughput.
 */
import { execFileSync } from 'node:child_process';

export interface Machine {
  readonly namespace: string;
  readonly address: string;
}

/** Returns the command that runs a program on a machine, or on this one if `machine` is undefined. */
export function onMachine(machine: Machine | undefined, command: string, args: readonly string[]) {
  if (machine === undefined) return { command, args };
  return { command: 'ip', args: ['netns', 'exec', machine.namespace, command, ...args] };
}

export class MachineNetwork implements Disposable {
  /** Reserved for tests of networks (RFC 2544). */
  readonly #subnet = `198.18.${process.pid % 256}`;
  readonly #bridge = `sl${process.pid}`;
  readonly #machines: Machine[] = [];
  /** The machines reach this process at this address. */
  readonly hostAddress = `${this.#subnet}.1`;

  constructor() {
    // Without an address of its own, a bridge changes its address when a machine is disconnected.
    ip(`link add ${this.#bridge} address 02:00:00:00:00:01 up type bridge`);
    ip(`address add ${this.hostAddress}/24 dev ${this.#bridge}`);
  }

  add(): Machine {
    const number = this.#machines.length + 2;
    const namespace = `${this.#bridge}-${number}`;
    const address = `${this.#subnet}.${number}`;
    ip(`netns add ${namespace}`);
    this.#machines.push({ namespace, address });
    ip(`link add ${namespace} up master ${this.#bridge} type veth peer name eth0 netns ${namespace}`);
    ip(`-n ${namespace} address add ${address}/24 dev eth0`);
    for (const device of ['lo', 'eth0']) ip(`-n ${namespace} link set ${device} up`);
    return { namespace, address };
  }

  /** A disconnected machine keeps running. Its packets are dropped, and no connection is closed. */
  setConnected({ namespace }: Machine, isConnected: boolean): void {
    ip(`link set ${namespace} ${isConnected ? `master ${this.#bridge}` : 'nomaster'}`);
  }

  [Symbol.dispose](): void {
    for (const { namespace } of this.#machines) ip(`netns delete ${namespace}`);
    ip(`link delete ${this.#bridge}`);
  }
}

function ip(command: string): void {
  execFileSync('ip', command.split(' '));
}
