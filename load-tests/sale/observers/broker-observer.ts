/**
 * Asks each broker several times a second for the leaders and the ISRs of the orders' partitions, and for the sizes of their
 * logs. A report can then tell a failover from a broker that pauses or lags. The orders cannot show that, because with
 * acks=all each of them waits for all brokers. Nor can the metadata alone, which names a dead broker as the leader until the
 * session timeout has passed.
 */
import { isDeepStrictEqual } from 'node:util';
import { reservationEvents } from '@seatlog/booking';
import type { Admin, KafkaClient, PartitionDescription } from '@seatlog/kafka-client';
import { formatAddress, systemSleep } from '@seatlog/runtime';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import { type ClusterState, outagesOf, type StuckReplica } from '../measures/broker-outages.ts';
import type { BrokerSigns, ShopSigns } from '../measures/measured-sale.ts';
import { timesOf } from '../measures/order-stages.ts';
import { connectTo } from '../shop/order-log.ts';

/** A broker that has not responded after this time is silent in this round. */
const ROUND_MS = 250;
/** Describing thousands of partitions that often would keep the brokers busy, so their rounds are longer. */
const ROUND_MS_PER_PARTITION = 0.5;
/** Enough for the longest test that the control room shows, and for the last hour of any other. */
const MAX_ROUNDS = 15_000;
const MAX_STATES = 2000;
const NAMES_INTERVAL_MS = 5000;
const TIMEOUT_MS = 2000;
/** An outage that is this much older than a period may still hold up its orders. */
const LOOK_BACK_MS = 60_000;
const WORKER_GROUP = 'db-writer';
/** Enough to compare the brokers. Asking for thousands of partitions would itself keep them busy. */
const PROBED_PARTITIONS = 100;

/** One request. A broker gets no other until this one has ended. */
export interface Probe {
  readonly sentAt: number;
  endedAt?: number;
  /** Bytes by partition of the orders. Missing if the request failed. */
  sizes?: ReadonlyMap<number, number>;
}

export interface Round {
  readonly at: number;
  /** By broker. */
  readonly probes: ReadonlyMap<number, Probe>;
}

/** A client asks any broker that it knows for metadata, so each question to each broker has a client of its own. */
interface Broker {
  readonly id: number;
  readonly forState: Admin;
  readonly forSizes: Admin;
  isAsked?: boolean;
  hasFailed?: boolean;
  /** Its latest response. A broker that has never responded may refuse the test, and is left out. */
  partitions?: readonly PartitionDescription[];
  probe?: Probe;
}

export class BrokerObserver implements AsyncDisposable {
  readonly #bootstrap: string;
  readonly #topic: string;
  readonly #clients: KafkaClient[] = [];
  readonly #rounds: Round[] = [];
  /** Only the changes. */
  readonly #states: ClusterState[] = [];
  readonly #stopping = new AbortController();
  readonly #workerNames: Record<number, string> = {};
  #configs: Pick<ShopSigns, 'minInsyncReplicas' | 'sessionTimeoutMs'> = {};

  constructor(bootstrap: string, topic: string = reservationEvents.name) {
    this.#bootstrap = bootstrap;
    this.#topic = topic;
  }

  /** Brokers that cannot be reached, or that refuse these requests, are left out. */
  start(): void {
    this.#observe().catch(() => undefined);
  }

  signs(from: number, to: number): ShopSigns {
    const now = steadyNow();
    const states = this.#states;
    const recent = this.#rounds.filter(({ at }) => at >= from - LOOK_BACK_MS);
    const during = recent.filter(({ at }) => at >= from && at <= to);
    return {
      workerNames: this.#workerNames,
      ...this.#configs,
      states: states.filter((_, index) => (states[index + 1]?.at ?? now) >= from - LOOK_BACK_MS),
      outages: outagesOf(states, stuckReplicas(recent), this.#configs.minInsyncReplicas, now),
      brokers: compareBrokers(during, now),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled(this.#clients.map((client) => client.close({ timeoutMs: TIMEOUT_MS })));
  }

  async #observe(): Promise<void> {
    const { signal } = this.#stopping;
    const admin = this.#connect(this.#bootstrap);
    const { brokers } = await admin.describeCluster({ signal });
    signal.throwIfAborted();
    const watched = brokers.map(({ id, ...address }) => {
      return { id, forState: this.#connect(formatAddress(address)), forSizes: this.#connect(formatAddress(address)) };
    });
    this.#askInRounds(watched).catch(() => undefined);
    // A config that the brokers do not reveal stays unknown.
    const read = async (type: 'topic' | 'broker', name: string, config: string): Promise<number | undefined> => {
      const [found] = await admin.describeConfigs([{ type, name, names: [config] }]).catch(() => []);
      return Number(found?.entries.find((entry) => entry.name === config)?.value) || undefined;
    };
    this.#configs = {
      minInsyncReplicas: await read('topic', this.#topic, 'min.insync.replicas'),
      sessionTimeoutMs: await read('broker', String(brokers[0]?.id), 'broker.session.timeout.ms'),
    };
    for (;;) {
      const [group] = await admin.describeGroups([WORKER_GROUP], { timeoutMs: TIMEOUT_MS }).catch(() => []);
      for (const { groupInstanceId, clientId, assignment } of group?.members ?? [])
        for (const { partition } of assignment ?? []) this.#workerNames[partition] = groupInstanceId ?? clientId;
      await systemSleep(NAMES_INTERVAL_MS, signal);
    }
  }

  async #askInRounds(brokers: readonly Broker[]): Promise<void> {
    for (const { signal } = this.#stopping; ;) {
      const at = steadyNow();
      for (const broker of brokers) if (!broker.isAsked) void askForState(broker, this.#topic);
      const probes = brokers.length > 1 ? brokers.map((one) => [one.id, probe(one, this.#topic, at)] as const) : [];
      if (this.#rounds.push({ at, probes: new Map(probes) }) > MAX_ROUNDS) this.#rounds.shift();
      const count = Math.max(0, ...brokers.map(({ partitions = [] }) => partitions.length));
      await systemSleep(Math.max(ROUND_MS, ROUND_MS_PER_PARTITION * count), signal);
      // After a pause of this process, timers run before the responses that have arrived meanwhile are read.
      await systemSleep(1, signal);
      const state = stateOf(brokers, at);
      if (isDeepStrictEqual({ ...this.#states.at(-1), at }, state)) continue;
      if (this.#states.push(state) > MAX_STATES) this.#states.shift();
    }
  }

  #connect(brokers: string): Admin {
    const client = connectTo(brokers);
    this.#clients.push(client);
    return client.admin();
  }
}

async function askForState(broker: Broker, name: string): Promise<void> {
  broker.isAsked = true;
  const [topic] = await broker.forState.describeTopics([name], { timeoutMs: TIMEOUT_MS }).catch(() => []);
  if (topic !== undefined) broker.partitions = topic.partitions;
  broker.hasFailed = topic === undefined;
  broker.isAsked = false;
}

function probe(broker: Broker, topic: string, sentAt: number): Probe {
  if (broker.probe !== undefined && broker.probe.endedAt === undefined) return broker.probe;
  const result: Probe = (broker.probe = { sentAt });
  const partitions = Array.from({ length: PROBED_PARTITIONS }, (_, partition) => ({ topic, partition }));
  void broker.forSizes
    .describeLogDirs([broker.id], { partitions, timeoutMs: TIMEOUT_MS })
    .then((directories) => {
      const logs = directories.flatMap(({ replicas }) => replicas);
      result.sizes = new Map(logs.map(({ partition, sizeBytes }) => [partition, sizeBytes]));
    })
    .catch(() => undefined)
    .finally(() => (result.endedAt = steadyNow()));
  return result;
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

/** Pure. Returns nothing unless some broker has responded. */
export function compareBrokers(rounds: readonly Round[], now: number): BrokerSigns[] {
  if (!rounds.some(({ probes }) => probes.values().some(({ sizes }) => sizes !== undefined))) return [];
  const aloneBehind = replicasOf(rounds)
    .map((replicas) => replicas.filter(({ isBehind }) => isBehind))
    .flatMap((behind) => (behind.length === 1 ? behind : []));
  return [...(rounds[0]?.probes.keys() ?? [])].map((id) => ({
    id,
    response: timesOf(rounds.map(({ at, probes }) => (probes.get(id)?.endedAt ?? now) - at)),
    behindShare: new Set(aloneBehind.flatMap(({ broker, at }) => (broker === id ? at : []))).size / rounds.length,
  }));
}

/** Pure. Each one lasts from the end of the first round to the last round that has shown it, so the real time was a little longer. */
function stuckReplicas(rounds: readonly Round[]): StuckReplica[] {
  const behind = replicasOf(rounds).flatMap((replicas) => replicas.filter(({ isBehind }) => isBehind));
  return [...Map.groupBy(behind, ({ replica, size }) => `${replica} ${size}`).values()].flatMap(([first, ...later]) => {
    const to = later.at(-1)?.at;
    return first && to !== undefined
      ? { broker: first.broker, partition: first.partition, from: Math.min(first.endedAt, to), to }
      : [];
  });
}

/** Returns the replicas of each round and partition. */
function replicasOf(rounds: readonly Round[]) {
  const gaps = rounds.flatMap(({ at, probes }) => {
    const endedAt = Math.max(
      ...probes.values().map((one) => (one.sizes && one.sentAt === at ? (one.endedAt ?? at) : at)),
    );
    const logs = [...probes].flatMap(([broker, { sentAt, sizes }]) =>
      sentAt === at ? [...(sizes ?? [])].map(([partition, size]) => ({ at, endedAt, broker, partition, size })) : [],
    );
    return [...Map.groupBy(logs, ({ partition }) => partition).values()].map((replicas) => {
      const largest = Math.max(...replicas.map(({ size }) => size));
      return replicas.map((log) => ({ ...log, replica: `${log.broker} ${log.partition}`, bytes: largest - log.size }));
    });
  });
  // Brokers delete old segments at different times, so equal logs can have different sizes.
  const usual = new Map<string, number>();
  for (const { replica, bytes } of gaps.flat()) usual.set(replica, Math.min(bytes, usual.get(replica) ?? Infinity));
  return gaps.map((replicas) =>
    replicas.map((one) => ({ ...one, isBehind: one.bytes > (usual.get(one.replica) ?? 0) })),
  );
}
