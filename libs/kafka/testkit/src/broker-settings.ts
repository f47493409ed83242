import { type LoadedConfig, loadConfig } from '@seatlog/broker-server/embedded';

export const CLIENT_LISTENER = 'PLAINTEXT';
const LOOPBACK = '127.0.0.1';
/** No resolver knows these names, so a client without the cluster's ports fails immediately. */
export const MEMORY_DOMAIN = '.memory';
/** Ports in memory are unique across hosts. Those of the controllers are below any that the system assigns. */
const FIRST_PORT = 9092;
const FIRST_CONTROLLER_PORT = 901;

export interface NodePlace {
  readonly nodeId: number;
  readonly brokers: number;
  readonly host: string;
  /** 0 until the first socket is bound. */
  readonly port: number;
}

export function nodePlaces(brokers: number, listen: boolean): readonly NodePlace[] {
  return Array.from({ length: brokers }, (_, index) => ({
    nodeId: index + 1,
    brokers,
    ...(listen
      ? { host: LOOPBACK, port: 0 }
      : { host: `broker-${index + 1}${MEMORY_DOMAIN}`, port: FIRST_PORT + index }),
  }));
}

function controllerAddress(nodeId: number): string {
  return `controller-${nodeId}${MEMORY_DOMAIN}:${FIRST_CONTROLLER_PORT + nodeId - 1}`;
}

const TEST_DEFAULTS = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '1',
};

/** A failover takes a few seconds of the cluster's time, instead of Kafka's nine or more. */
const REPLICATED_DEFAULTS = {
  'cluster.id': 'c2VhdGxvZy10ZXN0LWtpdA',
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.replication.factor': '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'broker.heartbeat.interval.ms': '250',
  'broker.session.timeout.ms': '2000',
};

const RESERVED_NAMES = new Set([
  'listeners',
  'advertised.listeners',
  'log.dir',
  'log.dirs',
  'node.id',
  'process.roles',
  'seatlog.http.listener',
]);

export function brokerSettings(
  brokerConfig: Readonly<Record<string, string>>,
  { nodeId, brokers, host, port }: NodePlace,
): LoadedConfig['config'] {
  const reservedName = Object.keys(brokerConfig).find((name) => RESERVED_NAMES.has(name));
  if (reservedName !== undefined)
    throw new Error(`brokerConfig must not contain ${reservedName}, because the test kit sets it`);
  const clientListener = `${CLIENT_LISTENER}://${host}:${port}`;
  const quorum = {
    listeners: `${clientListener},CONTROLLER://${controllerAddress(nodeId)}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': nodePlaces(brokers, false)
      .map((node) => `${node.nodeId}@${controllerAddress(node.nodeId)}`)
      .join(),
  };
  const settings = {
    ...TEST_DEFAULTS,
    ...(brokers > 1 && REPLICATED_DEFAULTS),
    ...brokerConfig,
    'node.id': String(nodeId),
    'log.dir': '/data',
    ...(brokers > 1 ? quorum : { listeners: clientListener }),
  };
  const { config, warnings } = loadConfig({ overrides: new Map(Object.entries(settings)) });
  if (warnings.length > 0) throw new Error(warnings.join('\n'));
  return config;
}
