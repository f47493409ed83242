/** Reads and validates the security configs of one listener. All methods throw `ConfigError`. */
import { createSecureContext } from 'node:tls';
import { normalizePem, parseJaasOptions } from '@seatlog/kafka-protocol';
import { InputError, isEncodedKey, readTextFile, type TlsSettings } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { ConfigError } from '../config/config-error.ts';
import type { BrokerConfigValues } from '../config/definitions.ts';
import { listenerDefinitions } from '../config/security-definitions.ts';
import { type SecurityProtocol, securityProtocolOf } from '../config/security-protocol.ts';

type ListenerConfigName = keyof typeof listenerDefinitions;

const USER_OPTION = 'user_';
const PEM_HINT = 'export it again, and convert a PKCS12 store with openssl pkcs12 -nodes';

export class ListenerConfig {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  readonly #config: BrokerConfig;
  readonly #prefix: string;

  constructor(config: BrokerConfig, name: string) {
    this.name = name;
    this.protocol = securityProtocolOf(config.values, name);
    this.#config = config;
    this.#prefix = `listener.name.${name.toLowerCase()}.`;
  }

  get usesSasl(): boolean {
    return this.protocol.startsWith('SASL');
  }

  value<Name extends ListenerConfigName>(name: Name): BrokerConfigValues[Name] {
    const text = this.#config.configured(this.#prefix + name);
    if (text === undefined) return this.#config.values[name];
    const parsed = listenerDefinitions[name].parse(text, true);
    if ('problem' in parsed) throw this.invalid(name, parsed.problem);
    // The cast is safe: the value was parsed by the definition of this name.
    return parsed.value as BrokerConfigValues[Name];
  }

  invalid(name: ListenerConfigName, problem: string): ConfigError {
    return new ConfigError(this.#overrides(name) ? this.#prefix + name : name, problem);
  }

  /** Returns undefined if the listener does not use TLS. */
  tls(): TlsSettings | undefined {
    if (!this.protocol.endsWith('SSL')) return undefined;
    const versions = this.value('ssl.enabled.protocols');
    const settings: TlsSettings = {
      key: this.#pem('ssl.keystore.key', 'ssl.keystore.location'),
      cert: this.#pem('ssl.keystore.certificate.chain', 'ssl.keystore.location'),
      ca: this.#pem('ssl.truststore.certificates', 'ssl.truststore.location'),
      passphrase: this.value('ssl.key.password') ?? undefined,
      minVersion: versions.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3',
      maxVersion: versions.includes('TLSv1.3') ? 'TLSv1.3' : 'TLSv1.2',
      // KIP-684: SASL_SSL listeners use only the prefixed config.
      clientAuth: this.usesSasl && !this.#overrides('ssl.client.auth') ? 'none' : this.value('ssl.client.auth'),
      verifiesHostname: this.value('ssl.endpoint.identification.algorithm') !== '',
    };
    if (versions.length === 0) throw this.invalid('ssl.enabled.protocols', 'must not be empty');
    if (settings.clientAuth !== 'none' && settings.ca === undefined) {
      throw this.invalid('ssl.truststore.location', `is required, because ${this.name} verifies client certificates`);
    }
    try {
      createSecureContext(settings);
    } catch (error) {
      const problem = `needs a certificate and its key, with ssl.key.password if it is encrypted (${(error as Error).message})`;
      throw this.invalid('ssl.keystore.location', problem);
    }
    return settings;
  }

  /** Returns the passwords for PLAIN, by user name. */
  plainUsers(): ReadonlyMap<string, string> {
    const users = [...this.#jaasOptions('PLAIN')].filter(([option]) => option.startsWith(USER_OPTION));
    if (users.length === 0)
      throw new ConfigError(this.#jaasKey('PLAIN'), 'must list users, such as user_alice="secret"');
    return new Map(users.map(([option, password]) => [option.slice(USER_OPTION.length), password]));
  }

  /** Returns the credentials with which this node connects to this listener of other nodes. */
  login(mechanism: string): { readonly username: string; readonly password: string } {
    const options = this.#jaasOptions(mechanism);
    const username = options.get('username');
    const password = options.get('password');
    if (username && password) return { username, password };
    throw new ConfigError(
      this.#jaasKey(mechanism),
      'must contain the username and password for connections to other nodes',
    );
  }

  /**
   * This config has the login of this node and the users of PLAIN, as in `PlainLoginModule required username="node"
   * password="a" user_node="a" user_alice="b";`.
   */
  #jaasKey(mechanism: string): string {
    return `${this.#prefix}${mechanism.toLowerCase()}.sasl.jaas.config`;
  }

  #jaasOptions(mechanism: string): ReadonlyMap<string, string> {
    const key = this.#jaasKey(mechanism);
    const text = this.#config.configured(key);
    const options = text === undefined ? new Map<string, string>() : parseJaasOptions(text);
    if (options === null) throw new ConfigError(key, 'must have the form: LoginModule required name="value" ...;');
    return options;
  }

  #overrides(name: ListenerConfigName): boolean {
    return this.#config.configured(this.#prefix + name) !== undefined;
  }

  /** The listener's own file takes precedence over text that is configured for all listeners. */
  #pem(
    textName: 'ssl.keystore.key' | 'ssl.keystore.certificate.chain' | 'ssl.truststore.certificates',
    fileName: 'ssl.keystore.location' | 'ssl.truststore.location',
  ): string | undefined {
    const name = this.#overrides(fileName) || !this.value(textName) ? fileName : textName;
    const value = this.value(name);
    if (!value) return undefined;
    const result = normalizePem(name === fileName ? this.#readPemFile(fileName, value) : value);
    if ('pem' in result) return result.pem;
    throw this.invalid(name, `${result.problem}; ${PEM_HINT}`);
  }

  #readPemFile(name: ListenerConfigName, path: string): string {
    if (path.includes('-----BEGIN') || isEncodedKey(path))
      throw this.invalid(name, 'must be the path of a file, and not its text');
    try {
      return readTextFile(path);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      throw this.invalid(
        name,
        error.code === 'FILE_NOT_TEXT' ? `is not a PEM file in UTF-8; ${PEM_HINT}` : error.message,
      );
    }
  }
}
