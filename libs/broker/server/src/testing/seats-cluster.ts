/** Whole nodes in memory with short sessions, and a topic `seats` with one partition. By default, the controller is separate. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { type BrokerRegistration, type PartitionImage, partitionOf } from '@seatlog/metadata-quorum';
import { MemoryCluster, type MemoryClusterOptions } from './memory-cluster.ts';
import { produceRequest } from './requests.ts';
import { batchOf } from './test-broker.ts';

export const SESSION_MS = 3000;
export const CONTROLLER = 100;
export const BROKERS = [1, 2, 3] as const;
/** A record that is not confirmed by then will not be confirmed. */
const PRODUCE_TIMEOUT_MS = 1500;

const SETTINGS = {
  'broker.session.timeout.ms': String(SESSION_MS),
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '20000',
};

export class SeatsCluster extends MemoryCluster {
  constructor({ settings, ...options }: Partial<MemoryClusterOptions> = {}) {
    super({ voters: [CONTROLLER], brokers: BROKERS, ...options, settings: { ...SETTINGS, ...settings } });
  }

  /** Also creates the topic. */
  override async startAll(
    replicas: readonly number[] = BROKERS,
    configs: Readonly<Record<string, string>> = {},
  ): Promise<this> {
    await super.startAll();
    const errorCode = await this.createTopic(1, 'seats', [replicas], configs);
    if (errorCode !== ErrorCode.NONE) throw new Error(`the topic was rejected with error ${errorCode}`);
    return this;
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

  /** Waits until all replicas are in sync, no reassignment is in progress, and the leader has applied that. */
  async wholeIsr(): Promise<void> {
    const isWhole = ({ leader, isr, replicas, addingReplicas, removingReplicas }: PartitionImage): boolean =>
      leader >= 0 && isr.length === replicas.length && addingReplicas.length + removingReplicas.length === 0;
    await this.until(() => isWhole(this.partition()), 'all replicas are in sync');
    await this.until(() => isWhole(this.partition(this.partition().leader)), 'the leader has applied the ISR');
  }

  /** Produces a record with acks=all. Returns its offset, or the error. */
  async produce(id: number, value: string) {
    const records = batchOf({ values: [value], timestamp: this.clock.now() });
    const request = produceRequest('seats', records, { timeoutMs: PRODUCE_TIMEOUT_MS });
    const response = await this.request(id, apis.produce, 9, request);
    const [partitionResponse] = response.responses[0]?.partitionResponses ?? [];
    return { errorCode: partitionResponse?.errorCode ?? -1, baseOffset: partitionResponse?.baseOffset ?? -1 };
  }

  async isConfirmed(id: number, value: string): Promise<boolean> {
    return (await this.produce(id, value)).errorCode === 0;
  }

  /** Reassigns the partition through a broker, or cancels its reassignment with null. Returns the error code. */
  async move(id: number, replicas: readonly number[] | null): Promise<number | undefined> {
    const topics = [{ name: 'seats', partitions: [{ partitionIndex: 0, replicas }] }];
    const { responses } = await this.request(id, apis.alterPartitionReassignments, 1, { timeoutMs: 3000, topics });
    return responses[0]?.partitions[0]?.errorCode;
  }

  /** Asks a broker for an election of the preferred leader. Returns the error code. */
  async elect(id: number): Promise<number | undefined> {
    const topicPartitions = [{ topic: 'seats', partitions: [0] }];
    const response = await this.request(id, apis.electLeaders, 2, {
      electionType: 0,
      topicPartitions,
      timeoutMs: 3000,
    });
    return response.replicaElectionResults[0]?.partitionResult[0]?.errorCode;
  }

  /** The first segment of a replica. No test writes enough for a second one. */
  logOf(id: number): Buffer {
    return Buffer.from(this.node(id).files.readFile('/logs/seats-0/00000000000000000000.log'));
  }
}
