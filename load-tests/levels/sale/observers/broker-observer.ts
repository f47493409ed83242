/**
 * Asks each broker for the sizes of its logs several times a second, so that a report shows the one that pauses or
 * lags. The orders cannot show that, because with acks=all each of them waits for all brokers.
 */
import { reservationEvents } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { formatAddress, systemSleep } from '@seatlog/runtime';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import { outagesOf, type StuckReplica } from '../measures/broker-outages.ts';
import type { BrokerSigns, ShopSigns } from '../measures/measured-sale.ts';
import { timesOf } from '../measures/order-stages.ts';
import { connectTo } from './order-log.ts';
import { PartitionObserver } from './partition-observer.ts';

/** A short test needs many samples. Later ones are rarer, because each costs the shop's machine some CPU time. */
const INTERVALS = { firstMs: 150, firstRounds: 40, laterMs: 430 };
/** Enough for the longest test that the control room shows, and for the last hour of any other. */
const MAX_ROUNDS = 10_000;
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

export class BrokerObserver implements AsyncDisposable {
  readonly #bootstrap: string;
  readonly #frequentRounds: number;
  readonly #clients: KafkaClient[] = [];
  readonly #rounds: Round[] = [];
  readonly #topic: string;
  readonly #partitions: PartitionObserver;
  readonly #stopping = new AbortController();
  #workerNames: Record<number, string> = {};

  /** A crowd leaves no CPU time for the frequent first samples. */
  constructor(bootstrap: string, isCrowd = false, topic: string = reservationEvents.name) {
    this.#topic = topic;
    this.#partitions = new PartitionObserver(topic);
    this.#frequentRounds = isCrowd ? 0 : INTERVALS.firstRounds;
    this.#bootstrap = bootstrap;
  }

  /** Brokers that cannot be reached, or that refuse these requests, are left out. */
  start(): void {
    this.#observe().catch(() => undefined);
  }

  signs(from: number, to: number): ShopSigns {
    const now = steadyNow();
    const { states, configs } = this.#partitions;
    const recent = this.#rounds.filter(({ at }) => at >= from - LOOK_BACK_MS);
    const during = recent.filter(({ at }) => at >= from && at <= to);
    return {
      workerNames: this.#workerNames,
      ...configs,
      states: states.filter((_, index) => (states[index + 1]?.at ?? now) >= from - LOOK_BACK_MS),
      outages: outagesOf(states, stuckReplicas(recent), configs.minInsyncReplicas, now),
      brokers: compareBrokers(during, now),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled(this.#clients.map((client) => client.close({ timeoutMs: TIMEOUT_MS })));
  }

  async #observe(): Promise<void> {
    const { signal } = this.#stopping;
    const admin = this.#connect(this.#bootstrap).admin();
    const { brokers } = await admin.describeCluster({ signal });
    signal.throwIfAborted();
    // A client asks any of its brokers for metadata, so a shared one would make all brokers look as slow as one.
    const connectToEach = () => brokers.map((broker) => [broker.id, this.#connect(formatAddress(broker))] as const);
    if (brokers.length > 1) this.#probeBrokers(connectToEach()).catch(() => undefined);
    const admins = new Map(connectToEach().map(([id, client]) => [id, client.admin()]));
    this.#partitions.observe(admins, signal).catch(() => undefined);
    await this.#partitions.readConfigs(admin, brokers[0]?.id ?? 0);
    for (;;) {
      const [group] = await admin.describeGroups([WORKER_GROUP], { timeoutMs: TIMEOUT_MS }).catch(() => []);
      for (const { groupInstanceId, clientId, assignment } of group?.members ?? [])
        for (const { partition } of assignment ?? []) this.#workerNames[partition] = groupInstanceId ?? clientId;
      await systemSleep(NAMES_INTERVAL_MS, signal);
    }
  }

  async #probeBrokers(clients: readonly (readonly [number, KafkaClient])[]): Promise<void> {
    for (let count = 0; ; count += 1) {
      const at = steadyNow();
      const previous = this.#rounds.at(-1)?.probes;
      const probes = clients.map(([id, client]) => {
        const last = previous?.get(id);
        return [
          id,
          last !== undefined && last.endedAt === undefined ? last : probe(client, this.#topic, id, at),
        ] as const;
      });
      if (this.#rounds.push({ at, probes: new Map(probes) }) > MAX_ROUNDS) this.#rounds.shift();
      await systemSleep(count < this.#frequentRounds ? INTERVALS.firstMs : INTERVALS.laterMs, this.#stopping.signal);
    }
  }

  #connect(brokers: string): KafkaClient {
    const client = connectTo(brokers);
    this.#clients.push(client);
    return client;
  }
}

function probe(client: KafkaClient, topic: string, brokerId: number, sentAt: number): Probe {
  const result: Probe = { sentAt };
  const partitions = Array.from({ length: PROBED_PARTITIONS }, (_, partition) => ({ topic, partition }));
  void client
    .admin()
    .describeLogDirs([brokerId], { partitions, timeoutMs: TIMEOUT_MS })
    .then((directories) => {
      const logs = directories.flatMap(({ replicas }) => replicas);
      result.sizes = new Map(logs.map(({ partition, sizeBytes }) => [partition, sizeBytes]));
    })
    .catch(() => undefined)
    .finally(() => (result.endedAt = steadyNow()));
  return result;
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
