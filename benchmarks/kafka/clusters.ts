/** Three nodes of Seatlog or Apache Kafka on loopback. Each is broker and controller, and all have the same properties. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as localStack from '@seatlog/local-stack';
import { CLASS_PATH, type KafkaTools } from './kafka-tools.ts';

export const NODES = 3;

export interface Cluster extends AsyncDisposable {
  readonly name: string;
  readonly bootstrap: string;
  readonly processes: readonly localStack.ManagedProcess[];
  readonly processIds: readonly number[];
}

type Properties = Readonly<Record<string, string>>;

const PROPERTIES: Properties = {
  // A busy machine must not cause a failover.
  'broker.session.timeout.ms': '30000',
  'broker.heartbeat.interval.ms': '2000',
  'log.segment.delete.delay.ms': '1000',
};

/** The options of kafka-server-start.sh. The last one keeps compiler threads alive, so that their CPU time is counted. */
const JVM_OPTIONS = [
  '-Xms1G',
  '-Xmx1G',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-XX:-UseDynamicNumberOfCompilerThreads',
];

/** Starts the brokers of an installed checkout. */
export async function startSeatlog(
  name: string,
  dataDirectory: string,
  checkout: string,
  properties = PROPERTIES,
): Promise<Cluster> {
  const entry = path.resolve(checkout, 'libs/platform/local-stack/src/index.ts');
  const { startCluster, combinedNodes } = (await import(entry)) as typeof localStack;
  const cluster = await startCluster({ dataDirectory, nodes: combinedNodes(NODES), properties });
  const processes = cluster.nodes.map((node) => node.process);
  return clusterOf(name, cluster.bootstrap, processes);
}

export async function startKafka(dataDirectory: string, tools: KafkaTools, overrides = PROPERTIES): Promise<Cluster> {
  const { brokerProperties, freePort } = localStack;
  const nodes = [];
  for (let nodeId = 1; nodeId <= NODES; nodeId += 1) {
    nodes.push({ nodeId, ports: { kafka: await freePort(), controller: await freePort(), http: 0 } });
  }
  const voters = nodes.map(({ nodeId, ports }) => `${nodeId}@127.0.0.1:${ports.controller}`).join(',');
  const clusterId = randomBytes(16).toString('base64url');
  mkdirSync(dataDirectory, { recursive: true });
  const processes = [];
  for (const node of nodes) {
    const name = `kafka-${node.nodeId}`;
    const logDirectory = path.join(dataDirectory, name);
    const file = `${logDirectory}.properties`;
    const properties = { ...brokerProperties({ ...node, voters, logDirectory }), ...overrides };
    const lines = Object.entries(properties).map((property) => property.join('='));
    writeFileSync(file, lines.join('\n'));
    await tools.run('kafka.tools.StorageTool', ['format', `--cluster-id=${clusterId}`, '--config', file]);
    processes.push(kafkaProcess(tools.java, name, dataDirectory, file));
  }
  await Promise.all(processes.map((process) => process.restart()));
  return clusterOf('Kafka', nodes.map(({ ports }) => `127.0.0.1:${ports.kafka}`).join(','), processes);
}

function kafkaProcess(
  java: string,
  name: string,
  dataDirectory: string,
  propertiesFile: string,
): localStack.ManagedProcess {
  return new localStack.StackProcess({
    name,
    command: java,
    args: [...JVM_OPTIONS, '-cp', CLASS_PATH, 'kafka.Kafka', propertiesFile],
    environment: localStack.childEnvironment({}),
    dataDirectory,
    // The caller waits until a topic can be created on all three nodes.
    ready: () => Promise.resolve(),
  });
}

/** Disposal kills the nodes, because an orderly shutdown would sync data that is then deleted. */
function clusterOf(name: string, bootstrap: string, processes: readonly localStack.ManagedProcess[]): Cluster {
  return {
    name,
    bootstrap,
    processes,
    processIds: processes.map(({ pid }) => pid),
    async [Symbol.asyncDispose]() {
      for (const process of processes) process.kill();
      await Promise.all(processes.map(({ exited }) => exited));
    },
  };
}
