import type { KafkaClientError } from './errors.ts';
import type { Ports } from './ports.ts';
import type { SecurityOptions } from './security/types.ts';

export interface ClientOptions extends SecurityOptions {
  /** Bootstrap brokers as `host:port`, in an array or separated by commas. The default port is 9092. */
  readonly brokers: string | readonly string[];
  /** Client id in the broker's logs, metrics and quotas. Default `seatlog`. */
  readonly clientId?: string;
  /** Time limit for connecting, negotiating API versions and authenticating, in milliseconds. Default 10000. */
  readonly connectTimeoutMs?: number;
  /** Time limit for a response in milliseconds. Default 30000. */
  readonly requestTimeoutMs?: number;
  /**
   * Pause before the first retry in milliseconds. Doubles with each retry up to `retryBackoffMaxMs`, with ±20 %
   * jitter. It does not grow in the two seconds after a broker of a cluster has closed a connection. Default 100.
   */
  readonly retryBackoffMs?: number;
  /** Maximum pause between retries in milliseconds. Default 1000. */
  readonly retryBackoffMaxMs?: number;
  /**
   * Age in milliseconds at which metadata is refreshed even without an error. A refresh leaves out the topics that have
   * not been used for 5 minutes. Default 300000 (5 minutes).
   */
  readonly metadataMaxAgeMs?: number;
  /**
   * Whether the broker may create an unknown topic when a producer sends to it or a consumer starts with it. A refresh
   * of the metadata and the admin client never create one. Also requires `auto.create.topics.enable` on the broker.
   * Default true.
   */
  readonly allowAutoTopicCreation?: boolean;
  /** Maximum size of a response in bytes. A larger response closes the connection. Default 104857600 (100 MiB). */
  readonly receiveFrameMaxBytes?: number;
  /**
   * Called when the client has been retrying for three seconds because a broker, topic, partition, leader or coordinator
   * is missing, and then once a minute. `hint` has the remedy. Default: `process.emitWarning`, which writes to stderr.
   */
  readonly onWarning?: (warning: KafkaClientError) => void;
  /** Replacements for the clock, timers, randomness or network, for tests and simulation. Default: those of Node. */
  readonly ports?: Partial<Ports>;
}
