import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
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

  const pem = (content: string) => `-----BEGIN CERTIFICATE-----\n${content}\n-----END CERTIFICATE-----\n`;

  it.each([
    [{ 'ssl.ca.pem': 'AAAA', 'ssl.ca.location': 'BBBB' }, { ca: 'AAAA' }],
    [{ 'ssl.ca.location': 'AAAA', 'ssl.truststore.location': 'BBBB' }, { ca: 'AAAA' }],
    [
      { 'ssl.truststore.location': 'AAAA', 'ssl.keystore.location': 'BBBB' },
      { ca: 'AAAA', cert: 'BBBB', key: 'BBBB' },
    ],
    [
      { 'ssl.certificate.location': 'AAAA', 'ssl.key.location': 'BBBB', 'ssl.keystore.location': 'CCCC' },
      { cert: 'AAAA', key: 'BBBB' },
    ],
    [
      { 'ssl.keystore.certificate.chain': 'AAAA', 'ssl.key.pem': 'BBBB', 'ssl.key.location': 'CCCC' },
      { cert: 'AAAA', key: 'BBBB' },
    ],
  ])('prefer text to files, and files to a keystore: %o', (contents, expected) => {
    using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-pem-'));
    const properties = Object.entries(contents).map(([name, content]) => {
      const file = path.join(folder.path, name);
      writeFileSync(file, pem(content));
      return [name, name.endsWith('.location') ? file : pem(content)];
    });
    const { ssl, sasl } = securityFromProperties({ 'security.protocol': 'SSL', ...Object.fromEntries(properties) });
    const found = Object.entries(ssl ?? {}).flatMap(([name, value]) => (value ? [[name, String(value)]] : []));
    expect([found, sasl]).toEqual([Object.entries(expected).map(([name, content]) => [name, pem(content)]), undefined]);
  });

  it('name the encoding of a PEM file as the cause of its refusal', () => {
    using folder = mkdtempDisposableSync(path.join(os.tmpdir(), 'seatlog-pem-'));
    const file = path.join(folder.path, 'ca.pem');
    writeFileSync(file, `\ufeff${pem('AAAA')}`, 'utf16le');
    const properties = { 'security.protocol': 'SSL', 'ssl.ca.location': file };
    expect(() => securityFromProperties(properties)).toThrow('ssl.ca.location is not a PEM file in UTF-8');
  });

  it.each([
    [undefined, true],
    ['https', true],
    ['none', false],
    ['', false],
  ])('with the identification algorithm %j check the host name: %s', (algorithm, isChecked) => {
    const properties = { 'security.protocol': 'SSL', 'ssl.endpoint.identification.algorithm': algorithm };
    expect('checkServerIdentity' in (securityFromProperties(properties).ssl as object)).toBe(!isChecked);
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
    [{ ...sasl, KAFKA_SSL_KEY_LOCATION: 'MIIE'.repeat(16) }, /KAFKA_SSL_KEY_LOCATION has the text of a file$/],
    [{ ...sasl, KAFKA_SSL_KEY_LOCATION: btoa('-----BEGIN PRIVATE KEY-----') }, /has the text of a file$/],
    [{ ...sasl, KAFKA_SSL_CA_LOCATION: '/missing.pem' }, 'KAFKA_SSL_CA_LOCATION cannot be read'],
    [{ ...sasl, KAFKA_SSL_CA_LOCATION: `${import.meta.dirname}/types.ts` }, 'is not a PEM file'],
  ])('name the invalid variable (%#)', (environment, message) => {
    expect(() => securityFromEnvironment(environment)).toThrow(message);
  });
});
