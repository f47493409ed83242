import { describe, expect, it } from 'vitest';
import { securityFromEnvironment, securityFromProperties } from './security-properties.ts';

describe('security properties', () => {
  it('are read from the names of the Java client', () => {
    const options = securityFromProperties({
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': String.raw`org.apache.ScramLoginModule required username='alice' password="a \"b\";=c" ;`,
      'ssl.truststore.certificates': '-----BEGIN CERTIFICATE----- AB CD -----END CERTIFICATE-----',
    });
    expect(options).toEqual({
      ssl: { ca: '-----BEGIN CERTIFICATE-----\nABCD\n-----END CERTIFICATE-----\n' },
      sasl: { mechanism: 'scram-sha-512', username: 'alice', password: 'a "b";=c' },
    });
  });

  it('treat empty variables as absent', () => {
    expect(securityFromEnvironment({ KAFKA_SECURITY_PROTOCOL: '', KAFKA_SASL_PASSWORD: '' })).toEqual({});
  });

  it('ignore the line endings and quotes of an environment file', () => {
    const environment = {
      KAFKA_SECURITY_PROTOCOL: '"SASL_PLAINTEXT"\r',
      KAFKA_SASL_MECHANISM: 'PLAIN ',
      KAFKA_SASL_USERNAME: 'alice\r',
      KAFKA_SASL_PASSWORD: ' "a"\r',
    };
    expect(securityFromEnvironment(environment).sasl).toEqual({
      mechanism: 'plain',
      username: 'alice',
      password: ' "a"',
    });
  });

  const sasl = { KAFKA_SECURITY_PROTOCOL: 'sasl_ssl', KAFKA_SASL_MECHANISM: 'PLAIN' };
  it.each([
    [{ KAFKA_SASL_PASSWORD: 'secret' }, 'KAFKA_SECURITY_PROTOCOL is required, because KAFKA_SASL_PASSWORD is set'],
    [{ ...sasl, KAFKA_SASL_USERNAME: 'a', KAFKA_SASL_PASSWORD: 'gr\uFFFDn' }, 'not UTF-8'],
    [{ KAFKA_SECURITY_PROTOCOL: 'TLS' }, 'KAFKA_SECURITY_PROTOCOL is TLS'],
    [{ ...sasl, KAFKA_SASL_MECHANISM: 'GSSAPI' }, 'KAFKA_SASL_MECHANISM is GSSAPI'],
    [{ ...sasl, KAFKA_SASL_USERNAME: 'a' }, 'KAFKA_SASL_PASSWORD is missing'],
    [{ ...sasl, KAFKA_SASL_JAAS_CONFIG: 'M required password="secret;' }, /KAFKA_SASL_JAAS_CONFIG is malformed$/],
    [{ ...sasl, KAFKA_SSL_CA_LOCATION: '/missing.pem' }, 'KAFKA_SSL_CA_LOCATION cannot be read'],
    [{ ...sasl, KAFKA_SSL_CA_LOCATION: `${import.meta.dirname}/types.ts` }, 'is not a PEM file'],
  ])('name the invalid variable (%#)', (environment, message) => {
    expect(() => securityFromEnvironment(environment)).toThrow(message);
  });
});
