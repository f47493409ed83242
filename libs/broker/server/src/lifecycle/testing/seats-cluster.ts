/**
 * Whole nodes in memory, with separate controllers and brokers and short sessions, and helpers for tests in which
 * nodes start and stop. Topic `seats` has one partition, with replicas on all three brokers.
 */
import { apis, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { type BrokerRegistration, type MetadataImage, partitionOf } from '@seatlog/metadata-quorum';
import { MemoryCluster } from '../../testing/memory-cluster.ts';

export const SESSION_MS = 3000;
export const CONTROLLER = 100;
export const BROKERS = [1, 2, 3] as const;
const ACKS_ALL = -1;
/** A record that is not confirmed by then will not be confirmed. */
const PRODUCE_TIMEOUT_MS = 1500;

export interface Produced {
  readonly errorCode: number;
  readonly baseOffset: number;
}

export class SeatsCluster extends MemoryCluster {
  readonly #controllers: readonly number[];

  constructor(controllers: readonly number[] = [CONTROLLER], settings: Readonly<Record<string, string>> = {}) {
    super({
      voters: controllers,
      settings: {
        'broker.session.timeout.ms': String(SESSION_MS),
        'broker.heartbeat.interval.ms': '500',
        'replica.lag.time.max.ms': '20000',
        ...settings,
      },
    });
    this.#controllers = controllers;
  }

  async startAll(): Promise<this> {
    await this.start(this.#controllers, 'controller');
    await this.start(BROKERS, 'broker');
    await this.createTopic(1, 'seats', 1, BROKERS.length);
    return this;
  }

  get image(): MetadataImage {
    const images = this.running
      .filter(({ id }) => this.#controllers.includes(id))
      .map(({ id }) => this.quorum(id).image);
    const [latest] = images.sort((one, other) => other.lastOffset - one.lastOffset);
    if (latest === undefined) throw new Error('no controller is running');
    return latest;
  }

  /** Returns `seats-0` as the controllers have it, or as node `seenBy` has it. */
  partition(seenBy?: number) {
    const found = partitionOf(seenBy === undefined ? this.image : this.quorum(seenBy).image, 'seats', 0);
    if (found === undefined) throw new Error('the topic does not exist');
    return found;
  }

  registration(id: number): BrokerRegistration | undefined {
    return this.image.brokers.get(id);
  }

  /** Waits until another broker leads the partition and has applied that. Returns its id. */
  async nextLeader(before: number): Promise<number> {
    await this.until(() => ![before, -1].includes(this.partition().leader), 'a new leader');
    const { leader } = this.partition();
    await this.until(() => this.partition(leader).leader === leader, 'the new leader has applied its leadership');
    return leader;
  }

  /** Waits until all replicas are in sync and the leader has applied that. */
  async wholeIsr(): Promise<void> {
    await this.until(() => this.partition().isr.length === BROKERS.length, 'all replicas are in sync');
    const { leader } = this.partition();
    await this.until(() => this.partition(leader).isr.length === BROKERS.length, 'the leader has applied the ISR');
  }

  /** Produces a record with acks=all. Returns its offset, or the error. */
  produce(id: number, value: string): Promise<Produced> {
    return this.wait(this.sendProduce(id, value));
  }

  /** Like `produce`, but does not advance the virtual time itself. */
  async sendProduce(id: number, value: string): Promise<Produced> {
    const writer = new MemoryRecordsBuilder();
    writer.append(this.clock.now(), null, new TextEncoder().encode(value));
    const records = Uint8Array.from(writer.build({}));
    const response = await this.send(id, apis.produce, 9, {
      transactionalId: null,
      acks: ACKS_ALL,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      topicData: [{ name: 'seats', partitionData: [{ index: 0, records }] }],
    });
    const [partitionResponse] = response.responses[0]?.partitionResponses ?? [];
    return { errorCode: partitionResponse?.errorCode ?? -1, baseOffset: partitionResponse?.baseOffset ?? -1 };
  }

  async isConfirmed(id: number, value: string): Promise<boolean> {
    return (await this.produce(id, value)).errorCode === 0;
  }

  messages(id: number): readonly unknown[] {
    return this.node(id).logLines.map(({ msg }) => msg);
  }
}
