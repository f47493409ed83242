import { type ClientOptions, securityFromEnvironment } from '@seatlog/kafka-client';
import { config } from './config.js';

/** Variables such as KAFKA_SECURITY_PROTOCOL turn on TLS and SASL. */
export const client: ClientOptions = { brokers: config.BROKERS, ...securityFromEnvironment() };
