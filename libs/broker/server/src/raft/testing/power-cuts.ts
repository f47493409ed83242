/**
 * Three voters on slow disks, driven by a seed. Topics are created while nodes are killed or lose power, one or all
 * simultaneously, with syncs in flight, small segments and many snapshots. After a power failure, data that was not
 * synced is kept or lost at random.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { imageRecords } from '@seatlog/metadata-quorum';
import { SeededRandom } from '@seatlog/runtime/testing';
import { MemoryCluster } from '../../testing/memory-cluster.ts';

const VOTERS = [1, 2, 3] as const;
const SETTINGS = {
  'metadata.log.max.record.bytes.between.snapshots': '1500',
  'metadata.log.segment.bytes': '2048',
};
/** Interval at which the disks execute some of their pending operations. */
const DISK_STEP_MS = 1;
const MAX_PER_STEP = 3;
const MAX_PAUSE_MS = 30;

export class PowerCuts implements AsyncDisposable {
  /** The steps of this run, for debugging a seed that fails. */
  readonly scenario: string[] = [];
  readonly #random: SeededRandom;
  readonly #cluster: MemoryCluster;
  readonly #acknowledged: string[] = [];
  readonly #asking: Promise<void>[] = [];
  #isOver = false;
  #topics = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#cluster = new MemoryCluster({ voters: VOTERS, seed, settings: SETTINGS });
  }

  async run(rounds: number): Promise<void> {
    this.#runDisks();
    await this.#cluster.start(VOTERS);
    for (let round = 0; round < rounds; round += 1) {
      for (let count = this.#random.below(6); count > 0; count -= 1) await this.#createTopic();
      await this.#fault();
      if (this.#running.length < 2) await this.#startAll();
    }
  }

  /** Restarts all nodes, and returns the inconsistencies that remain. */
  async restoreAll(): Promise<readonly string[]> {
    const cluster = this.#cluster;
    await this.#startAll();
    await cluster.wait(Promise.all(this.#asking));
    const offsets = (): Set<number> => new Set(VOTERS.map((id) => cluster.quorum(id).image.lastOffset));
    await cluster.until(() => offsets().size === 1, 'all have the same metadata');
    const contents = new Set(VOTERS.map((id) => JSON.stringify([...imageRecords(cluster.quorum(id).image)])));
    const { topics } = cluster.quorum(VOTERS[0]).image;
    return [
      ...(contents.size === 1 ? [] : ['the metadata differs']),
      ...this.#acknowledged.filter((name) => !topics.has(name)).map((name) => `${name} is lost`),
      ...VOTERS.flatMap((id) => cluster.node(id).fatal.map((error) => `node ${id} failed: ${error.message}`)),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#cluster[Symbol.asyncDispose]();
  }

  get #running(): readonly number[] {
    return this.#cluster.running.map(({ id }) => id);
  }

  #runDisks(): void {
    if (this.#isOver) return;
    for (const { files } of this.#cluster.nodes) {
      files.completions = 'held';
      const most = this.#random.below(MAX_PER_STEP + 1);
      for (let count = 0; count < most && files.heldCompletions.length > 0; count += 1) files.deliver();
    }
    this.#cluster.clock.schedule(DISK_STEP_MS, () => this.#runDisks());
  }

  async #createTopic(): Promise<void> {
    const name = `topic-${this.#topics++}`;
    const id = this.#pick(this.#running);
    this.scenario.push(`${name} by ${id}`);
    const asking = this.#cluster.createTopic(id, name, 1, 1).then(
      (errorCode) => {
        if (errorCode === ErrorCode.NONE) this.#acknowledged.push(name);
      },
      // The node died before it responded, so the result is unknown.
      () => {},
    );
    if (this.#random.oneIn(2)) return asking;
    this.#asking.push(asking);
    return this.#cluster.advance(this.#random.below(MAX_PAUSE_MS));
  }

  async #fault(): Promise<void> {
    const running = this.#running;
    if (running.length < VOTERS.length && this.#random.oneIn(2)) return this.#startAll();
    if (running.length < VOTERS.length && !this.#random.oneIn(3)) return undefined;
    const victims = this.#random.oneIn(5) ? running : [this.#pick(running)];
    for (const id of victims) {
      const type = this.#random.oneIn(2) ? 'power' : 'process';
      this.scenario.push(`${id} loses its ${type}`);
      this.#cluster.kill(id, type);
    }
    return undefined;
  }

  async #startAll(): Promise<void> {
    const down = VOTERS.filter((id) => !this.#running.includes(id));
    this.scenario.push(`start ${down.join(' and ')}`);
    await this.#cluster.start(down);
  }

  #pick(ids: readonly number[]): number {
    return ids[this.#random.below(ids.length)] ?? VOTERS[0];
  }
}
