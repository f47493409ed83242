import { type ClientOptions, createClient, type KafkaClient } from '@seatlog/kafka-client';

/** Returns a client that prints no warnings, because its brokers are stopped on purpose. */
export function createQuietClient(options: ClientOptions): KafkaClient {
  return createClient({ ...options, onWarning: () => {} });
}
