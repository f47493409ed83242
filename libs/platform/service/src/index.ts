/**
 * Configuration, logs, metrics and health checks of the ticketing processes. `@seatlog/service/nest` builds a Nest
 * application on them.
 */
export { alignedPause, BackgroundLoop, type Round, type RoundResult } from './background-loop.ts';
export { bearerSecretField, hasBearerSecret, linkWithSecret } from './bearer-secret.ts';
export { exitCodeOf, readConfiguration, readConfigurationOrExit } from './configuration.ts';
export {
  clientFields,
  giveWayFields,
  groupFields,
  peerFields,
  redisFields,
  serviceFields,
  toClientOptions,
  toConsumerOptions,
} from './environment-fields.ts';
export { FailingItems, isolateFailures } from './failing-items.ts';
export { field } from './field-types.ts';
export { HealthRegistry } from './health-registry.ts';
export { encodeJson, type JsonBody, type JsonText, respondWithJson } from './json-text.ts';
export { LISTENING_SOCKET_COUNT, type ListenAddress, ListeningSockets } from './listening-sockets.ts';
export { createLogger, type Logger } from './logger.ts';
export { LOOPBACK_HOSTS, originsOf, originsOnAnyLocalPort } from './origins.ts';
export { askPeers, findPeers, type PeerResponse } from './peers.ts';
export { Progress, type Stall, STALL_MS, toReason } from './progress.ts';
export { addGauge, addLabelledGauge, Counter, Gauge, Histogram, LATENCY_BUCKETS, Registry } from './metrics.ts';
export { decodeOrSkip, placeOf, type SkipOptions, unprocessedRecords } from './unprocessed-records.ts';
