/** Applies the security configs to the listeners of a node and to its connections to other nodes. */
import { randomUUID } from 'node:crypto';
import { passwordClient, ScramMechanism } from '@seatlog/kafka-protocol';
import { scramKey } from '@seatlog/metadata-quorum';
import type { Network } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { ConfigError } from '../config/config-error.ts';
import type { Listener } from '../config/listener.ts';
import { nodeRoles } from '../config/node-roles.ts';
import { interBrokerListener, isSecured } from '../config/security-protocol.ts';
import { ANONYMOUS, type Authenticator } from '../network/exchange.ts';
import type { PeerNetwork } from '../network/peer-channel.ts';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import type { ServerListener } from '../network/socket-server.ts';
import { ListenerConfig } from './listener-config.ts';
import { SaslAuthenticator, type SaslListener } from './sasl-authenticator.ts';
import { plainServer, type SaslServer, scramServer } from './sasl-servers.ts';
import type { SecurityServices } from './security-services.ts';
import { parsePrincipalMappingRules, type SslPrincipalMapper } from './ssl-principal-mapper.ts';

export function securedListener(listener: Listener, services: SecurityServices): ServerListener {
  const config = new ListenerConfig(services.config, listener.name);
  const tls = config.tls();
  if (tls !== undefined && (tls.cert === undefined || tls.key === undefined)) {
    throw config.invalid('ssl.keystore.location', `is required, because ${listener.name} uses ${config.protocol}`);
  }
  if (config.usesSasl) {
    const sasl = saslListener(config, services);
    return { ...listener, tls, createAuthenticator: () => new SaslAuthenticator(sasl) };
  }
  if (tls?.clientAuth !== 'required') warnIfAnonymousHasFullAccess(listener, services);
  if (tls === undefined) return listener;
  try {
    const mapper = parsePrincipalMappingRules(config.value('ssl.principal.mapping.rules'));
    return { ...listener, tls, createAuthenticator: () => new SslAuthenticator(mapper) };
  } catch (error) {
    throw config.invalid('ssl.principal.mapping.rules', (error as Error).message);
  }
}

export function interBrokerNetwork(config: BrokerConfig, network: Network): PeerNetwork {
  const listener = new ListenerConfig(config, interBrokerListener(config.values));
  const key = 'sasl.mechanism.inter.broker.protocol';
  const mechanism = config.values[key] ?? '';
  if (listener.usesSasl && !enabledMechanisms(listener).includes(mechanism)) {
    throw new ConfigError(key, `must be one of the sasl.enabled.mechanisms of ${listener.name}`);
  }
  return peerNetwork(listener, mechanism, network);
}

export function controllerNetwork(config: BrokerConfig, network: Network): PeerNetwork {
  const [name] = config.values['controller.listener.names'];
  if (name === undefined || nodeRoles(config.values).voters.length === 0) return network;
  return peerNetwork(new ListenerConfig(config, name), config.values['sasl.mechanism.controller.protocol'], network);
}

function peerNetwork(listener: ListenerConfig, mechanism: string, network: Network): PeerNetwork {
  if (listener.protocol === 'PLAINTEXT') return network;
  const tls = listener.tls();
  return {
    listen: (address, events) => network.listen(address, events),
    hostname: () => network.hostname(),
    connect: (address, receiver) => network.connect({ ...address, tls }, receiver),
    sasl: listener.usesSasl ? passwordClient(mechanism, listener.login(mechanism), randomUUID) : undefined,
  };
}

function saslListener(listener: ListenerConfig, services: SecurityServices): SaslListener {
  const { config, clock, timers, log, metrics, metadata } = services;
  const warnings = new RateLimitedLog(clock, log);
  const serverOf = (mechanism: string): SaslServer => {
    const scram = ScramMechanism.forName(mechanism);
    if (scram === undefined) return plainServer(listener.plainUsers());
    const credentialOf = (name: string) =>
      metadata.image.scramCredentials.get(scramKey({ mechanism: scram.code, name }));
    return scramServer(scram, credentialOf, randomUUID);
  };
  return {
    servers: new Map(enabledMechanisms(listener).map((mechanism) => [mechanism, serverOf(mechanism)])),
    sessionLifetimeMs: listener.value('connections.max.reauth.ms'),
    maxUnauthenticatedBytes: listener.value('sasl.server.max.receive.size'),
    failureDelayMs: config.values['connection.failed.authentication.delay.ms'],
    clock,
    timers,
    onFailure(details) {
      metrics.failedAuthentications += 1;
      warnings.warn('Authentication failed', { listener: listener.name, ...details });
    },
  };
}

function enabledMechanisms(listener: ListenerConfig): readonly string[] {
  const mechanisms = listener.value('sasl.enabled.mechanisms');
  if (mechanisms.length > 0) return mechanisms;
  throw listener.invalid('sasl.enabled.mechanisms', `is required, because ${listener.name} uses ${listener.protocol}`);
}

/** One forgotten listener, usually that of the controller, would make the other settings useless. */
function warnIfAnonymousHasFullAccess({ name }: Listener, { config: { values }, log }: SecurityServices): void {
  if (isSecured(values) && (values['authorizer.class.name'] === '' || values['super.users'].includes(ANONYMOUS))) {
    log.warn('Listener allows all requests without authentication', { listener: name });
  }
}

class SslAuthenticator implements Authenticator {
  principal = ANONYMOUS;
  isComplete = false;
  readonly maxFrameBytes = Infinity;
  readonly #mapper: SslPrincipalMapper;

  constructor(mapper: SslPrincipalMapper) {
    this.#mapper = mapper;
  }

  acceptCertificate(subject: string | null): boolean {
    if (subject !== null) {
      const name = this.#mapper(subject);
      if (name === null) return false;
      this.principal = `User:${name}`;
    }
    this.isComplete = true;
    return true;
  }
}
