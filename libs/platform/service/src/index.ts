/**
 * Configuration, logs, metrics and health checks of the ticketing processes. `@seatlog/service/nest` builds a Nest
 * application on them.
 */
export { alignedPause, BackgroundLoop, type Round, type RoundResult } from './background-work/background-loop.ts';
export { bearerSecretField, hasBearerSecret, linkWithSecret } from './http/bearer-secret.ts';
export { exitCodeOf, readConfiguration, readConfigurationOrExit } from './configuration/configuration.ts';
export {
  clientFields,
  giveWayFields,
  groupFields,
  peerFields,
  redisFields,
  serviceFields,
  toClientOptions,
  toConsumerOptions,
} from './configuration/environment-fields.ts';
export { FailingItems, isolateFailures } from './background-work/failing-items.ts';
export { field } from './configuration/field-types.ts';
export { HealthRegistry } from './health/health-registry.ts';
export { encodeJson, type JsonBody, type JsonText, respondWithJson } from './http/json-text.ts';
export { LISTENING_SOCKET_COUNT, type ListenAddress, ListeningSockets } from './http/listening-sockets.ts';
export { createLogger, type Logger } from './logging/logger.ts';
export { LOOPBACK_HOSTS, originsOf, originsOnAnyLocalPort } from './http/origins.ts';
export { askPeers, findPeers, type PeerResponse } from './http/peers.ts';
export { Progress, type Stall, STALL_MS, toReason } from './background-work/progress.ts';
export { addGauge, addLabelledGauge, Counter, Gauge, Histogram, LATENCY_BUCKETS, Registry } from './metrics/metrics.ts';
export { decodeOrSkip, placeOf, type SkipOptions, unprocessedRecords } from './health/unprocessed-records.ts';
