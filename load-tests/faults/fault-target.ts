/** A topic on a running cluster: finds its leaders, and kills, pauses, isolates and restarts nodes. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ClusterNode,
  latestPartitions,
  type LocalCluster,
  nodeEndpoint,
  type NodeStateResponse,
  type PartitionStateResponse,
  until,
} from '@seatlog/local-stack';
import type { FailoverType } from './failover-latencies.ts';

const POLL_INTERVAL_MS = 100;
const PRODUCE = 0;
export const DROPPED_RESPONSES = 5;
const CORRUPTED_REQUESTS = 10;
const REJECTION_DELAY_MS = 50;
/** Longer than the delay plus a producer's backoff, so that retries are rarely corrupted. */
const CORRUPTION_INTERVAL_MS = 300;

export interface FaultListener {
  /** Called before each action. */
  readonly print: (line: string) => void;
  /** Reports a problem that the records do not show. */
  readonly reportProblem: (sentence: string) => void;
  readonly onLeaderKilled?: (partitions: readonly number[], type: FailoverType) => void;
  /** Called while a node is down. Tests use it to damage the data of the node. */
  readonly beforeRestart?: ((node: ClusterNode) => void) | undefined;
}

export interface FaultTargetOptions extends FaultListener {
  readonly topic: string;
  readonly sessionTimeoutMs: number;
  /** Client ids. */
  readonly producers: readonly string[];
}

export function sessionProperties(sessionTimeoutMs: number): Record<string, string> {
  return {
    'broker.session.timeout.ms': String(sessionTimeoutMs),
    'broker.heartbeat.interval.ms': String(Math.min(2000, Math.floor(sessionTimeoutMs / 4))),
  };
}

export class FaultTarget implements Disposable {
  readonly cluster: LocalCluster;
  readonly options: FaultTargetOptions;
  readonly #down = new Set<ClusterNode>();
  readonly #paused = new Set<ClusterNode>();
  readonly #disposal = new AbortController();

  constructor(cluster: LocalCluster, options: FaultTargetOptions) {
    this.cluster = cluster;
    this.options = options;
  }

  get nodes(): readonly ClusterNode[] {
    return this.cluster.nodes;
  }

  otherNodes(node: ClusterNode): readonly ClusterNode[] {
    return this.nodes.filter((other) => other !== node);
  }

  /** Returns the latest known state of each partition of the topic, in order. */
  async partitions(): Promise<readonly PartitionStateResponse[]> {
    const all = await latestPartitions(this.#responsiveNodes());
    return all.filter(({ topic }) => topic === this.options.topic).toSorted((a, b) => a.partition - b.partition);
  }

  /** Returns null if no node knows the topic. */
  async smallestIsr(): Promise<number | null> {
    const sizes = (await this.partitions()).map(({ isr }) => isr.length);
    return sizes.length === 0 ? null : Math.min(...sizes);
  }

  /** Waits until partition 0 has a state that matches. */
  waitForState(
    description: string,
    matches: (state: PartitionStateResponse) => boolean,
  ): Promise<PartitionStateResponse> {
    return this.until(`partition 0 has ${description}`, async () =>
      (await this.partitions()).find((state) => state.partition === 0 && matches(state)),
    );
  }

  /** `partition` is taken modulo the number of partitions. */
  waitForLeader(partition: number): Promise<ClusterNode> {
    return this.until('a leader', async () => {
      const partitions = await this.partitions();
      return this.#responsiveNodes().find(({ nodeId }) => nodeId === partitions[partition % partitions.length]?.leader);
    });
  }

  /** Returns whether the node considers itself the active controller. */
  async isController(node: ClusterNode): Promise<boolean> {
    const state = await node.state().catch(() => null);
    return state?.broker.controllerId === node.nodeId;
  }

  controller(): Promise<ClusterNode> {
    return this.until('a controller', async () => {
      const state = (await this.#states()).find(({ broker }) => broker.controllerId === broker.nodeId);
      return this.nodes.find(({ nodeId }) => nodeId === state?.broker.nodeId);
    });
  }

  /** Waits until all replicas of all topics are in sync on all nodes. Returns the elapsed time in milliseconds. */
  async waitUntilInSync(): Promise<number> {
    const startedAt = performance.now();
    await this.until('all replicas in sync', async () => {
      const states = await this.#states();
      const all = states.flatMap(({ partitions }) => partitions);
      const copies = Map.groupBy(
        all.filter(({ topic }) => topic === this.options.topic),
        ({ partition }) => partition,
      );
      return (
        states.length === this.nodes.length &&
        copies.size > 0 &&
        copies.values().every((found) => found.length === found[0]?.replicas.length) &&
        all.every(({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length)
      );
    });
    return performance.now() - startedAt;
  }

  /** `isAlone`: no other node is killed before all replicas are in sync again. */
  async kill(node: ClusterNode, isAlone = true): Promise<void> {
    const { print, onLeaderKilled } = this.options;
    const led = onLeaderKilled ? (await this.partitions()).filter(({ leader }) => leader === node.nodeId) : [];
    const role = onLeaderKilled && (await this.isController(node)) ? 'controller' : 'leader';
    this.#down.add(node);
    print(`SIGKILL ${node.name}`);
    node.process.kill('SIGKILL');
    onLeaderKilled?.(
      led.map(({ partition }) => partition),
      isAlone ? role : 'others',
    );
    await node.process.exited;
  }

  async killFor(nodes: readonly ClusterNode[], downtimeMs: number, isAlone = true): Promise<void> {
    for (const node of nodes) await this.kill(node, isAlone);
    await this.sleep(downtimeMs);
    await Promise.all(nodes.map((node) => this.restart(node)));
  }

  /** Returns the exit code. */
  async stop(node: ClusterNode): Promise<number | null> {
    this.#down.add(node);
    this.options.print(`SIGTERM ${node.name}`);
    const { code, signal } = await node.process.stop();
    if (code !== 0) this.options.reportProblem(`${node.name} exited with ${signal ?? `code ${code}`} after SIGTERM`);
    return code;
  }

  async restart(node: ClusterNode): Promise<void> {
    this.#disposal.signal.throwIfAborted();
    this.options.beforeRestart?.(node);
    await node.process.restart();
    this.#down.delete(node);
    this.options.print(`${node.name} is running again`);
  }

  pause(node: ClusterNode): void {
    this.#paused.add(node);
    this.options.print(`SIGSTOP ${node.name}`);
    node.process.kill('SIGSTOP');
  }

  resume(node: ClusterNode): void {
    this.#paused.delete(node);
    this.options.print(`SIGCONT ${node.name}`);
    node.process.kill('SIGCONT');
  }

  /** Clients can still reach the node. */
  isolate(node: ClusterNode, direction: 'both' | 'outgoing' | 'incoming'): void {
    this.options.print(`isolate ${node.name} from the other nodes (${direction})`);
    this.cluster.faults.isolate(
      nodeEndpoint(node.nodeId),
      this.nodes.map(({ nodeId }) => nodeEndpoint(nodeId)),
      direction,
    );
  }

  delay(from: ClusterNode, to: readonly ClusterNode[], ms: number): void {
    this.options.print(`delay what ${from.name} sends to ${to.map(({ name }) => name).join(' and ')} by ${ms} ms`);
    for (const { nodeId } of to) this.cluster.faults.delay(nodeEndpoint(from.nodeId), nodeEndpoint(nodeId), ms);
  }

  async dropProducerResponses(leader: ClusterNode): Promise<void> {
    this.options.print(`drop ${DROPPED_RESPONSES} responses from ${leader.name} to each producer`);
    const from = nodeEndpoint(leader.nodeId);
    const drops = this.options.producers.flatMap((to) =>
      Array.from({ length: DROPPED_RESPONSES }, () => this.cluster.faults.loseResponse({ from, to, apiKey: PRODUCE })),
    );
    // Limit the wait, because a broker that is no longer the leader may not send enough responses.
    await Promise.race([Promise.all(drops), this.sleep(this.options.sessionTimeoutMs)]);
  }

  /** Responses are delayed meanwhile, so that a producer sends further batches before it learns of a rejection. */
  async corruptProducerRequests(leader: ClusterNode): Promise<void> {
    const { producers, print } = this.options;
    const { faults } = this.cluster;
    const node = nodeEndpoint(leader.nodeId);
    print(`corrupt ${CORRUPTED_REQUESTS} requests from each producer to ${leader.name}`);
    for (const producer of producers) faults.delay(node, producer, REJECTION_DELAY_MS);
    for (let count = 0; count < CORRUPTED_REQUESTS; count += 1) {
      for (const producer of producers) faults.corruptRequest(producer, node, PRODUCE);
      await this.sleep(CORRUPTION_INTERVAL_MS);
    }
    for (const producer of producers) faults.delay(node, producer, 0);
  }

  /** Restores the network, and resumes paused nodes. */
  heal(): void {
    this.cluster.faults.heal();
    for (const node of this.#paused) this.resume(node);
  }

  sleep(ms: number): Promise<void> {
    return sleep(Math.max(0, ms), undefined, { signal: this.#disposal.signal });
  }

  /** Rejects as soon as a node has crashed. */
  until<T>(description: string, poll: () => T | Promise<T>): Promise<Exclude<T, null | undefined | false>> {
    return until(description, poll, {
      intervalMs: POLL_INTERVAL_MS,
      signal: this.#disposal.signal,
      abortReason: () => this.crash(),
    });
  }

  /** Describes a node that has ended without being killed or stopped. */
  crash(): string | null {
    const node = this.#responsiveNodes().find(({ process }) => !process.isRunning);
    return node === undefined
      ? null
      : `${node.name} has ended unexpectedly. Its last log lines:\n${node.process.logTail()}`;
  }

  /** Ends the faults in progress. Nodes that are down stay down. */
  [Symbol.dispose](): void {
    this.#disposal.abort();
    this.heal();
  }

  async #states(): Promise<readonly NodeStateResponse[]> {
    const states = await Promise.all(this.#responsiveNodes().map((node) => node.state().catch(() => null)));
    return states.flatMap((state) => state ?? []);
  }

  #responsiveNodes(): readonly ClusterNode[] {
    return this.nodes.filter((node) => !this.#down.has(node) && !this.#paused.has(node));
  }
}
