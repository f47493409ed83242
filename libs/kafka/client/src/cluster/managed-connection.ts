/**
 * Connection to one broker for one purpose. Connects on demand and reconnects after a failure, with exponential
 * backoff. A connection that has been idle for almost as long as brokers allow is replaced before use, because the
 * broker may be closing it at that moment.
 */
import { retryPauseMs } from '../backoff.ts';
import { asClientError, KafkaClientError } from '../errors.ts';
import { BrokerConnection, type ConnectionSettings } from '../network/broker-connection.ts';
import type { Cancel } from '../ports.ts';
import type { BrokerAddress } from './broker-addresses.ts';
import type { Warnings } from './warnings.ts';

const RECONNECT_BACKOFF = { initialMs: 50, maxMs: 1000 };
/** A request for a coordinator waits for this backoff before it looks the coordinator up again. */
const FAILOVER_BACKOFF = { initialMs: 50, maxMs: 100 };
/** One minute less than the default of Kafka's `connections.max.idle.ms`. */
const MAX_IDLE_MS = 540_000;

type Settings = ConnectionSettings & { readonly warnings: Warnings; readonly isFailingOver?: () => boolean };

export interface ManagedConnectionListener {
  drained(): void;
  closed(error: KafkaClientError): void;
}

export class ManagedConnection {
  readonly #address: () => BrokerAddress | null;
  readonly #settings: Settings;
  readonly #listener: ManagedConnectionListener | null;
  #connection: BrokerConnection | null = null;
  #opening: Promise<BrokerConnection> | null = null;
  #cancelOpening: ((reason: KafkaClientError) => void) | null = null;
  #failures = 0;
  #probesSasl = false;
  #nextAttemptAt = -Infinity;
  #closed: KafkaClientError | null = null;

  constructor(
    address: () => BrokerAddress | null,
    settings: Settings,
    listener: ManagedConnectionListener | null = null,
  ) {
    this.#address = address;
    this.#settings = settings;
    this.#listener = listener;
  }

  /** The connection if it is ready for use, otherwise null. */
  get connection(): BrokerConnection | null {
    const connection = this.#connection;
    if (connection === null || !connection.isReady) return null;
    if (connection.idleMs < MAX_IDLE_MS && this.#hasSameAddress(connection)) return connection;
    connection.close();
    return null;
  }

  /** The connection, even if it is not ready yet. */
  get current(): BrokerConnection | null {
    return this.#connection;
  }

  get address(): BrokerAddress | null {
    return this.#address();
  }

  /** Number of consecutive failed attempts. */
  get failures(): number {
    return this.#failures;
  }

  /** Returns the connection, and connects first if necessary. Makes one attempt and rejects if it fails. */
  open(): Promise<BrokerConnection> {
    const ready = this.connection;
    if (ready !== null) return Promise.resolve(ready);
    if (this.#closed !== null) return Promise.reject(this.#closed);
    this.#opening ??= this.#connect().finally(() => {
      this.#opening = null;
      this.#cancelOpening = null;
    });
    return this.#opening;
  }

  close(reason: KafkaClientError): void {
    this.#closed = reason;
    this.#cancelOpening?.(reason);
    this.#connection?.close(reason);
  }

  async #connect(): Promise<BrokerConnection> {
    await this.#backOff();
    const address = this.#address();
    if (address === null) throw unknownBroker();
    const { ports, warnings } = this.#settings;
    const subject = `broker ${address.host}:${address.port}`;
    const begin = ports.clock.monotonic();
    try {
      const connection = await this.#connectTo(address);
      warnings.onSuccess(subject);
      return connection;
    } catch (error) {
      if (this.#closed === null) warnings.onFailure(subject, asClientError(error), begin);
      throw error;
    }
  }

  #connectTo(address: BrokerAddress): Promise<BrokerConnection> {
    return new Promise((resolve, reject) => {
      const settings = { ...this.#settings, probesSasl: this.#probesSasl };
      const connection = new BrokerConnection(address.host, address.port, settings, {
        ready: () => {
          this.#failures = 0;
          resolve(connection);
        },
        drained: () => this.#listener?.drained(),
        closed: (error) => {
          this.#failures += 1;
          this.#probesSasl = connection.mayRequireSasl || error.code === 'SECURITY_PROTOCOL_MISMATCH';
          const { clock, random } = this.#settings.ports;
          const backoff = this.#settings.isFailingOver?.() === true ? FAILOVER_BACKOFF : RECONNECT_BACKOFF;
          this.#nextAttemptAt = clock.monotonic() + retryPauseMs(backoff, this.#failures, random.fraction());
          this.#connection = null;
          reject(error);
          this.#listener?.closed(error);
        },
      });
      this.#connection = connection;
      this.#cancelOpening = (reason) => connection.close(reason);
    });
  }

  #backOff(): Promise<void> {
    const { clock, timers } = this.#settings.ports;
    const wait = this.#nextAttemptAt - clock.monotonic();
    if (wait <= 0) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const cancel: Cancel = timers.schedule(wait, resolve);
      this.#cancelOpening = (reason) => {
        cancel();
        reject(reason);
      };
    });
  }

  #hasSameAddress(connection: BrokerConnection): boolean {
    const address = this.#address();
    return address === null || (address.host === connection.host && address.port === connection.port);
  }
}

function unknownBroker(): KafkaClientError {
  return new KafkaClientError('CONNECTION_FAILED', 'the broker is no longer in the metadata', {
    retriable: true,
    hint: 'retry; the client refreshes the metadata automatically',
  });
}
