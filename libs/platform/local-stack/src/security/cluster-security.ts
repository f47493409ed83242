import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Identity, issueCertificate } from './certificates.ts';

export interface ClusterSecurity {
  /** For all nodes: TLS and SCRAM for clients and brokers, mutual TLS for controllers, and ACLs. */
  readonly properties: Readonly<Record<string, string>>;
  /** The KAFKA_* variables with which a client connects as the super user. */
  readonly environment: Readonly<Record<string, string>>;
  readonly authority: Identity;
  readonly caFile: string;
  readonly username: string;
  readonly password: string;
}

const MECHANISM = 'SCRAM-SHA-512';

/** Generates certificates and a super user for a new cluster. Writes the certificates to `folder`. */
export async function createClusterSecurity(folder: string): Promise<ClusterSecurity> {
  const authority = await issueCertificate('authority');
  const node = await issueCertificate('node', authority);
  const caFile = resolve(folder, 'ca.pem');
  const keystore = resolve(folder, 'node.pem');
  mkdirSync(folder, { recursive: true });
  writeFileSync(caFile, authority.cert);
  writeFileSync(keystore, `${node.key}\n${node.cert}\n`, { mode: 0o600 });
  const username = 'admin';
  const password = randomUUID();
  const properties = {
    // PLAINTEXT is only the name that `brokerProperties` uses for the listener of clients.
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
    'ssl.keystore.location': keystore,
    'ssl.truststore.location': caFile,
    'ssl.client.auth': 'required',
    'sasl.enabled.mechanisms': MECHANISM,
    'sasl.mechanism.inter.broker.protocol': MECHANISM,
    'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `ScramLoginModule required username="${username}" password="${password}";`,
    'seatlog.scram.initial.credentials': `${MECHANISM}=[name=${username},password=${password}]`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${username};User:CN=node,O=Seatlog`,
  };
  const environment = {
    KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_SSL_CA_LOCATION: caFile,
    KAFKA_SASL_MECHANISM: MECHANISM,
    KAFKA_SASL_USERNAME: username,
    KAFKA_SASL_PASSWORD: password,
  };
  return { properties, environment, authority, caFile, username, password };
}
