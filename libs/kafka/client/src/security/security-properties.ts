/** Reads `ssl` and `sasl` from the config names of Kafka's Java client and of librdkafka. */
import { normalizePem, parseJaasOptions } from '@seatlog/kafka-protocol';
import { bareValue, decodeText, InputError, isEncodedKey } from '@seatlog/runtime/text';
import type { KafkaClientError } from '../errors.ts';
import { processEnvironment, readFile, type TlsOptions } from '../node-ports.ts';
import { invalidOption } from '../options.ts';
import type { SaslOptions, SecurityOptions } from './types.ts';

type Values = Readonly<Record<string, string | undefined>>;

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
const MECHANISMS = ['plain', 'scram-sha-256', 'scram-sha-512'] as const;
/** Node.js decodes the environment as UTF-8, and puts this character in place of other bytes. */
const REPLACEMENT_CHARACTER = '\uFFFD';
const PEM_HINT = 'export it again, or convert it with keytool -list -rfc or openssl pkcs12';

/**
 * Returns the client options for properties such as `security.protocol`, `sasl.jaas.config` and `ssl.ca.location`, and
 * reads the files that they name. Other properties are ignored. Throws `INVALID_CONFIGURATION`.
 */
export function securityFromProperties(properties: Values): SecurityOptions {
  return new SecurityProperties(properties, (name) => name).toOptions();
}

/**
 * Like `securityFromProperties`, for variables such as `KAFKA_SECURITY_PROTOCOL` and `KAFKA_SASL_USERNAME`. Reads
 * `process.env` by default.
 */
export function securityFromEnvironment(environment: Values = processEnvironment): SecurityOptions {
  return new SecurityProperties(environment, (name) => `KAFKA_${name.toUpperCase().replaceAll('.', '_')}`).toOptions();
}

class SecurityProperties {
  readonly #values: Values;
  readonly #keyOf: (name: string) => string;

  constructor(values: Values, keyOf: (name: string) => string) {
    this.#values = values;
    this.#keyOf = keyOf;
  }

  toOptions(): SecurityOptions {
    const protocol = this.#text('security.protocol')?.toUpperCase();
    const hint = `use ${PROTOCOLS.join(', ')}`;
    if (protocol === undefined) {
      // Ignoring these would send data without the protection that the user expects.
      const prefixes = ['ssl.', 'sasl.'].map(this.#keyOf);
      const unused = Object.keys(this.#values).find(
        (key) => bareValue(this.#values[key] ?? '') !== '' && prefixes.some((prefix) => key.startsWith(prefix)),
      );
      if (unused !== undefined) throw this.#invalid('security.protocol', `is required, because ${unused} is set`, hint);
      return {};
    }
    if (!PROTOCOLS.includes(protocol)) throw this.#invalid('security.protocol', `is ${protocol}`, hint);
    return {
      ...(protocol.endsWith('SSL') ? { ssl: this.#ssl() } : {}),
      ...(protocol.startsWith('SASL') ? { sasl: this.#sasl() } : {}),
    };
  }

  #ssl(): TlsOptions {
    const ca =
      this.#pem('ssl.ca.pem', 'ssl.truststore.certificates') ??
      this.#pemFile('ssl.ca.location') ??
      this.#pemFile('ssl.truststore.location');
    const keystore = this.#pemFile('ssl.keystore.location');
    const hostnameCheck = bareValue(this.#values[this.#keyOf('ssl.endpoint.identification.algorithm')] ?? 'https');
    return {
      ca,
      cert:
        this.#pem('ssl.certificate.pem', 'ssl.keystore.certificate.chain') ??
        this.#pemFile('ssl.certificate.location') ??
        keystore,
      key: this.#pem('ssl.key.pem', 'ssl.keystore.key') ?? this.#pemFile('ssl.key.location') ?? keystore,
      passphrase: this.#text('ssl.key.password'),
      ...(hostnameCheck === '' || hostnameCheck === 'none' ? { checkServerIdentity: () => undefined } : {}),
    };
  }

  #sasl(): SaslOptions {
    const name = this.#text('sasl.mechanism', 'sasl.mechanisms');
    const mechanism = MECHANISMS.find((candidate) => candidate === name?.toLowerCase());
    if (mechanism === undefined) {
      const hint = 'use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512; OAUTHBEARER needs a token function in the sasl option';
      throw this.#invalid('sasl.mechanism', `is ${name ?? 'missing'}`, hint);
    }
    const jaasText = this.#text('sasl.jaas.config');
    const jaas = jaasText === undefined ? undefined : parseJaasOptions(jaasText);
    if (jaas === null) {
      throw this.#invalid('sasl.jaas.config', 'is malformed', 'use: LoginModule required username="…" password="…";');
    }
    const required = (option: string): string => {
      const value = this.#text(`sasl.${option}`) ?? jaas?.get(option);
      if (value?.includes(REPLACEMENT_CHARACTER)) {
        throw this.#invalid(`sasl.${option}`, 'has bytes that are not UTF-8', 'set it from UTF-8 text');
      }
      if (value !== undefined) return value;
      throw this.#invalid(`sasl.${option}`, 'is missing', `set it, or ${this.#keyOf('sasl.jaas.config')}`);
    };
    return { mechanism, username: required('username'), password: required('password') };
  }

  /** Returns the first of the properties that is set and not empty. Spaces and quotes can be part of a password. */
  #text(...names: string[]): string | undefined {
    return names
      .map((name) => {
        const value = this.#values[this.#keyOf(name)] ?? '';
        return name.endsWith('.password') ? value.replace(/\r?\n$|\r$/, '') : bareValue(value);
      })
      .find((value) => value !== '');
  }

  #pem(...names: string[]): string | undefined {
    const name = names.find((candidate) => this.#text(candidate) !== undefined);
    return name === undefined ? undefined : this.#normalized(name, this.#text(name) ?? '');
  }

  #pemFile(name: string): Buffer | undefined {
    const content = this.#file(name);
    try {
      return content === undefined ? undefined : Buffer.from(this.#normalized(name, decodeText(content, name)));
    } catch (error) {
      throw error instanceof InputError ? this.#invalid(name, 'is not a PEM file in UTF-8', PEM_HINT) : error;
    }
  }

  #normalized(name: string, text: string): string {
    const result = normalizePem(text);
    if ('pem' in result) return result.pem;
    throw this.#invalid(name, result.problem, PEM_HINT);
  }

  #file(name: string): Buffer | undefined {
    const path = this.#text(name);
    // The error of the file system would repeat the text, which can be a private key.
    if (path?.includes('-----BEGIN') || isEncodedKey(path ?? ''))
      throw this.#invalid(name, 'has the text of a file', 'give its path');
    try {
      return path === undefined ? undefined : readFile(path);
    } catch (error) {
      throw this.#invalid(name, `cannot be read (${(error as Error).message})`, 'check the path and its permissions');
    }
  }

  #invalid(name: string, problem: string, hint: string): KafkaClientError {
    return invalidOption('client', `${this.#keyOf(name)} ${problem}`, hint);
  }
}
