/**
 * The last fault of a seed, which hits the repaired cluster alone. Among other faults, a controller may be slow or
 * mistaken, so only here must it be exact: it replaces a lost broker in time, and fences no other (R14, F20).
 */
import assert from 'node:assert/strict';
import { apis } from '@seatlog/kafka-protocol';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { silentLogger } from '../../logger.ts';
import { peerChannel } from '../../network/peer-connections.ts';
import { controllerPort, type MemoryCluster } from '../../testing/memory-cluster.ts';
import { followLogs, isEarlyFence } from './fence-checker.ts';
import type { Nemesis } from './nemesis.ts';
import { LONG_SESSION_MS, pick, type Profile } from './profile.ts';

/** The time in which a watch connects again after an attempt that a cut has swallowed. */
const RECONNECT_MS = 3100;
const FAILOVER_MS = 2600;
const MAX_PROXY_RESTART_MS = 1000;
const CRASH_MS = 600;

export class SingleFaults {
  readonly #cluster: MemoryCluster;
  readonly #nemesis: Nemesis;
  readonly #profile: Profile;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;

  constructor(
    cluster: MemoryCluster,
    nemesis: Nemesis,
    profile: Profile,
    random: SeededRandom,
    trace: (line: string) => void,
  ) {
    this.#cluster = cluster;
    this.#nemesis = nemesis;
    this.#profile = profile;
    this.#random = random;
    this.#trace = trace;
  }

  async injectOne(): Promise<void> {
    const hasLongSessions = Number(this.#profile.settings['broker.session.timeout.ms']) >= LONG_SESSION_MS;
    if (!hasLongSessions && this.#random.oneIn(2)) return;
    await this.#cluster.advance(RECONNECT_MS + this.#random.below(1000));
    const victim = this.#random.oneIn(3) ? pick(this.#random, this.#profile.brokers) : this.#controller;
    const logs = followLogs(this.#cluster);
    let failed: number | null = null;
    if (hasLongSessions) failed = await this.#cutOff(victim);
    else if (this.#random.oneIn(4)) failed = await this.#crashWithLateHeartbeat();
    else await this.#restartProxies(this.#random.oneIn(3) ? this.#cluster.nodes.map(({ id }) => id) : [victim]);
    const mistake = logs()
      .flat()
      .find((line) => isEarlyFence(line) && line['brokerId'] !== failed);
    assert(mistake === undefined, `only a broker that has failed is fenced early: ${JSON.stringify(mistake)}`);
  }

  get #controller(): number {
    return this.#cluster.running.find(({ running }) => running?.quorum.term !== null)?.id ?? -1;
  }

  async #cutOff(id: number): Promise<number> {
    const cluster = this.#cluster;
    this.#trace(`FAULT only node ${id} is cut off`);
    this.#nemesis.isolate(id, FAILOVER_MS);
    await cluster.advance(FAILOVER_MS - 5);
    assert(cluster.image.brokers.get(id)?.fenced !== false, `a lost machine is replaced in time: broker ${id}`);
    await cluster.advance(1000);
    return id;
  }

  async #restartProxies(ids: readonly number[]): Promise<void> {
    this.#trace(`FAULT only the proxies of ${ids.join()} restart`);
    this.#nemesis.restartProxies(ids, this.#random.below(MAX_PROXY_RESTART_MS));
    await this.#cluster.advance(MAX_PROXY_RESTART_MS + 500);
  }

  /** `FenceChecker` checks the result. */
  async #crashWithLateHeartbeat(): Promise<number> {
    const cluster = this.#cluster;
    const { network, clock, image } = cluster;
    const brokerId = pick(this.#random, this.#profile.brokers);
    const brokerEpoch = image.brokers.get(brokerId)?.epoch ?? -1;
    this.#trace(`FAULT only broker ${brokerId} crashes, and its last heartbeat is late`);
    this.#nemesis.crash(brokerId, 2 * CRASH_MS);
    await cluster.advance(this.#random.below(CRASH_MS));
    const id = this.#controller;
    const channel = peerChannel({ name: 'late', clientId: 'late', network, clock, timers: clock, log: silentLogger });
    const request = {
      brokerId,
      brokerEpoch,
      currentMetadataOffset: image.lastOffset,
      wantFence: false,
      wantShutDown: false,
    };
    channel.send(
      { id, host: 'memory', port: controllerPort(id) },
      apis.brokerHeartbeat,
      1,
      request,
      { timeoutMs: CRASH_MS },
      () => {},
    );
    await cluster.advance(this.#random.below(CRASH_MS));
    channel.close();
    await cluster.until(() => this.#nemesis.hasEnded, 'the broker runs again');
    return brokerId;
  }
}
