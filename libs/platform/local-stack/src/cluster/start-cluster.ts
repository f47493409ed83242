/**
 * Starts a cluster of nodes as child processes. Resolves when all nodes are ready. If a node fails or the signal
 * fires, stops the nodes that have started and rejects. A cluster that is restarted in the same directory keeps its
 * data. With `proxied`, clients and other nodes reach each node only through a fault proxy.
 *
 * All ports are assigned before the first node starts, because the configuration of each node lists the others.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { BrokerPropertiesOptions } from '../broker-properties.ts';
import { freePort, portOrFree } from '../free-port.ts';
import type { ManagedProcess } from '../managed-process.ts';
import { FaultProxy } from '../network/fault-proxy.ts';
import { NetworkFaults, nodeEndpoint } from '../network/network-faults.ts';
import { type BrokerServer, startBroker } from '../start-broker.ts';
import { waitForAll } from '../wait-for-all.ts';
import { readOrCreateClusterId } from './cluster-id.ts';
import { isBroker, isController, type NodePlan } from './node-plans.ts';
import { type NodeStateResponse, readNodeState } from './node-state.ts';

export interface LocalClusterOptions {
  readonly dataDirectory: string;
  readonly nodes: readonly NodePlan[];
  /** Properties of all nodes. They override the generated ones. */
  readonly properties?: Readonly<Record<string, string>>;
  /** With `replication`, only the connections from broker to broker pass a proxy, so it costs the clients nothing. */
  readonly proxied?: boolean | 'replication';
  /** Client ports of the brokers, in the order of `nodes`. null or a missing entry selects a free port. */
  readonly ports?: readonly (number | null)[];
  readonly signal?: AbortSignal;
}

/** The name is `broker-<id>` for nodes with the broker role, otherwise `controller-<id>`. */
export interface ClusterNode {
  readonly nodeId: number;
  readonly name: string;
  readonly plan: NodePlan;
  /** `host:port` for clients; null if the node is not a broker. */
  readonly address: string | null;
  readonly httpUrl: string;
  readonly logDirectory: string;
  readonly process: ManagedProcess;
  /** Rejects if the node is down or suspended. */
  state(): Promise<NodeStateResponse>;
  partitionFolder(topic: string, partition: number): string;
  /** Returns the log of the node, including earlier runs. */
  readLog(): string;
}

export interface LocalCluster extends AsyncDisposable {
  /** null for a single node, which generates its own id. */
  readonly clusterId: string | null;
  readonly nodes: readonly ClusterNode[];
  /** `host:port,...` of all brokers. */
  readonly bootstrap: string;
  /** Injects network faults between the nodes. Only has an effect with `proxied`. */
  readonly faults: NetworkFaults;
  node(nodeId: number): ClusterNode;
  /** Stops the nodes without the controller role first, so that a controller can coordinate their shutdown. */
  stop(): Promise<void>;
}

export async function startCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const dataDirectory = resolve(options.dataDirectory);
  const nodesWithPorts = await assignPorts(options);
  const faults = new NetworkFaults();
  const proxies: FaultProxy[] = [];
  const started = new Map<NodePlan, ClusterNode>();
  const stop = async (): Promise<void> => {
    await stopInOrder([...started.values()]);
    await Promise.all(proxies.map((proxy) => proxy.close()));
  };
  try {
    for (const node of nodesWithPorts) proxies.push(...(await startProxies(node, faults)));
    await startAll(nodesWithPorts, { ...options, dataDirectory }, started);
  } catch (error) {
    await stop();
    throw error;
  }
  const nodes = options.nodes.flatMap((plan) => started.get(plan) ?? []);
  return createCluster(nodes, { clusterId: resolveClusterId(options), faults, stop });
}

/** A single node generates its own cluster id. */
function resolveClusterId({ nodes, dataDirectory }: LocalClusterOptions): string | null {
  return nodes.length === 1 ? null : readOrCreateClusterId(resolve(dataDirectory));
}

interface NodeWithPorts {
  readonly plan: NodePlan;
  readonly ports: { readonly kafka: number; readonly controller: number; readonly http: number };
  /** Ports that clients and other nodes connect to: the node's own, or those of its proxies. */
  readonly publicPorts: { readonly kafka: number; readonly controller: number };
  readonly replication: BrokerPropertiesOptions['replication'];
}

async function assignPorts(options: LocalClusterOptions): Promise<readonly NodeWithPorts[]> {
  const brokers = options.nodes.filter(isBroker);
  const nodesWithPorts: NodeWithPorts[] = [];
  for (const plan of options.nodes) {
    const requestedPort = options.ports?.[brokers.indexOf(plan)] ?? undefined;
    const publicPorts = {
      kafka: await portOrFree(requestedPort, nameOf(plan)),
      controller: await freePort(),
    };
    const http = await freePort();
    const listenerPorts =
      options.proxied === true ? { kafka: await freePort(), controller: await freePort() } : publicPorts;
    const replication =
      options.proxied === 'replication' && isBroker(plan)
        ? { port: await freePort(), advertisedPort: await freePort() }
        : undefined;
    nodesWithPorts.push({ plan, ports: { ...listenerPorts, http }, publicPorts, replication });
  }
  return nodesWithPorts;
}

async function startProxies(
  { plan, ports, publicPorts, replication }: NodeWithPorts,
  faults: NetworkFaults,
): Promise<readonly FaultProxy[]> {
  const endpoint = nodeEndpoint(plan.nodeId);
  if (replication !== undefined)
    return [
      await FaultProxy.listen({ port: replication.advertisedPort, targetPort: replication.port, endpoint, faults }),
    ];
  const proxied = (['kafka', 'controller'] as const).filter((which) => ports[which] !== publicPorts[which]);
  return Promise.all(
    proxied.map((which) => FaultProxy.listen({ port: publicPorts[which], targetPort: ports[which], endpoint, faults })),
  );
}

async function startAll(
  nodesWithPorts: readonly NodeWithPorts[],
  options: LocalClusterOptions,
  started: Map<NodePlan, ClusterNode>,
): Promise<void> {
  const { dataDirectory, properties, signal } = options;
  const clusterId = resolveClusterId(options);
  const voters = nodesWithPorts
    .filter(({ plan }) => isController(plan))
    .map(({ plan, publicPorts }) => `${plan.nodeId}@127.0.0.1:${publicPorts.controller}`)
    .join(',');
  const failure = new AbortController();
  const signals = [failure.signal, ...(signal === undefined ? [] : [signal])];
  const brokers = nodesWithPorts.filter(({ plan }) => isBroker(plan)).length;
  await waitForAll(
    nodesWithPorts.map(async ({ plan, ports, publicPorts, replication }) => {
      const server = await startBroker({
        dataDirectory,
        nodeId: plan.nodeId,
        name: nameOf(plan),
        roles: plan.roles,
        voters,
        brokers,
        ports,
        advertisedPort: publicPorts.kafka,
        replication,
        ...(clusterId === null ? {} : { clusterId }),
        properties: { ...properties, ...plan.properties },
        signal: AbortSignal.any(signals),
      });
      started.set(plan, createNode(plan, server));
    }),
    (error) => failure.abort(error),
  );
}

function nameOf(plan: NodePlan): string {
  return isBroker(plan) ? `broker-${plan.nodeId}` : `controller-${plan.nodeId}`;
}

async function stopInOrder(nodes: readonly ClusterNode[]): Promise<void> {
  await Promise.all(nodes.filter(({ plan }) => !isController(plan)).map(({ process }) => process.stop()));
  await Promise.all(nodes.filter(({ plan }) => isController(plan)).map(({ process }) => process.stop()));
}

function createCluster(
  nodes: readonly ClusterNode[],
  rest: Pick<LocalCluster, 'clusterId' | 'faults' | 'stop'>,
): LocalCluster {
  const node = (nodeId: number): ClusterNode => {
    const found = nodes.find((one) => one.nodeId === nodeId);
    if (found === undefined) throw new Error(`There is no node ${nodeId} in this cluster.`);
    return found;
  };
  const bootstrap = nodes.flatMap(({ address }) => address ?? []).join(',');
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopping ??= rest.stop());
  return { ...rest, nodes, bootstrap, node, stop, [Symbol.asyncDispose]: stop };
}

function createNode(plan: NodePlan, server: BrokerServer): ClusterNode {
  const { nodeId, httpUrl, logDirectory, process } = server;
  return {
    nodeId,
    plan,
    name: process.name,
    address: isBroker(plan) ? server.address : null,
    httpUrl,
    logDirectory,
    process,
    state: () => readNodeState(httpUrl),
    partitionFolder: (topic, partition) => join(logDirectory, `${topic}-${partition}`),
    readLog: () => readFileSync(process.logFile, 'utf8'),
  };
}
