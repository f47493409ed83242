/**
 * Moves a test into a network namespace of its own, which has only loopback, and drops packets there. The processes that the
 * test starts inherit the namespace. A proxy cannot replace this, because its kernel would respond to TCP's probes.
 * Tests that use it have the tag `nftables`.
 */
import { execFileSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { redisProgram } from '@seatlog/local-stack';

const CLONE_NEWNET = 0x40000000;
/** Packets are dropped on arrival, so the kernel of the sender learns nothing. */
const RULES = `table inet faults {
  set pairs { type inet_service . inet_service; }
  set ports { type inet_service; }
  chain arrival {
    type filter hook input priority 0; tcp sport . tcp dport @pairs drop; tcp dport @ports drop; tcp sport @ports drop;
  }
}`;

/** One end of a connection, with its own port and that of its peer. */
interface SocketEnd {
  readonly pid: number;
  readonly from: number;
  readonly to: number;
}

const run = (command: string, ...args: readonly string[]): string => execFileSync(command, args, { encoding: 'utf8' });

export class LossyLoopback implements Disposable {
  #leave: (() => void) | null;

  private constructor(leave: () => void) {
    this.#leave = leave;
  }

  /** Servers that run already cannot be reached until it is disposed. */
  static async enter(): Promise<LossyLoopback> {
    // Nothing can be downloaded in the namespace.
    await redisProgram();
    const libc = (await import('koffi')).default.load(null);
    const outer = openSync('/proc/thread-self/ns/net', 'r');
    if (libc.func('int unshare(int)')(CLONE_NEWNET) !== 0) throw new Error('cannot create a network namespace');
    run('ip', 'link', 'set', 'lo', 'up');
    run('nft', RULES);
    return new LossyLoopback(() => {
      if (libc.func('int setns(int, int)')(outer, CLONE_NEWNET) !== 0) throw new Error('cannot leave the namespace');
      closeSync(outer);
    });
  }

  sockets(state: 'established' | 'listening' = 'established'): readonly SocketEnd[] {
    const ends = run('ss', '-Htnp', 'state', state).matchAll(/:(\d+) +\S+:(\d+|\*) .*?pid=(\d+)/g);
    return Array.from(ends, ([, from, to, pid]) => ({ pid: Number(pid), from: Number(from), to: Number(to) }));
  }

  /** The chosen connections carry nothing any more, and new ones work. Throws if it finds none. */
  silence(isChosen: (end: SocketEnd) => boolean): readonly SocketEnd[] {
    const chosen = this.sockets().filter(isChosen);
    this.#add(
      'pairs',
      chosen.flatMap(({ from, to }) => [`${from} . ${to}`, `${to} . ${from}`]),
    );
    return chosen;
  }

  /** Nothing reaches these ports, over open or new connections. */
  block(ports: readonly number[]): void {
    this.#add('ports', ports);
  }

  heal(): void {
    this.#nft('flush set inet faults pairs; flush set inet faults ports');
  }

  [Symbol.dispose](): void {
    this.#leave?.();
    this.#leave = null;
  }

  #add(set: 'pairs' | 'ports', elements: readonly (string | number)[]): void {
    if (elements.length === 0) throw new Error(`there are no ${set} whose packets could be dropped`);
    this.#nft(`add element inet faults ${set} { ${[...new Set(elements)].join()} }`);
  }

  #nft(command: string): void {
    if (this.#leave === null) throw new Error('the test has left its network namespace');
    run('nft', command);
  }
}
