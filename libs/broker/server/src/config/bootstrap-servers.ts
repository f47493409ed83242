/**
 * `controller.quorum.bootstrap.servers`, which Kafka's own properties files use. It has no node ids, because Kafka stores
 * the voters in the metadata log (KIP-853). Here the voters are static, so it can only describe a quorum of this node.
 */
import { formatAddress, type HostAndPort, InputError, parseAddresses } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';
import { parseListeners } from './listener.ts';
import { nodeRoles } from './node-roles.ts';

const KEY = 'controller.quorum.bootstrap.servers';
const LOCAL_HOSTS = ['localhost', '127.0.0.1', '::1'];

/** Returns the value for `controller.quorum.voters`; null if it is set already, or if there are no bootstrap servers. */
export function votersFromBootstrapServers(values: BrokerConfigValues, text = ''): string | null {
  if (text === '' || values['controller.quorum.voters'].length > 0) return null;
  const servers = addresses(text);
  const [only] = servers;
  if (only !== undefined && servers.length === 1 && isOwnAddress(values, only)) {
    return `${values['node.id']}@${formatAddress(only)}`;
  }
  const voters = servers.map((server) => `<node.id>@${formatAddress(server)}`).join(',');
  throw new ConfigError(
    KEY,
    `dynamic quorums are not supported; set controller.quorum.voters=${voters} with the id of each controller, ` +
      'and the same cluster.id on all nodes',
  );
}

function addresses(text: string): readonly HostAndPort[] {
  try {
    return parseAddresses(text);
  } catch (error) {
    throw error instanceof InputError ? new ConfigError(KEY, error.message) : error;
  }
}

function isOwnAddress(values: BrokerConfigValues, { host, port }: HostAndPort): boolean {
  const { isController, controllerListeners } = nodeRoles(values);
  const advertised = parseListeners('advertised.listeners', values['advertised.listeners']);
  const hosts = [...LOCAL_HOSTS, ...[...controllerListeners, ...advertised].map((listener) => listener.host)];
  return isController && hosts.includes(host) && controllerListeners.some((listener) => listener.port === port);
}
