import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';
import { parseInitialCredentials } from './initial-credentials.ts';
import { parseEndpoint, parseListeners } from './listener.ts';
import { checkRoles, nodeRoles } from './node-roles.ts';
import { interBrokerListener, isSecured, securityProtocolOf } from './security-protocol.ts';

export function checkRelations(values: BrokerConfigValues): void {
  checkRoles(values);
  checkListeners(values);
  checkSecurity(values);
  checkClassicListener(values);
  checkLimits(values);
  checkConsumerGroups(values);
}

/** Describes the combinations that Kafka accepts, but that do not have the effect that they suggest. */
export function relationWarnings(values: BrokerConfigValues): string[] {
  const maxRequestBytes = values['socket.request.max.bytes'];
  if (values['message.max.bytes'] < maxRequestBytes) return [];
  return [
    `No batch can reach message.max.bytes, because socket.request.max.bytes limits a request to ${maxRequestBytes} bytes.`,
  ];
}

function checkListeners(values: BrokerConfigValues): void {
  const { isBroker, clientListeners, controllerListeners } = nodeRoles(values);
  const brokerNames = clientListeners.map(({ name }) => name);
  const controllerNames = controllerListeners.map(({ name }) => name);
  for (const name of [...brokerNames, ...controllerNames]) securityProtocolOf(values, name);
  for (const listener of parseListeners('advertised.listeners', values['advertised.listeners'])) {
    if (controllerNames.includes(listener.name)) continue;
    if (!brokerNames.includes(listener.name)) {
      throw new ConfigError('advertised.listeners', `${listener.name} is not one of the configured listeners`);
    }
    if (listener.host === '0.0.0.0') {
      throw new ConfigError('advertised.listeners', `${listener.name} must have a host that clients can reach`);
    }
  }
  if (isBroker && !brokerNames.includes(interBrokerListener(values))) {
    throw new ConfigError(
      values['inter.broker.listener.name'] === null ? 'security.inter.broker.protocol' : 'inter.broker.listener.name',
      `${interBrokerListener(values)} is not one of the configured listeners`,
    );
  }
  if (values['seatlog.http.listener'] !== '') parseEndpoint('seatlog.http.listener', values['seatlog.http.listener']);
}

function checkSecurity(values: BrokerConfigValues): void {
  if (values['seatlog.http.records'] && isSecured(values)) {
    throw new ConfigError('seatlog.http.records', 'must be false, because it would bypass TLS, SASL and ACLs');
  }
  parseInitialCredentials(values);
  const principals = values['super.users'].split(';').map((principal) => principal.trim());
  if (
    principals.some((principal) => principal !== '' && (!principal.startsWith('User:') || /,\s*User:/.test(principal)))
  ) {
    throw new ConfigError('super.users', 'must have the form User:alice;User:bob');
  }
}

function checkClassicListener(values: BrokerConfigValues): void {
  const key = 'seatlog.classic.listener';
  if (values[key] === '') return;
  parseEndpoint(key, values[key]);
  if (isSecured(values)) {
    throw new ConfigError(
      key,
      'has neither encryption nor authentication, so remove it from a node with TLS, SASL or ACLs',
    );
  }
}

function checkLimits(values: BrokerConfigValues): void {
  if (values['group.min.session.timeout.ms'] > values['group.max.session.timeout.ms']) {
    throw new ConfigError('group.min.session.timeout.ms', 'must not exceed group.max.session.timeout.ms');
  }
  if (values['broker.heartbeat.interval.ms'] * 2 > values['broker.session.timeout.ms']) {
    throw new ConfigError('broker.heartbeat.interval.ms', 'must be at most half of broker.session.timeout.ms');
  }
  if (values['replica.fetch.wait.max.ms'] > values['replica.lag.time.max.ms']) {
    throw new ConfigError('replica.fetch.wait.max.ms', 'must not exceed replica.lag.time.max.ms');
  }
}

function checkConsumerGroups(values: BrokerConfigValues): void {
  for (const name of ['session.timeout.ms', 'heartbeat.interval.ms'] as const) {
    const [key, min, max] = [
      `group.consumer.${name}`,
      `group.consumer.min.${name}`,
      `group.consumer.max.${name}`,
    ] as const;
    if (values[key] < values[min] || values[key] > values[max]) {
      throw new ConfigError(key, `must be between ${min} (${values[min]}) and ${max} (${values[max]})`);
    }
  }
  if (values['group.consumer.heartbeat.interval.ms'] >= values['group.consumer.session.timeout.ms']) {
    throw new ConfigError(
      'group.consumer.heartbeat.interval.ms',
      'must be less than group.consumer.session.timeout.ms',
    );
  }
  if (values['group.consumer.assignors'].length === 0) {
    throw new ConfigError('group.consumer.assignors', 'must not be empty');
  }
  if (!values['group.coordinator.rebalance.protocols'].includes('classic')) {
    throw new ConfigError('group.coordinator.rebalance.protocols', 'must contain classic');
  }
}
