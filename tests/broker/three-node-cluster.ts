import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type LocalCluster,
  type ClusterNode,
  combinedNodes,
  latestPartitions,
  type NodePlan,
  type PartitionStateResponse,
  startCluster,
  until,
} from '@seatlog/local-stack';
import { onTestFinished } from 'vitest';
import { reportLogTails } from '../log-tails.ts';

const POLL_INTERVAL_MS = 50;
const SESSION_TIMEOUT_MS = 3_000;

export interface ThreeNodeClusterOptions {
  readonly proxied?: boolean;
  readonly properties?: Readonly<Record<string, string>>;
  /** Default: three nodes that are broker and controller. */
  readonly nodes?: readonly NodePlan[];
  /** Kept by the cluster. Default: a temporary folder that is removed. */
  readonly folder?: string;
}

export class ThreeNodeCluster implements AsyncDisposable {
  readonly cluster: LocalCluster;
  readonly #temporaryFolder: string | undefined;

  private constructor(cluster: LocalCluster, temporaryFolder: string | undefined) {
    this.cluster = cluster;
    this.#temporaryFolder = temporaryFolder;
  }

  static async start(options: ThreeNodeClusterOptions = {}): Promise<ThreeNodeCluster> {
    const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'seatlog-cluster-'));
    const cluster = await startCluster({
      dataDirectory: folder,
      nodes: options.nodes ?? combinedNodes(3),
      proxied: options.proxied ?? false,
      properties: {
        'broker.session.timeout.ms': String(SESSION_TIMEOUT_MS),
        'broker.heartbeat.interval.ms': String(SESSION_TIMEOUT_MS / 6),
        ...options.properties,
      },
    });
    return new ThreeNodeCluster(cluster, options.folder === undefined ? folder : undefined);
  }

  static async startForTest(options: ThreeNodeClusterOptions): Promise<ThreeNodeCluster> {
    const nodes = await ThreeNodeCluster.start(options);
    onTestFinished(() => nodes[Symbol.asyncDispose]());
    nodes.reportLogTails();
    return nodes;
  }

  reportLogTails(): void {
    reportLogTails(() => this.cluster.nodes.map(({ process }) => process));
  }

  /** Returns the latest state of a partition that any reachable node knows. */
  async partition(topic: string, partition: number): Promise<PartitionStateResponse | null> {
    const running = this.cluster.nodes.filter(({ process }) => process.isRunning);
    const partitions = await latestPartitions(running);
    return partitions.find((one) => one.topic === topic && one.partition === partition) ?? null;
  }

  /** Waits for a leader with an epoch higher than `afterEpoch`. */
  async waitForLeader(topic: string, partition: number, afterEpoch = -1): Promise<ClusterNode> {
    return until(`a leader of ${topic}-${partition}`, async () => {
      const state = await this.partition(topic, partition);
      if (state === null || state.leader < 0 || state.leaderEpoch <= afterEpoch) return null;
      return this.cluster.node(state.leader);
    });
  }

  async epochOf(topic: string, partition: number): Promise<number> {
    return (await this.partition(topic, partition))?.leaderEpoch ?? -1;
  }

  async waitUntilInSync(topic: string, partition: number): Promise<void> {
    const isInSync = async (): Promise<boolean> => {
      const state = await this.partition(topic, partition);
      return state !== null && state.leader >= 0 && state.isr.length === state.replicas.length;
    };
    await until(`all replicas of ${topic}-${partition} in sync`, isInSync, { intervalMs: POLL_INTERVAL_MS });
  }

  async kill(node: ClusterNode): Promise<void> {
    node.process.kill('SIGKILL');
    await node.process.exited;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop();
    if (this.#temporaryFolder !== undefined) rmSync(this.#temporaryFolder, { recursive: true, force: true });
  }
}
