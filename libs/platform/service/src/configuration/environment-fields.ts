/** Environment variables that several processes share. Each process spreads the ones it needs into its schema. */
import { field } from './field-types.ts';
import { type LogLevel, logLevels } from '../logging/logger.ts';

export const clientFields = {
  BROKERS: field.addresses.describe('Addresses of the brokers as host:port, separated by commas.'),
  DATABASE_URL: field.url('postgres', 'postgresql').describe('URL of the PostgreSQL database.'),
  LOG_LEVEL: field
    .choice(logLevels)
    .default('info')
    .describe('Lowest level that is logged: trace, debug, info, warn, error, fatal or silent.'),
};

export function serviceFields(httpPort: number) {
  return {
    ...clientFields,
    HTTP_HOST: field.host.default('127.0.0.1').describe('Address on which the HTTP server listens.'),
    HTTP_PORT: field
      .integer({ min: 0, max: 65_535 })
      .default(httpPort)
      .describe('Port of the HTTP server, which also serves health checks and metrics.'),
    SEATLOG_PARENT_PID: field
      .integer({ min: 1 })
      .optional()
      .describe('Id of a process whose exit shuts the service down.'),
  };
}

/** For a service with several processes behind one address. */
export const peerFields = {
  SHARED_HTTP_PORT: field
    .integer({ min: 1, max: 65_535 })
    .optional()
    .describe('Further port, on which several processes of one Linux machine can listen together.'),
  PEER_URLS: field.httpUrls
    .refine((urls) => urls.every((url) => url.startsWith('http:')), 'must begin with http://')
    .optional()
    .describe(
      'URLs of all processes, or one name with all their addresses. `/metrics` and the control room then cover all of them, and `/metrics?scope=process` only one.',
    ),
};

/** Configuration of every service. */
export interface ServiceConfiguration {
  readonly LOG_LEVEL: LogLevel;
  readonly HTTP_HOST: string;
  readonly HTTP_PORT: number;
  readonly PEER_URLS?: readonly string[] | undefined;
  readonly SEATLOG_PARENT_PID?: number | undefined;
}

export const redisFields = {
  REDIS_URL: field.url('redis', 'rediss').describe('URL of the Redis server, or of a node of a Redis Cluster.'),
};

export const giveWayFields = {
  GIVE_WAY: field.boolean
    .default(true)
    .describe('Whether captures, mails and other background work pause while orders need the CPU time.'),
};

export function groupFields(consumerGroup: string) {
  return {
    CONSUMER_GROUP: field.name.default(consumerGroup).describe('Consumer group that the service joins.'),
    GROUP_INSTANCE_ID: field.name
      .optional()
      .describe(
        'Unique id of this process for static membership, with which a stop and a start within the session timeout keep the partitions.',
      ),
    SESSION_TIMEOUT_MS: field
      .duration({ min: 6000, max: 1_800_000 })
      .default(10_000)
      .describe('Time without a heartbeat after which a member loses its partitions.'),
  };
}

/** Returns the options of a Kafka consumer from the variables of `groupFields`. */
export function toConsumerOptions(configuration: {
  readonly CONSUMER_GROUP: string;
  readonly GROUP_INSTANCE_ID?: string | undefined;
  readonly SESSION_TIMEOUT_MS: number;
  readonly HTTP_PORT: number;
}) {
  const {
    CONSUMER_GROUP: groupId,
    GROUP_INSTANCE_ID: groupInstanceId,
    SESSION_TIMEOUT_MS: sessionTimeoutMs,
    HTTP_PORT: livenessPort,
  } = configuration;
  // After a crash, a twin learns from its next heartbeat that it must take over.
  const takeover = { livenessPort, heartbeatIntervalMs: 500 };
  return { groupId, sessionTimeoutMs, ...takeover, ...(groupInstanceId === undefined ? {} : { groupInstanceId }) };
}

/** `security` is `securityFromEnvironment()` of the client, which this layer cannot import. */
export function toClientOptions<Brokers, Security extends object>(
  clientId: string,
  configuration: { readonly BROKERS: Brokers; readonly METADATA_MAX_AGE_MS?: number },
  security: Security,
): { brokers: Brokers; clientId: string; metadataMaxAgeMs: number } & Security {
  // A service notices new partitions within this time.
  const { BROKERS: brokers, METADATA_MAX_AGE_MS: metadataMaxAgeMs = 5000 } = configuration;
  return { brokers, clientId, metadataMaxAgeMs, ...security };
}
