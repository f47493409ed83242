import type { Readable, Writable } from 'node:stream';
import { type Admin, type ClientOptions, createClient, type KafkaClient } from '@seatlog/kafka-client';
import {
  describeHiddenLines,
  isPrintableName,
  readTextFile,
  terminalLines,
  terminalText,
  trimSpaces,
} from '@seatlog/runtime';
import { parseLines } from 'dot-properties';
import type { KeyValue } from './arguments.ts';
import { clientOptions, isKnownProperty, type Properties, PROPERTY_NAMES } from './client-properties.ts';
import { hasCode, OperationError, UsageError } from './failures.ts';

export interface Terminal {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborts on Ctrl-C. */
  readonly signal: AbortSignal;
}

interface GlobalOptions {
  readonly bootstrapServer?: string;
  readonly commandConfig?: string;
  readonly commandProperty?: readonly KeyValue[];
  readonly timeout?: number;
  readonly format: 'text' | 'json' | 'yaml';
}

type OptionalProperties = Readonly<Record<string, string | number | undefined>>;

/** A client retries a refused connection until its request times out. A user should not wait that long. */
const FIRST_CONNECTION_MS = 1000;
const CLOSE_TIMEOUT_MS = 5000;
/** Increases when a field of the JSON output is removed or changes its meaning. */
const OUTPUT_VERSION = 1;

/** Connections and output of one command. Results go to stdout, and everything else to stderr. */
export class Context implements AsyncDisposable {
  readonly terminal: Terminal;
  /** Exit code if the command does not throw. */
  exitCode = 0;
  /** Exit code of every error, for a command that reserves the other codes for its results. */
  failureCode: number | undefined;
  readonly #options: () => GlobalOptions;
  readonly #clients: KafkaClient[] = [];
  #properties: Properties | undefined;

  constructor(terminal: Terminal, options: () => GlobalOptions) {
    this.terminal = terminal;
    this.#options = options;
  }

  get isText(): boolean {
    return this.#options().format === 'text';
  }

  /** Returns the client properties. Precedence: `flags`, `-X`, `--command-config`, the environment. */
  properties(flags: OptionalProperties = {}): Properties {
    this.#properties ??= this.#readProperties();
    return new Map([...this.#properties, ...definedEntries(flags)]);
  }

  /** Returns a client that is closed at the end of the command. Rejects if no bootstrap broker is reachable. */
  async connect(overrides: Partial<ClientOptions> = { allowAutoTopicCreation: false }): Promise<KafkaClient> {
    const options = clientOptions(this.properties(), this.terminal.env);
    const client = createClient({
      clientId: 'seatlog-cli',
      onWarning: ({ message, hint }) => this.note(`warning: ${message}; ${hint}`),
      ...options,
      ...overrides,
    });
    this.#clients.push(client);
    try {
      await client.admin().describeCluster({ timeoutMs: FIRST_CONNECTION_MS, signal: this.terminal.signal });
    } catch (error) {
      if (hasCode(error, 'CONNECTION_FAILED') && error.retriable) {
        throw new OperationError(
          error.message,
          'check -b host:port and security.protocol, or start a broker with `seatlog up`',
        );
      }
      // A slow broker gets the full time limit with the next request.
      if (!hasCode(error, 'REQUEST_TIMEOUT')) throw error;
    }
    return client;
  }

  async admin(): Promise<Admin> {
    return (await this.connect()).admin();
  }

  /** Prints the result of a command: `lines` as text, otherwise `data`. Control characters but tabs are escaped. */
  async result(command: string, data: object, lines: readonly string[]): Promise<void> {
    if (this.isText)
      await this.write(lines.map((line) => `${line.split('\t').map(terminalText).join('\t')}\n`).join(''));
    else await this.documents([{ _command: command, _version: OUTPUT_VERSION, ...data }]);
  }

  /** Prints each object as a YAML document, or as a line of JSON. */
  async documents(objects: readonly object[]): Promise<void> {
    const yaml = this.#options().format === 'yaml' ? await import('yaml') : null;
    const texts = objects.map((data) => (yaml === null ? `${JSON.stringify(data)}\n` : `---\n${yaml.stringify(data)}`));
    await this.write(texts.join(''));
  }

  /** Resolves when stdout has accepted the data, so that a slow reader slows the command down. */
  write(data: string | Uint8Array): Promise<void> {
    return new Promise((resolve, reject) => {
      this.terminal.stdout.write(data, (error) => (error ? reject(error) : resolve()));
    });
  }

  /** Writes to stdout without waiting. */
  readonly print = (text: string): void => void this.terminal.stdout.write(text);

  readonly note = (line: string): void => void this.terminal.stderr.write(`${terminalLines(line)}\n`);

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close({ timeoutMs: CLOSE_TIMEOUT_MS })));
  }

  #readProperties(): Properties {
    const { bootstrapServer, commandConfig, commandProperty = [], timeout } = this.#options();
    const file = new Map(commandConfig === undefined ? [] : readPropertiesFile(commandConfig));
    // Files are shared with other clients, so only an unknown name on the command line is an error.
    const unknown = [...file.keys()].filter((name) => !isKnownProperty(name));
    const printable = unknown.filter(isPrintableName);
    for (const name of printable) this.note(`warning: ignoring ${name} in ${commandConfig}`);
    if (unknown.length > printable.length)
      this.note(`warning: in ${commandConfig}, ${describeHiddenLines(unknown.length - printable.length)}`);
    for (const [name, value] of file) {
      if (isKnownProperty(name) && /\.(?:id|rack)$/.test(name) && /\s#|^["'“]/.test(value)) {
        this.note(`warning: quotes and comments are part of the value of ${name} in ${commandConfig}`);
      }
    }
    for (const [name] of commandProperty) {
      if (!isKnownProperty(name)) {
        throw new UsageError(
          `unknown client property ${name}`,
          `use ${PROPERTY_NAMES.join(', ')}, security.protocol, ssl.* or sasl.*`,
        );
      }
    }
    return new Map([
      ['bootstrap.servers', trimSpaces(this.terminal.env['BROKERS'] ?? '') || 'localhost:9092'],
      ...file,
      ...commandProperty,
      ...definedEntries({ 'bootstrap.servers': bootstrapServer, 'request.timeout.ms': timeout }),
    ]);
  }
}

function readPropertiesFile(path: string): KeyValue[] {
  const pairs = parseLines(readTextFile(path)).filter((line) => typeof line !== 'string');
  return pairs.map(([name = '', value = '']) => [trimSpaces(name), trimSpaces(value)]);
}

function definedEntries(properties: OptionalProperties): KeyValue[] {
  return Object.entries(properties).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
}
