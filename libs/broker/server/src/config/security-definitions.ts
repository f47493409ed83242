import { boolean, int, list, long, oneOf, optionalString, password, string } from './value-types.ts';

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const TLS_VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const;

/** A listener can override these configs with the prefix `listener.name.<name>.` (KIP-103). */
export const listenerDefinitions = {
  'ssl.keystore.type': oneOf(['PEM'], 'PEM', 'Format of the keystore.'),
  'ssl.keystore.location': optionalString('PEM file with the private key and the certificate chain.'),
  'ssl.keystore.key': password('Private key in PEM format, instead of ssl.keystore.location.'),
  'ssl.keystore.certificate.chain': password('Certificate chain in PEM format, instead of ssl.keystore.location.'),
  'ssl.key.password': password('Password of an encrypted private key.'),
  'ssl.truststore.type': oneOf(['PEM'], 'PEM', 'Format of the truststore.'),
  'ssl.truststore.location': optionalString(
    'PEM file with the authorities that sign certificates of nodes and clients.',
  ),
  'ssl.truststore.certificates': password('Trusted certificates in PEM format, instead of ssl.truststore.location.'),
  'ssl.client.auth': oneOf(['none', 'requested', 'required'], 'none', 'Whether clients must send a certificate.'),
  'ssl.enabled.protocols': list(TLS_VERSIONS, 'Accepted versions of TLS.', TLS_VERSIONS),
  'ssl.endpoint.identification.algorithm': string('https', 'If empty, the host names of other nodes are not verified.'),
  'ssl.principal.mapping.rules': string('DEFAULT', 'Rules that map the subject of a certificate to a user name.'),
  'sasl.enabled.mechanisms': list([], 'SASL mechanisms that clients can use.', MECHANISMS),
  'sasl.server.max.receive.size': int(524_288, { min: 1024 }, 'Maximum size of a request before authentication.'),
  'connections.max.reauth.ms': long(
    0,
    { min: 0 },
    'Time within which a SASL connection must re-authenticate; 0 is never.',
  ),
} as const;

export const securityDefinitions = {
  ...listenerDefinitions,
  'security.inter.broker.protocol': optionalString(
    'Alternative to inter.broker.listener.name for a listener that is named after its protocol.',
  ),
  'sasl.mechanism.inter.broker.protocol': optionalString('SASL mechanism for connections to other brokers.'),
  'sasl.mechanism.controller.protocol': oneOf(
    ['PLAIN'],
    'PLAIN',
    'SASL mechanism for connections to controllers. SCRAM is not possible, because its credentials need a quorum.',
  ),
  'connection.failed.authentication.delay.ms': int(
    100,
    { min: 0 },
    'Delay of the response to a failed authentication.',
  ),
  'seatlog.scram.initial.credentials': password(
    'Credentials that a new active controller creates if there are none: SCRAM-SHA-512=[name=admin,password=secret],...',
  ),
  'authorizer.class.name': oneOf(
    ['', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    '',
    'Enables ACLs. Requests that no ACL allows are then denied.',
  ),
  'super.users': string('', 'Principals to which ACLs do not apply, separated by semicolons: User:admin;User:CN=node'),
  'allow.everyone.if.no.acl.found': boolean(false, 'Whether everybody can use a resource that has no ACLs.'),
} as const;

const LISTENER_CONFIG = /^listener\.name\.([^.]+)\.(?:(?:plain|scram-sha-256|scram-sha-512)\.sasl\.jaas\.config|(.+))$/;

export function isListenerConfig(name: string, listenerNames: readonly string[]): boolean {
  const [, listener, config] = LISTENER_CONFIG.exec(name) ?? [];
  const isKnownListener = listenerNames.some((candidate) => candidate.toLowerCase() === listener);
  return isKnownListener && (config === undefined || Object.hasOwn(listenerDefinitions, config));
}
