import { type AnyApi, apis, ErrorCode, type RequestOf } from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC, TRANSACTION_STATE_TOPIC } from '@seatlog/metadata-quorum';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import type { InterceptedRequest } from '../../requests/request-interceptor.ts';
import { MemoryCluster } from '../../testing/memory-cluster.ts';
import { newTopic } from '../../testing/requests.ts';

export const BROKERS = [1, 2, 3];
export const CONTROLLER = 10;
export const LAG_TIME_MS = 1500;

/** The first leader of each partition. Broker 1 coordinates all transactions, and broker 3 all groups. */
const LEADERS = { [TRANSACTION_STATE_TOPIC]: [1], [GROUP_OFFSETS_TOPIC]: [3], in: [1, 2], out: [2, 3] };

export const SETTINGS = {
  'broker.session.timeout.ms': '1000',
  'broker.heartbeat.interval.ms': '300',
  'replica.lag.time.max.ms': String(LAG_TIME_MS),
  'replica.fetch.backoff.ms': '200',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '1',
  'group.consumer.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '1',
  'group.consumer.heartbeat.interval.ms': '300',
  'group.consumer.min.heartbeat.interval.ms': '1',
  'log.cleaner.backoff.ms': '1000',
};

export interface HeldMessages {
  /** Bodies of the requests so far. */
  readonly requests: readonly unknown[];
  /** Lets further messages pass, and keeps the held ones. */
  stopHolding(): void;
  /** Closes the connections of the held messages, so that their senders retry. */
  disconnect(): void;
  release(): void;
}

/** Three whole brokers and a controller in memory, with replicated topics and control over single requests. */
export class TransactionCluster extends MemoryCluster {
  static async create(
    seed = 1,
    topicConfigs: Readonly<Record<string, string>> = {},
    settings: Readonly<Record<string, string>> = {},
  ): Promise<TransactionCluster> {
    const cluster = new TransactionCluster({
      seed,
      voters: [CONTROLLER],
      brokers: BROKERS,
      settings: { ...SETTINGS, ...settings },
      interceptor: (id, request) => cluster.intercept(id, request),
    });
    await cluster.startAll();
    const replicasOf = (leader: number) => [leader, ...BROKERS.filter((id) => id !== leader).toReversed()];
    const configs = { 'min.insync.replicas': '2', ...topicConfigs };
    const topics = Object.entries(LEADERS).map(([name, leaders]) => newTopic(name, leaders.map(replicasOf), configs));
    const response = await cluster.request(1, apis.createTopics, 7, { topics, timeoutMs: 20_000 });
    const failed = response.topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed !== undefined) throw new Error(`${failed.name}: ${failed.errorMessage}`);
    await cluster.advance(300);
    return cluster;
  }

  intercept = (_nodeId: number, request: InterceptedRequest): void => request.handle(request.respond);

  /** Returns the leader according to the controller; -1 if there is none. */
  leaderOf(topic: string, partition = 0): number {
    return this.image.topics.get(topic)?.partitions[partition]?.leader ?? -1;
  }

  /** According to the controller. */
  get smallestIsrSize(): number {
    const topics = [...this.image.topics.values()];
    return Math.min(...topics.flatMap(({ partitions }) => partitions.map(({ isr }) => isr.length)));
  }

  replica(topic: string, partition = 0, id = this.leaderOf(topic, partition)): ReadablePartition {
    const replica = this.services(id)?.replicas.partition(topic, partition);
    if (replica === undefined) throw new Error(`broker ${id} has no replica of ${topic}-${partition}`);
    return replica;
  }

  get replicas(): readonly ReadablePartition[] {
    return this.nodes.flatMap(({ id }) => [...(this.services(id)?.replicas.partitions() ?? [])]);
  }

  /** Whether all replicas are in sync, and neither they nor the coordinator know of an unfinished transaction. */
  get isSettled(): boolean {
    const transactions = this.services(this.leaderOf(TRANSACTION_STATE_TOPIC))?.transactions.list();
    return (
      transactions?.every(({ state }) => state === 'Empty' || state.startsWith('Complete')) === true &&
      this.replicas.every((replica) => replica.lastStableOffset === replica.logEndOffset)
    );
  }

  settle(): Promise<void> {
    return this.until(() => this.isSettled, 'all transactions have ended');
  }

  /** Kills a broker, and waits until its partitions have other leaders. */
  async failOver(id: number): Promise<void> {
    this.kill(id);
    await this.until(() => this.replicas.every(({ isr }) => !isr.includes(id)), `broker ${id} is fenced`);
    await this.advance(1000);
  }

  /** Holds back the requests of an API at one broker, or their responses. */
  hold(nodeId: number, api: AnyApi, stage: 'request' | 'response' = 'request'): HeldMessages {
    const passOn = this.intercept;
    const held: InterceptedRequest[] = [];
    const actions: (() => void)[] = [];
    const stopHolding = (): void => {
      this.intercept = passOn;
    };
    this.intercept = (id, request) => {
      if (id !== nodeId || request.api !== api) return passOn(id, request);
      held.push(request);
      if (stage === 'response') return request.handle((response) => actions.push(() => request.respond(response)));
      return void actions.push(postpone(request));
    };
    return {
      get requests() {
        return held.map(({ body }) => body);
      },
      stopHolding,
      disconnect: () => {
        stopHolding();
        for (const { context } of held) context.closeConnection('closed by a test');
      },
      release: () => {
        stopHolding();
        for (const action of actions.splice(0)) action();
      },
    };
  }
}

/** Returns a function that handles the request later. Copies its batches, because the connection reuses their memory. */
export function postpone(request: InterceptedRequest): () => void {
  if (request.api === apis.produce) {
    const { topicData } = request.body as RequestOf<typeof apis.produce>;
    for (const data of topicData.flatMap(({ partitionData }) => partitionData)) {
      Object.assign(data, { records: new Uint8Array(data.records ?? []) });
    }
  }
  return () => request.handle(request.respond);
}
