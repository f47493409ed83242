import { type ClientOptions, securityFromEnvironment } from '@seatlog/kafka-client';
import { config } from './config.js';

export const client: ClientOptions = {
  brokers: config.BROKERS,
  // A service that starts before the set-up would otherwise create its topic, with one partition.
  allowAutoTopicCreation: false,
  // Variables such as KAFKA_SECURITY_PROTOCOL turn on TLS and SASL.
  ...securityFromEnvironment(),
};
