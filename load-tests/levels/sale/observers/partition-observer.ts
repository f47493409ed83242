/**
 * Asks each broker for the leaders and the ISRs of the orders' partitions, so that a report can tell a failover from a
 * slow broker. The metadata alone cannot: it names a dead broker as the leader until the session timeout has passed.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Admin, PartitionDescription } from '@seatlog/kafka-client';
import { systemSleep } from '@seatlog/runtime';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { ClusterState } from '../measures/broker-outages.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';

/** A broker that has not responded after this time is silent in this round. */
const ROUND_MS = 250;
/** Describing thousands of partitions that often would keep the brokers busy, so their rounds are longer. */
const ROUND_MS_PER_PARTITION = 0.5;
const MAX_STATES = 2000;
const TIMEOUT_MS = 2000;

type Configs = Pick<ShopSigns, 'minInsyncReplicas' | 'sessionTimeoutMs'>;

interface Broker {
  readonly id: number;
  readonly admin: Admin;
  isAsked: boolean;
  hasFailed: boolean;
  /** Its latest response. A broker that has never responded may refuse the test, and is left out. */
  partitions?: readonly PartitionDescription[];
}

export class PartitionObserver {
  /** Only the changes. */
  readonly states: ClusterState[] = [];
  configs: Configs = {};
  readonly #topic: string;

  constructor(topic: string) {
    this.#topic = topic;
  }

  /** Each `Admin` must know only its own broker, and be used for nothing else. Rejects when the signal aborts. */
  async observe(admins: ReadonlyMap<number, Admin>, signal: AbortSignal): Promise<never> {
    const brokers = [...admins].map(([id, admin]): Broker => ({ id, admin, isAsked: false, hasFailed: false }));
    for (;;) {
      const at = steadyNow();
      for (const broker of brokers) if (!broker.isAsked) void ask(broker, this.#topic);
      const count = Math.max(0, ...brokers.map(({ partitions = [] }) => partitions.length));
      await systemSleep(Math.max(ROUND_MS, ROUND_MS_PER_PARTITION * count), signal);
      // After a pause of this process, timers run before the responses that have arrived meanwhile are read.
      await systemSleep(1, signal);
      const state = stateOf(brokers, at);
      if (isDeepStrictEqual({ ...this.states.at(-1), at }, state)) continue;
      if (this.states.push(state) > MAX_STATES) this.states.shift();
    }
  }

  /** A config that the brokers do not reveal stays unknown. */
  async readConfigs(admin: Admin, brokerId: number): Promise<void> {
    const read = async (type: 'topic' | 'broker', name: string, config: string): Promise<number | undefined> => {
      const [found] = await admin.describeConfigs([{ type, name, names: [config] }]).catch(() => []);
      return Number(found?.entries.find((entry) => entry.name === config)?.value) || undefined;
    };
    this.configs = {
      minInsyncReplicas: await read('topic', this.#topic, 'min.insync.replicas'),
      sessionTimeoutMs: await read('broker', String(brokerId), 'broker.session.timeout.ms'),
    };
  }
}

async function ask(broker: Broker, name: string): Promise<void> {
  broker.isAsked = true;
  const [topic] = await broker.admin.describeTopics([name], { timeoutMs: TIMEOUT_MS }).catch(() => []);
  if (topic !== undefined) broker.partitions = topic.partitions;
  broker.hasFailed = topic === undefined;
  broker.isAsked = false;
}

/** A broker that is cut off reports an old state. The highest leader epoch counts, and among equals the leader's own word. */
function stateOf(brokers: readonly Broker[], at: number): ClusterState {
  const silent = brokers.flatMap(({ id, partitions, isAsked, hasFailed }) =>
    partitions !== undefined && (isAsked || hasFailed) ? id : [],
  );
  const reports = brokers
    .flatMap(({ id, partitions = [] }) =>
      partitions.map((one) => ({ ...one, trust: silent.includes(id) ? 0 : id === one.leader ? 2 : 1 })),
    )
    .sort((a, b) => a.partition - b.partition || (b.leaderEpoch ?? 0) - (a.leaderEpoch ?? 0) || b.trust - a.trust);
  const partitions = reports
    .filter(({ partition }, index) => partition !== reports[index - 1]?.partition)
    .map(({ partition, leader, isr, replicas }) => ({ partition, leader, isr, replicas: replicas.length }));
  return { at, silent, partitions };
}
