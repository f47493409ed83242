import { trimSpaces } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';
import { nodeRoles } from './node-roles.ts';

/** The index is the id of the protocol in broker registrations. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

const MAP = 'listener.security.protocol.map';

export function securityProtocolOf(values: BrokerConfigValues, listenerName: string): SecurityProtocol {
  const protocols = new Map<string, string>();
  for (const pair of values[MAP]) {
    const [name, protocol, rest] = pair.toUpperCase().split(':').map(trimSpaces);
    if (!name || !protocol || rest !== undefined)
      throw new ConfigError(MAP, `'${pair}' is not of the form NAME:PROTOCOL`);
    protocols.set(name, protocol);
  }
  const name = listenerName.toUpperCase();
  const protocol = SECURITY_PROTOCOLS.find((candidate) => candidate === (protocols.get(name) ?? name));
  if (protocol === undefined) throw new ConfigError(MAP, `must map ${name} to one of ${SECURITY_PROTOCOLS.join(', ')}`);
  return protocol;
}

/** Returns the configured listener for connections between brokers, by default the first listener for clients. */
export function interBrokerListener(values: BrokerConfigValues): string {
  const configured = values['inter.broker.listener.name'] ?? values['security.inter.broker.protocol'];
  return configured?.toUpperCase() ?? nodeRoles(values).clientListeners[0]?.name ?? '';
}

/** Returns true if the node has an authorizer or any listener with TLS or SASL. */
export function isSecured(values: BrokerConfigValues): boolean {
  const { clientListeners, controllerListeners } = nodeRoles(values);
  return (
    values['authorizer.class.name'] !== '' ||
    [...clientListeners, ...controllerListeners].some(({ name }) => securityProtocolOf(values, name) !== 'PLAINTEXT')
  );
}
