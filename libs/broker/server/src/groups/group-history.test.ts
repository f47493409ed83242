/**
 * Groups on complete nodes that are killed, lose power, are paused and return, in a random order drawn from a seed
 * (F28). Acknowledged commits must be readable wherever the group is served. Writes are synced before they are
 * acknowledged, so a power failure cannot lose them.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Random } from '@seatlog/runtime';
import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { GROUP_CLUSTER_SETTINGS, GroupClient, NOBODY } from './testing/group-client.ts';

const NODES = [1, 2, 3];
const STEPS = 120;
/** Longer than a node needs to notice that it was fenced. Until then it may return stale data. */
const ZOMBIE_MS = 4000;

class GroupHistory {
  acknowledged = -1;
  acknowledgements = 0;
  readonly #cluster: MemoryCluster;
  readonly #client: GroupClient;
  readonly #random: Random;
  readonly #commits: Promise<void>[] = [];
  #next = 0;
  #dead: number | null = null;
  #paused: number | null = null;
  #resumedAt = Number.NEGATIVE_INFINITY;
  #resumed = -1;

  constructor(cluster: MemoryCluster, seed: number) {
    this.#cluster = cluster;
    this.#client = new GroupClient(cluster);
    this.#random = new SeededRandom(seed);
  }

  async run(): Promise<void> {
    await this.#cluster.start(NODES);
    expect(await this.#cluster.createTopic(1, 'seats', 1, 3)).toBe(ErrorCode.NONE);
    await this.#client.coordinator(1);
    for (let step = 0; step < STEPS; step += 1) await this.#step(this.#upTo(100));
    await this.#restoreAll();
    const coordinator = await this.#client.coordinator(1);
    await this.#cluster.wait(Promise.all(this.#commits));
    expect(await this.#client.committed(coordinator)).toBeGreaterThanOrEqual(this.acknowledged);
  }

  async #step(percent: number): Promise<void> {
    const isWhole = this.#dead === null && this.#paused === null;
    if (percent < 55) await this.#commitEverywhere();
    else if (percent < 75) await this.#fetchEverywhere();
    else if (percent < 85 && isWhole) await this.#kill();
    else if (percent < 92 && isWhole) await this.#pause();
    else if (!isWhole) await this.#restoreAll();
    else await this.#advance(2000);
  }

  /** Also sends the commits to nodes that do not coordinate the group, which must reject them. */
  async #commitEverywhere(): Promise<void> {
    for (const id of this.#running()) this.#commits.push(this.#commit(id));
    await this.#advance(60);
  }

  async #commit(id: number): Promise<void> {
    const offset = this.#next;
    this.#next += 1;
    const code = await this.#client.commit(id, offset, NOBODY).catch(() => null);
    if (code !== ErrorCode.NONE) return;
    this.acknowledgements += 1;
    this.acknowledged = Math.max(this.acknowledged, offset);
  }

  async #fetchEverywhere(): Promise<void> {
    for (const id of this.#running()) {
      if (id === this.#paused) continue;
      const minimum = this.acknowledged;
      const isZombie = id === this.#resumed && this.#cluster.clock.monotonic() < this.#resumedAt + ZOMBIE_MS;
      const committed = await this.#client.committed(id);
      if (committed !== null && !isZombie) expect(committed).toBeGreaterThanOrEqual(minimum);
    }
  }

  async #kill(): Promise<void> {
    this.#dead = this.#runningNode();
    this.#cluster.kill(this.#dead, this.#upTo(2) === 0 ? 'process' : 'power');
    await this.#advance(6000);
  }

  async #pause(): Promise<void> {
    this.#paused = this.#runningNode();
    this.#cluster.pause(this.#paused);
    await this.#advance(7000);
  }

  /** Restarts or resumes all nodes. Fetches the commits from a paused node before it notices that it was fenced. */
  async #restoreAll(): Promise<void> {
    if (this.#paused !== null) {
      this.#resumed = this.#paused;
      this.#resumedAt = this.#cluster.clock.monotonic();
      this.#paused = null;
      this.#cluster.resume(this.#resumed);
      this.#commits.push(this.#commit(this.#resumed));
    }
    if (this.#dead !== null) await this.#cluster.start([this.#dead]);
    this.#dead = null;
    await this.#advance(3000);
  }

  #running(): readonly number[] {
    return NODES.filter((id) => id !== this.#dead);
  }

  #runningNode(): number {
    return NODES[this.#upTo(NODES.length)] ?? 1;
  }

  #advance(maxMs: number): Promise<void> {
    return this.#cluster.advance(this.#upTo(maxMs));
  }

  #upTo(limit: number): number {
    return this.#random.uint32() % limit;
  }
}

describe('a group in a cluster with random faults', () => {
  it.each(process.env['LONG_TESTS'] === 'true' ? [101, 102, 103, 104] : [101, 102])(
    'F28: loses no acknowledged commit (seed %i)',
    async (seed) => {
      const settings = { ...GROUP_CLUSTER_SETTINGS, 'log.flush.interval.messages': '1' };
      await using cluster = new MemoryCluster({ voters: NODES, seed, settings });
      const history = new GroupHistory(cluster, seed);
      await history.run();
      expect(history.acknowledgements).toBeGreaterThan(10);
    },
  );
});
