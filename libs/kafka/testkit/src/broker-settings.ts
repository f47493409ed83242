import { type LoadedConfig, loadConfig } from '@seatlog/broker-server/embedded';

export const NODE_ID = 1;
/** No resolver knows this name, so a client without the cluster's ports fails immediately. */
export const MEMORY_HOST = 'broker-1.memory';
export const MEMORY_PORT = 9092;
export const LOOPBACK = '127.0.0.1';

const TEST_DEFAULTS = {
  'offsets.topic.replication.factor': '1',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'group.min.session.timeout.ms': '1',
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
  address: { readonly host: string; readonly port: number },
): LoadedConfig['config'] {
  const reservedName = Object.keys(brokerConfig).find((name) => RESERVED_NAMES.has(name));
  if (reservedName !== undefined)
    throw new Error(`brokerConfig must not contain ${reservedName}, because the test kit sets it`);
  const settings = {
    ...TEST_DEFAULTS,
    ...brokerConfig,
    'node.id': String(NODE_ID),
    'log.dir': '/data',
    listeners: `PLAINTEXT://${address.host}:${address.port}`,
  };
  const { config, warnings } = loadConfig({ overrides: new Map(Object.entries(settings)) });
  if (warnings.length > 0) throw new Error(warnings.join('\n'));
  return config;
}
