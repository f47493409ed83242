/**
 * A cluster with random faults from a seed: nodes are killed, stopped, paused and restarted, and the network is cut in
 * some directions and healed, while records are produced with acks=all to the supposed leader. If only processes die,
 * all their writes survive; if machines lose power, unflushed writes are lost.
 */
import { batchesIn, decodeRecords } from '@seatlog/kafka-protocol';
import { imageRecords, NO_LEADER, partitionOf } from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import { BROKERS, SeatsCluster } from './seats-cluster.ts';

const MAX_PAUSE_MS = 1500;

export interface RandomFaultsOptions {
  readonly controllers: readonly number[];
  readonly seed: number;
  /** Whether nodes only lose their process, or their power. */
  readonly death: 'process' | 'power';
}

export type Findings = readonly string[];

export class LifecycleFaults {
  readonly #cluster: SeatsCluster;
  readonly #controllers: readonly number[];
  readonly #random: SeededRandom;
  readonly #death: 'process' | 'power';
  readonly #paused = new Set<number>();
  readonly #starting = new Map<number, Promise<void>>();
  readonly #acknowledged = new Map<string, number>();
  readonly #producing: Promise<void>[] = [];
  readonly #leaders = new Map<number, number>();
  readonly #findings: string[] = [];
  /** The actions so far, to debug a seed that fails. */
  readonly scenario: string[] = [];
  #produced = 0;

  constructor(cluster: SeatsCluster, { controllers, seed, death }: RandomFaultsOptions) {
    this.#cluster = cluster;
    this.#controllers = controllers;
    this.#random = new SeededRandom(seed);
    this.#death = death;
  }

  async run(steps: number): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      await this.#fault();
      for (let count = this.#randomBelow(4); count > 0; count -= 1) this.#produce();
      await this.#cluster.advance(this.#randomBelow(MAX_PAUSE_MS));
      this.#checkLeaders();
    }
  }

  /** Restarts all nodes, heals the network and returns the problems that remain. */
  async repair(): Promise<Findings> {
    const cluster = this.#cluster;
    cluster.cuts.heal();
    for (const id of this.#paused) cluster.resume(id);
    for (const id of [...this.#controllers, ...BROKERS]) {
      if (cluster.node(id).running === null && !this.#starting.has(id)) this.#start(id);
    }
    await cluster.wait(Promise.all(this.#starting.values()));
    await cluster.wait(Promise.all(this.#producing));
    await cluster.until(() => cluster.image.topics.has('seats'), 'the controllers have the topic');
    await cluster.wholeIsr();
    const logs = () => new Set(BROKERS.map((id) => this.#logOf(id).toString('latin1')));
    await this.#waitUntil('the logs are the same', () => logs().size === 1);
    const metadata = () => new Set([...this.#controllers, ...BROKERS].map((id) => this.#metadataOf(id)));
    await this.#waitUntil('the metadata is the same', () => metadata().size === 1);
    const isConfirmed = await cluster.isConfirmed(cluster.partition().leader, 'the last record');
    if (!isConfirmed) this.#findings.push('no write is confirmed after the recovery');
    this.#checkLeaders();
    this.#compare();
    return this.#findings;
  }

  async #waitUntil(what: string, condition: () => boolean): Promise<void> {
    await this.#cluster.until(condition, what).catch(() => this.#findings.push(`never became true: ${what}`));
  }

  #metadataOf(id: number): string {
    return JSON.stringify([...imageRecords(this.#cluster.quorum(id).image)]);
  }

  async #fault(): Promise<void> {
    const cluster = this.#cluster;
    const node = this.#pick([...this.#controllers, ...BROKERS]);
    const isUp = cluster.node(node).running !== null;
    switch (this.#randomBelow(10)) {
      case 0:
      case 1:
        if (!isUp) return;
        this.scenario.push(`kill ${node}`);
        this.#paused.delete(node);
        return cluster.kill(node, this.#death);
      case 2:
        if (!isUp || this.#paused.has(node)) return;
        this.scenario.push(`pause ${node}`);
        this.#paused.add(node);
        return cluster.pause(node);
      case 3:
        if (!isUp || this.#paused.has(node)) return;
        this.scenario.push(`stop ${node}`);
        return cluster.stop(node);
      case 4:
        return this.#resumeAll();
      case 5:
        return this.#cut(node);
      case 6:
        this.scenario.push('heal');
        return cluster.cuts.heal();
      case 7:
        if (this.#randomBelow(3) === 0) this.#stopAll();
        return;
      default:
        return this.#startSomething();
    }
  }

  /** Stops all nodes at the same time, except those that are starting. */
  #stopAll(): void {
    this.scenario.push('kill all');
    for (const { id } of this.#cluster.running) this.#cluster.kill(id, this.#death);
    this.#paused.clear();
  }

  #resumeAll(): void {
    for (const id of this.#paused) {
      this.scenario.push(`resume ${id}`);
      this.#cluster.resume(id);
    }
    this.#paused.clear();
  }

  #cut(node: number): void {
    const other = this.#pick([...this.#controllers, ...BROKERS].filter((id) => id !== node));
    this.scenario.push(`cut ${node} to ${other}`);
    this.#cluster.cuts.cut(node, other);
    if (this.#randomBelow(2) === 0) this.#cluster.cuts.cut(other, node);
  }

  #startSomething(): void {
    const down = [...this.#controllers, ...BROKERS].filter(
      (id) => this.#cluster.node(id).running === null && !this.#starting.has(id),
    );
    if (down.length > 0) this.#start(this.#pick(down));
  }

  #start(id: number): void {
    this.scenario.push(`start ${id}`);
    const role = this.#controllers.includes(id) ? 'controller' : 'broker';
    const started = this.#cluster.begin(id, role).finally(() => this.#starting.delete(id));
    this.#starting.set(id, started);
  }

  #produce(): void {
    const brokers = this.#cluster.running.map(({ id }) => id).filter((id) => id < 100);
    if (brokers.length === 0) return;
    const seenBy = this.#pick(brokers);
    const leader = partitionOf(this.#cluster.quorum(seenBy).image, 'seats', 0)?.leader ?? NO_LEADER;
    if (leader === NO_LEADER) return;
    this.#produced += 1;
    const value = `record ${this.#produced}`;
    this.#producing.push(
      this.#cluster.sendProduce(leader, value).then(
        ({ errorCode, baseOffset }) => {
          if (errorCode === 0) this.#acknowledged.set(value, baseOffset);
        },
        () => {},
      ),
    );
  }

  /** Checks that no two nodes know different leaders of the same epoch. */
  #checkLeaders(): void {
    for (const { id } of this.#cluster.running) {
      const partition = partitionOf(this.#cluster.quorum(id).image, 'seats', 0);
      if (partition === undefined || partition.leader === NO_LEADER) continue;
      const { leader, leaderEpoch } = partition;
      const known = this.#leaders.get(leaderEpoch) ?? leader;
      this.#leaders.set(leaderEpoch, known);
      if (known !== leader) this.#findings.push(`epoch ${leaderEpoch} has two leaders, ${known} and ${leader}`);
    }
  }

  #compare(): void {
    const offsets = new Map<string, number>();
    for (const batch of batchesIn(this.#logOf(BROKERS[0]))) {
      for (const record of decodeRecords(batch)) {
        const value = Buffer.from(record.value ?? []).toString();
        if (offsets.has(value)) {
          this.#findings.push(`${value} is at ${offsets.get(value)} and at ${record.offset}`);
        }
        offsets.set(value, record.offset);
      }
    }
    for (const [value, offset] of this.#acknowledged) {
      const found = offsets.get(value);
      if (found !== offset) this.#findings.push(`${value} was acknowledged at ${offset}, but is at ${found}`);
    }
  }

  #logOf(id: number): Buffer {
    return Buffer.from(this.#cluster.node(id).files.readFile('/logs/seats-0/00000000000000000000.log'));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#randomBelow(items.length)] as Item;
  }

  #randomBelow(limit: number): number {
    return Math.floor(this.#random.fraction() * limit);
  }
}
