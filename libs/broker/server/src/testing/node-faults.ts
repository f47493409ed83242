/**
 * Faults of whole nodes, drawn from a seed: nodes are killed, paused and restarted. If only a process dies, all its
 * writes survive; if its machine loses power, unflushed writes may be lost.
 */
import type { SeededRandom } from '@seatlog/runtime/testing';
import type { MemoryCluster } from './memory-cluster.ts';

type Death = 'process' | 'power';

export class NodeFaults {
  /** The actions so far, to debug a seed that fails. */
  readonly scenario: string[] = [];
  readonly paused = new Set<number>();
  readonly #cluster: MemoryCluster;
  readonly #random: SeededRandom;
  readonly #starting = new Map<number, Promise<void>>();

  constructor(cluster: MemoryCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
  }

  /** Includes the paused nodes. */
  get running(): readonly number[] {
    return this.#cluster.running.map(({ id }) => id);
  }

  get isWhole(): boolean {
    return this.paused.size === 0 && this.running.length === this.#cluster.nodes.length;
  }

  pick(ids: readonly number[] = this.running): number {
    return ids[this.#random.below(ids.length)] ?? -1;
  }

  kill(id: number, death: Death = this.#random.oneIn(2) ? 'process' : 'power'): void {
    this.scenario.push(`${id} loses its ${death}`);
    this.paused.delete(id);
    this.#cluster.kill(id, death);
  }

  /** Kills or pauses a node for a while, which may outlast its session. Repairs instead if a node is already missing. */
  async disturbOne(): Promise<void> {
    if (!this.isWhole) await this.repair();
    else if (this.#random.oneIn(2)) this.kill(this.pick());
    else this.#pause(this.pick());
    await this.#cluster.advance(this.#random.below(this.isWhole ? 3000 : 7000));
  }

  /** Waits until all nodes run again. Time only advances if one has to start. */
  async repair(): Promise<void> {
    this.#resumeAll();
    for (const id of this.#down) this.#start(id);
    if (this.#starting.size > 0) await this.#cluster.wait(Promise.all(this.#starting.values()));
  }

  get #down(): readonly number[] {
    return this.#cluster.nodes.flatMap(({ id, running }) => (running === null && !this.#starting.has(id) ? id : []));
  }

  #pause(id: number): void {
    this.scenario.push(`pause ${id}`);
    this.paused.add(id);
    this.#cluster.pause(id);
  }

  #resumeAll(): void {
    for (const id of this.paused) {
      this.scenario.push(`resume ${id}`);
      this.#cluster.resume(id);
    }
    this.paused.clear();
  }

  #start(id: number): void {
    this.scenario.push(`start ${id}`);
    const started = this.#cluster.begin(id).finally(() => this.#starting.delete(id));
    this.#starting.set(id, started);
  }
}
