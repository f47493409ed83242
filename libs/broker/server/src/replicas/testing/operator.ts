import type { Admin } from '@seatlog/kafka-client';
import { apis } from '@seatlog/kafka-protocol';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { spawnClient } from '../../transactions/testing/client-process.ts';
import { COMPACTED } from '../../transactions/testing/seed-run.ts';
import { BROKERS, type TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import { RECREATED_TOPIC, type Traffic, TRIMMED_TOPIC } from './traffic.ts';

const MAX_PARTITIONS = 5;
const MAX_ATTEMPTS = 60;

/** Moves, trims, adds and recreates partitions, and slows down or fills disks. Its requests may fail. */
export class Operator {
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #traffic: Traffic;
  readonly #trace: (line: string) => void;
  readonly #admin: Admin;
  readonly #requests: Promise<unknown>[] = [];
  /** Each seed has only some of the actions, so that those occur often enough to overlap. */
  readonly #actions: readonly ((broker: number) => void | Promise<void>)[];

  constructor(cluster: TransactionCluster, random: SeededRandom, traffic: Traffic, trace: (line: string) => void) {
    this.#cluster = cluster;
    this.#random = random;
    this.#traffic = traffic;
    this.#trace = trace;
    this.#admin = spawnClient(cluster, random, 'operator').client.admin();
    const actions = [
      (broker: number) => this.#move(broker),
      (broker: number) => this.#electPreferredLeaders(broker),
      (broker: number) => this.#slowDownDisk(broker),
      (broker: number) => this.#fillDisk(broker),
      () => this.#addPartition(),
      () => this.#trim(),
      () => this.#recreate(),
    ];
    this.#actions = random.shuffled(actions).slice(random.below(actions.length));
  }

  async act(): Promise<void> {
    const [action] = this.#random.shuffled(this.#actions);
    const [broker = 1] = this.#random.shuffled(BROKERS);
    await action?.(broker);
  }

  /** Waits for the requests so far, and for all topics to exist. */
  async repair(): Promise<void> {
    const cluster = this.#cluster;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      await cluster.wait(Promise.all(this.#requests.splice(0)));
      if (cluster.image.topics.has(RECREATED_TOPIC)) return;
      this.#request('creates a topic', this.#createTopic());
      await cluster.advance(500);
    }
    throw new Error('a topic can be created');
  }

  #move(broker: number): void {
    const random = this.#random;
    const [name = ''] = random.shuffled([...this.#cluster.image.topics.keys()]);
    // Null cancels a move.
    const replicas = random.oneIn(6) ? null : random.shuffled(BROKERS).slice(random.below(2));
    const topics = [{ name, partitions: [{ partitionIndex: random.below(2), replicas }] }];
    this.#request(
      `moves ${JSON.stringify(topics)}`,
      this.#cluster.send(broker, apis.alterPartitionReassignments, 0, { topics }),
    );
  }

  #electPreferredLeaders(broker: number): void {
    this.#request(
      'elects the preferred leaders',
      this.#cluster.send(broker, apis.electLeaders, 2, { electionType: 0, topicPartitions: null }),
    );
  }

  #addPartition(): void {
    const count = (this.#cluster.image.topics.get(TRIMMED_TOPIC)?.partitions.length ?? 0) + 1;
    if (count <= MAX_PARTITIONS)
      this.#request('adds a partition', this.#admin.createPartitions({ [TRIMMED_TOPIC]: count }));
  }

  #trim(): void {
    const position = this.#traffic.giveUpOldRecords();
    if (position !== undefined)
      this.#request(`trims ${JSON.stringify(position)}`, this.#admin.deleteRecords([position]));
  }

  #recreate(): void {
    this.#request(
      'recreates a topic',
      this.#admin.deleteTopics([RECREATED_TOPIC]).then(() => this.#createTopic()),
    );
  }

  #createTopic(): Promise<unknown> {
    const configs = { ...COMPACTED, 'min.insync.replicas': '2' };
    return this.#admin.createTopics([{ name: RECREATED_TOPIC, partitions: 2, replicationFactor: 3, configs }], {
      ifNotExists: true,
    });
  }

  /** For one second, the disk completes its work only at intervals. */
  #slowDownDisk(broker: number): void {
    const node = this.#cluster.node(broker);
    const { files } = node;
    if (node.running === null || files.completions === 'held') return;
    const { clock } = this.#cluster;
    const intervalMs = 5 + this.#random.below(100);
    const endMs = clock.monotonic() + 1000;
    this.#trace(`FAULT the disk of ${broker} takes ${intervalMs} ms`);
    files.completions = 'held';
    const deliver = (): void => {
      const isPaused = node.process?.isStopped === true;
      if (!isPaused) for (let held = files.heldCompletions.length; held > 0; held -= 1) files.deliver();
      if (isPaused || clock.monotonic() < endMs) return void clock.schedule(intervalMs, deliver);
      files.deliverAll();
      files.completions = 'immediate';
    };
    deliver();
  }

  async #fillDisk(broker: number): Promise<void> {
    const { files } = this.#cluster.node(broker);
    this.#trace(`FAULT the disk of ${broker} is full`);
    files.capacityBytes = 0;
    this.#traffic.act();
    await this.#cluster.advance(this.#random.below(1000));
    files.capacityBytes = Infinity;
  }

  #request(description: string, response: Promise<unknown>): void {
    this.#trace(`the operator ${description}`);
    this.#requests.push(response.catch((error: unknown) => this.#trace(`the operator gets ${String(error)}`)));
  }
}
