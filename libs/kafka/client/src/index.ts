/**
 * Kafka client for TypeScript: producer, consumer and administration. Works with Apache Kafka and any other broker
 * that supports its protocol.
 *
 * ```ts
 * await using client = createClient({ brokers: 'localhost:9092', clientId: 'booking-api' });
 * await using producer = client.producer();
 * const { offset } = await producer.send({ topic: 'reservation-events', key: 'A-1-1', value: 'taken' });
 * ```
 */
export { createClient, type KafkaClient } from './client.ts';
export type { ClientOptions } from './client-options.ts';
export * from './topics.ts';
export { batchesUntil, type CatchUpOptions, type EndOffset, whenCaughtUp } from './consumer/loop/catching-up.ts';
export { isTransientCommitError } from './consumer/consumer-errors.ts';
export {
  AdminError,
  BatchSendError,
  KafkaClientError,
  type ClientErrorCode,
  type FailedItem,
  type FailedRange,
  type KafkaClientErrorDetails,
  type WriteOutcome,
} from './errors.ts';
export type {
  Acks,
  BatchMetadata,
  CompressionName,
  DeliveryCallback,
  HeaderInput,
  OutgoingRecord,
  Partitioner,
  PartitionerInput,
  Producer,
  ProducerOptions,
  ProducerRecord,
  RecordMetadata,
  SendOptions,
  Transaction,
  TransactionOptions,
  WrittenRange,
} from './producer/types.ts';
export type {
  AssignorName,
  BatchesOptions,
  ConsumedBatch,
  PolledBatches,
  ConsumedRecord,
  Consumer,
  ConsumerHealth,
  ConsumerOptions,
  ConsumerState,
  OffsetReset,
  PartitionLag,
  PartitionsCallback,
  RecordHeader,
  RunOptions,
  TopicPartition,
  TopicPartitionOffset,
} from './consumer/types.ts';
export type {
  Admin,
  ClusterDescription,
  CommittedOffset,
  ConfigAlteration,
  ConfigDescription,
  ConfigEntry,
  ConfigResource,
  CreatedTopic,
  CreateTopicsOptions,
  FetchBatchesOptions,
  GroupDescription,
  GroupListing,
  MemberDescription,
  ListedOffset,
  LogDirDescription,
  NodeDescription,
  OffsetSpec,
  PartitionDescription,
  DeletedRecords,
  RequestOptions,
  TopicDescription,
  TopicListing,
  NewTopic,
} from './admin/types.ts';
export type { FeatureDescription, FeatureUpdate } from './admin/feature-types.ts';
export type { ConnectionMessage, RebalanceMessage, RequestMessage, RetryMessage } from './diagnostics.ts';
export type {
  AclBinding,
  AclFilter,
  NewAcl,
  ScramCredentialAlteration,
  UserScramCredentials,
} from './admin/security-types.ts';
export { securityFromEnvironment, securityFromProperties } from './security/security-properties.ts';
export type { OAuthToken, SaslOptions, ScramMechanismName, SecurityOptions } from './security/types.ts';
export { nodeConnector, type TlsOptions } from './node-ports.ts';
export type { Cancel, Clock, Connector, Link, LinkEvents, Ports, Random, Timers, Turns } from './ports.ts';
