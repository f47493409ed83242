import { type ClientOptions, securityFromEnvironment } from '@seatlog/kafka-client';
import { config } from './config.js';

export const client: ClientOptions = {
  brokers: config.BROKERS,
  // A service that starts before the set-up would otherwise create its topic, with one partition.
  allowAutoTopicCreation: false,
  // Variables such as KAFKA_SECURITY_PROTOCOL turn on TLS and SASL.
  ...securityFromEnvironment(),
};

/** A buyer or a shutdown waits for each send, so the producer gives up early. */
export const producer = { maxBlockMs: 3000, requestTimeoutMs: 3000, deliveryTimeoutMs: 5000 };

export const consumer = {
  autoOffsetReset: 'earliest',
  // Other members of the group take over the partitions of a silent one after this time.
  sessionTimeoutMs: 6000,
  heartbeatIntervalMs: 1000,
  // Seatlog's broker watches this port, and replaces a crashed member at once. Apache Kafka ignores it.
  livenessPort: config.HEALTH_PORT ?? 0,
  // The health check fails after this time without progress.
  stallTimeoutMs: 15_000,
} as const;
