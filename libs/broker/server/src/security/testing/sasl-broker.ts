import { authenticate, passwordClient } from '@seatlog/kafka-protocol';
import { startTestBroker, type TestBroker, type TestBrokerOptions } from '../../testing/test-broker.ts';
import type { WireClient } from '../../testing/wire-client.ts';

/** Starts a broker with ACLs, the super user `admin` and the user `alice`. All passwords are `secret`. */
export function startSaslBroker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const settings = {
    listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config':
      'PlainLoginModule required username=admin password=secret user_admin=secret user_alice=secret;',
    'seatlog.scram.initial.credentials': 'SCRAM-SHA-256=[name=alice,password=secret]',
    'connection.failed.authentication.delay.ms': '0',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    ...options.settings,
  };
  return startTestBroker({ ...options, settings });
}

export async function logIn(
  client: WireClient,
  username: string,
  mechanism = 'PLAIN',
  password = 'secret',
): Promise<WireClient> {
  const sasl = passwordClient(mechanism, { username, password }, () => 'nonce');
  await authenticate(sasl, (api, body) => client.request(api, api.maxVersion, body));
  return client;
}
