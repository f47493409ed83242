/**
 * The faults that a measurement can ask for. "Leader" and "followers" are those of partition 0. Faults of followers
 * last until the leader fails or the target is healed. All others end when the partition has a leader again.
 */
import { rmSync, statSync, truncateSync } from 'node:fs';
import { createClient } from '@seatlog/kafka-client';
import { type ClusterNode, nodeEndpoint } from '@seatlog/local-stack';
import type { FaultRecord } from '../run/run-folder/attempt.ts';
import { faultFamilies, planFaults } from './fault-plan.ts';
import type { FaultTarget } from './fault-target.ts';
import { injectPlanned } from './random-faults.ts';
import { segmentFiles } from './replica-logs.ts';

interface FaultTraits {
  readonly description: string;
  readonly argument?: { readonly type: 'duration' | 'size' | 'count'; readonly default: string };
  /** `separate-controller`: the fault would also break the metadata quorum if the brokers were its voters. */
  readonly needs: readonly ('followers' | 'proxies' | 'separate-controller')[];
}

const HOLD = {
  argument: { type: 'size', default: '10MB' },
  needs: ['followers', 'proxies', 'separate-controller'],
} as const;

const traits = {
  'kill-leader': { description: 'The leader crashes, and restarts when another broker leads.', needs: [] },
  'stop-leader': { description: 'The leader hands its partitions over, and shuts down.', needs: [] },
  'pause-leader': {
    description: 'The leader freezes for this time; with 0s, until another broker leads.',
    argument: { type: 'duration', default: '0s' },
    needs: [],
  },
  'cut-leader': { description: 'Only clients can reach the leader.', needs: ['followers', 'proxies'] },
  'lose-leader': { description: 'The leader crashes, and returns with an empty disk.', needs: ['separate-controller'] },
  'truncate-leader': { description: 'The leader crashes, and its log loses its second half.', needs: [] },
  'kill-controller': { description: 'The broker that elects the leaders crashes.', needs: [] },
  'kill-two': { description: 'The leader and a follower crash together.', needs: ['followers'] },
  'lost-responses': { description: 'Records are written, but producers get no response.', needs: ['proxies'] },
  'corrupt-requests': { description: 'Single batches arrive damaged, and are sent again.', needs: ['proxies'] },
  'slow-followers': {
    description: 'Data from the leader reaches the followers this much later.',
    argument: { type: 'duration', default: '20ms' },
    needs: ['followers', 'proxies'],
  },
  'hold-followers': { description: 'The followers get no data until they are this far behind.', ...HOLD },
  'hold-follower': {
    description: 'The follower that would lead next gets no data until it is this far behind.',
    ...HOLD,
  },
  'pause-followers': {
    description: 'The followers freeze until only the leader is in sync.',
    needs: ['followers', 'separate-controller'],
  },
  'add-partitions': {
    description: 'The topic grows to this number of partitions.',
    argument: { type: 'count', default: '12' },
    needs: [],
  },
  random: { description: 'The seed chooses one fault of the drill.', needs: ['followers', 'proxies'] },
} as const;

export type NamedFaultType = keyof typeof traits;
export const namedFaultTraits: Readonly<Record<NamedFaultType, FaultTraits>> = traits;

export interface NamedFault {
  readonly type: NamedFaultType;
  /** The argument in milliseconds, records or partitions; 0 if there is none. */
  readonly amount: number;
  /** Holds followers for this time instead of for `amount` records. */
  readonly holdMs?: number;
}

/** Time in which records are written under a fault of the followers, before the next fault. */
const EXPOSURE_MS = 1000;
/** With acks=all, producers stop and the lag never reaches its goal. */
const MAX_STALL_MS = 4000;

export class NamedFaults {
  readonly affected: string[] = [];
  wasController = false;
  leaderlessMs: number | null = null;
  nextLeader: number | null = null;
  readonly #target: FaultTarget;
  readonly #seed: number;

  constructor(target: FaultTarget, seed: number) {
    this.#target = target;
    this.#seed = seed;
  }

  async inject({ type, amount, holdMs }: NamedFault): Promise<void> {
    const target = this.#target;
    const leader = await target.waitForLeader(0);
    const { replicas } = await this.#target.waitForState('a state', () => true);
    const followers = replicas.map((id) => target.cluster.node(id)).filter((node) => node !== leader);
    switch (type) {
      case 'kill-leader':
      case 'stop-leader':
      case 'lose-leader':
      case 'truncate-leader':
        return this.#endLeader(type, leader, followers);
      case 'pause-leader':
        await this.#noteAffected(leader);
        target.pause(leader);
        if (amount === 0 && followers.length > 0) await this.#timeElection(leader);
        else await target.sleep(amount || target.options.sessionTimeoutMs);
        return target.heal();
      case 'cut-leader':
        await this.#noteAffected(leader);
        target.isolate(leader, 'both');
        await this.#timeElection(leader);
        return target.heal();
      case 'kill-controller':
        return this.#killForOneSession([await target.controller()]);
      case 'kill-two':
        return this.#killForOneSession([leader, ...followers.slice(0, 1)]);
      case 'lost-responses':
        return target.dropProducerResponses(leader);
      case 'corrupt-requests':
        return target.corruptProducerRequests(leader);
      case 'slow-followers':
        target.delay(leader, followers, amount);
        return target.sleep(EXPOSURE_MS);
      case 'hold-followers':
        return this.#hold(leader, followers, amount, holdMs);
      case 'hold-follower':
        return this.#hold(leader, followers.slice(0, 1), amount, holdMs);
      case 'pause-followers':
        for (const follower of followers) target.pause(follower);
        await this.#target.waitForState('only its leader in the ISR', ({ isr }) => isr.length === 1);
        return target.sleep(EXPOSURE_MS);
      case 'add-partitions':
        return this.#addPartitions(amount);
      case 'random':
        return injectPlanned(target, planFaults(this.#seed, Object.values(faultFamilies).flat()).next().value);
    }
  }

  /** Ends the faults that last, and waits until all replicas are in sync. */
  async repair(): Promise<Pick<FaultRecord, 'killed' | 'leaderlessMs' | 'wasController'>> {
    this.#target.heal();
    await this.#target.waitUntilInSync();
    return { killed: this.affected, leaderlessMs: this.leaderlessMs, wasController: this.wasController };
  }

  async #endLeader(type: NamedFaultType, leader: ClusterNode, followers: readonly ClusterNode[]): Promise<void> {
    const target = this.#target;
    await this.#noteAffected(leader);
    // A leader that shuts down hands its partitions over before it exits.
    const exited = type === 'stop-leader' ? target.stop(leader) : await target.kill(leader);
    const failedAt = performance.now();
    if (type === 'lose-leader') rmSync(leader.logDirectory, { recursive: true });
    if (type === 'truncate-leader') halveLog(leader.partitionFolder(target.options.topic, 0));
    target.heal();
    const hasSuccessor = followers.length > 0 && (await this.#timeElection(leader));
    await exited;
    await target.restart(leader);
    if (hasSuccessor) return;
    await target.waitForLeader(0);
    this.leaderlessMs = performance.now() - failedAt;
  }

  /** Returns false if no other replica is eligible. */
  async #timeElection({ nodeId }: ClusterNode): Promise<boolean> {
    const startedAt = performance.now();
    const { leader } = await this.#target.waitForState('another leader', ({ leader, elr = [] }) =>
      leader < 0 ? elr.every((id) => id === nodeId) : leader !== nodeId,
    );
    if (leader < 0) return false;
    this.nextLeader = leader;
    this.leaderlessMs = performance.now() - startedAt;
    this.#target.options.print(`broker-${leader} leads after ${Math.round(this.leaderlessMs)} ms`);
    return true;
  }

  async #killForOneSession(nodes: readonly ClusterNode[]): Promise<void> {
    for (const node of nodes) await this.#noteAffected(node);
    await this.#target.killFor(nodes, this.#target.options.sessionTimeoutMs);
  }

  async #hold(leader: ClusterNode, followers: readonly ClusterNode[], records: number, holdMs?: number): Promise<void> {
    const { cluster, options } = this.#target;
    options.print(`hold what ${leader.name} sends to ${followers.map(({ name }) => name).join(' and ')}`);
    for (const { nodeId } of followers) cluster.faults.cut(nodeEndpoint(leader.nodeId), nodeEndpoint(nodeId));
    if (holdMs !== undefined) return this.#target.sleep(holdMs);
    let last = { lag: 0, at: performance.now() };
    await this.#target.until(`a lag of ${records} records`, async () => {
      const led = (await leader.state()).partitions.filter(
        (one) => one.topic === options.topic && one.leader === leader.nodeId,
      );
      const lag = led.reduce((sum, { logEndOffset, highWatermark }) => sum + logEndOffset - highWatermark, 0);
      if (lag > last.lag) last = { lag, at: performance.now() };
      return lag >= records || performance.now() - last.at > MAX_STALL_MS;
    });
    options.print(`the lag is ${last.lag} records`);
  }

  async #addPartitions(count: number): Promise<void> {
    const { cluster, options } = this.#target;
    options.print(`grow the topic to ${count} partitions`);
    await using client = createClient({ brokers: cluster.bootstrap });
    await client.admin().createPartitions({ [options.topic]: count });
  }

  async #noteAffected(node: ClusterNode): Promise<void> {
    this.affected.push(node.name);
    this.wasController ||= await this.#target.isController(node);
  }
}

export function halveLog(partitionFolder: string): void {
  for (const file of segmentFiles(partitionFolder, 'log')) truncateSync(file, Math.floor(statSync(file).size / 2));
}
