import { createAdmin } from './admin/create-admin.ts';
import type { Admin } from './admin/types.ts';
import type { ClientOptions } from './client-options.ts';
import { parseBrokerAddresses } from './cluster/broker-addresses.ts';
import { Cluster, type ClusterSettings } from './cluster/cluster.ts';
import { Warnings } from './cluster/warnings.ts';
import { isCalledBy } from './consumer/caller-context.ts';
import { consumerSettings } from './consumer/consumer-options.ts';
import { KafkaConsumer } from './consumer/kafka-consumer.ts';
import type { Consumer, ConsumerOptions } from './consumer/types.ts';
import { emitWarning, nodePorts, tlsConnector } from './node-ports.ts';
import { rejectUnknownOptions, withDefaults, type Defaults, invalidOption } from './options.ts';
import type { Ports } from './ports.ts';
import { KafkaProducer } from './producer/kafka-producer.ts';
import { producerSettings } from './producer/producer-options.ts';
import type { Producer, ProducerOptions } from './producer/types.ts';
import { createSaslClient } from './security/sasl-options.ts';
import type { AnyTopic } from './topics/topic.ts';

/**
 * Kafka client. One per process is enough: its producers, consumers and admins share the metadata, and each producer
 * and consumer has its own connections. Connects on first use.
 */
export interface KafkaClient extends AsyncDisposable {
  /** Creates a producer. Throws `INVALID_CONFIGURATION` for invalid options. */
  producer(options?: ProducerOptions): Producer;
  /**
   * Creates a consumer. It joins its group when the first loop starts. Throws `INVALID_CONFIGURATION` for invalid
   * options.
   */
  consumer<const T extends string | AnyTopic = string>(options?: ConsumerOptions<T>): Consumer<T>;
  /** Creates an administrative client. It uses the connections of this client and needs no `close()`. */
  admin(): Admin;
  /**
   * Closes all producers and consumers of this client, then the connections. `timeoutMs` is the time limit for each of
   * them in milliseconds. In a handler, loop body, rebalance callback or transaction, it waits only for the
   * other producers, and the rest closes afterwards.
   */
  close(options?: { readonly timeoutMs?: number }): Promise<void>;
}

/** Creates a client without connecting. Throws `INVALID_CONFIGURATION` for invalid options. */
export function createClient(options: ClientOptions): KafkaClient {
  const settings = clusterSettings(options);
  const cluster = new Cluster(settings);
  const closeables = new Set<KafkaProducer | KafkaConsumer>();
  let createdCount = 0;
  const close = async (closeOptions: { readonly timeoutMs?: number } = {}): Promise<void> => {
    rejectUnknownOptions('close', closeOptions, ['timeoutMs']);
    const { timeoutMs } = closeOptions;
    const all = [...closeables];
    const closing = all.map((each) =>
      each instanceof KafkaConsumer ? each.closeAfterBatches(timeoutMs) : each.closeAfterTransactions(timeoutMs),
    );
    const closed = Promise.allSettled(closing).then(() => cluster.close());
    // The caller's consumer or transaction waits for the caller, and then needs the connections for its last commit.
    const producers = all.filter((each) => each instanceof KafkaProducer);
    await (all.some(isCalledBy) ? Promise.allSettled(producers.map((producer) => producer.close())) : closed);
  };
  return {
    producer(producerOptions = {}) {
      createdCount += 1;
      const producer = new KafkaProducer(
        cluster,
        producerSettings(producerOptions, settings.requestTimeoutMs),
        `producer-${createdCount}`,
        (closed) => void closeables.delete(closed),
      );
      closeables.add(producer);
      return producer;
    },
    consumer<const T extends string | AnyTopic = string>(consumerOptions: ConsumerOptions<T> = {}) {
      createdCount += 1;
      const consumer = new KafkaConsumer(
        cluster,
        consumerSettings(consumerOptions),
        `consumer-${createdCount}`,
        (closed) => void closeables.delete(closed),
      );
      closeables.add(consumer);
      // Records are decoded with the topics in `consumerOptions`, which is what `T` describes.
      return consumer as unknown as Consumer<T>;
    },
    admin: () => createAdmin(cluster),
    close,
    [Symbol.asyncDispose]: () => close(),
  };
}

const DEFAULTS = {
  brokers: [],
  clientId: 'seatlog',
  connectTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  retryBackoffMs: 100,
  retryBackoffMaxMs: 1000,
  metadataMaxAgeMs: 300_000,
  allowAutoTopicCreation: true,
  receiveFrameMaxBytes: 104_857_600,
  ssl: false,
  sasl: null,
  onWarning: emitWarning,
  ports: {},
} satisfies Defaults<ClientOptions>;

function clusterSettings(options: ClientOptions): ClusterSettings {
  const { brokers, retryBackoffMs, retryBackoffMaxMs, ssl, sasl, onWarning, ports, ...settings } = withDefaults(
    'client',
    options,
    DEFAULTS,
  );
  if (typeof onWarning !== 'function') {
    throw invalidOption('client', `onWarning is a ${typeof onWarning}`, 'use a function');
  }
  const allPorts = completePorts(ports, ssl);
  return Object.freeze({
    ...settings,
    bootstrap: parseBrokerAddresses(brokers),
    retryBackoff: { initialMs: retryBackoffMs, maxMs: retryBackoffMaxMs },
    sasl: sasl === null ? undefined : createSaslClient(sasl),
    ports: allPorts,
    warnings: new Warnings(allPorts.clock, onWarning),
  });
}

function completePorts(ports: Partial<Ports>, ssl: NonNullable<ClientOptions['ssl']>): Ports {
  if (ssl === false) return { ...nodePorts, ...ports };
  if (ssl !== true && typeof ssl !== 'object') {
    throw invalidOption('client', `ssl is a ${typeof ssl}`, 'use true, false, or the options of tls.connect');
  }
  if (ports.connector !== undefined) {
    throw invalidOption('client', 'ssl cannot be combined with ports.connector', 'implement TLS in the connector');
  }
  try {
    return { ...nodePorts, ...ports, connector: tlsConnector(ssl === true ? {} : ssl) };
  } catch (error) {
    const hint = 'ca, cert and key are PEM text, not paths; an encrypted key needs its passphrase';
    throw invalidOption('client', `ssl is invalid: ${(error as Error).message}`, hint);
  }
}
