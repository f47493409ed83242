/** Kafka for NestJS: an injectable client and producer, and decorators for methods that process records. */
export type { HandlerProgress } from './handler-subscription.ts';
export { KafkaConsumers } from './kafka-consumers.ts';
export {
  type FailedRecord,
  type FailureAction,
  type HandlerConsumerOptions,
  type KafkaAssignmentContext,
  KafkaBatch,
  type KafkaCallContext,
  type KafkaContext,
  type KafkaTransactionContext,
  type KafkaEvents,
  KafkaHandler,
  type KafkaHandlerOptions,
  KafkaPayload,
  OnKafkaEvent,
  type RetryOptions,
  UnprocessableRecordError,
} from './kafka-handler.ts';
export {
  type ConsumerInterceptor,
  type ConsumerStep,
  InjectKafkaClient,
  InjectKafkaProducer,
  KAFKA_CLIENT,
  type KafkaModuleOptions,
} from './kafka-options.ts';
export { KafkaModule } from './kafka.module.ts';
export { readCompacted, type ReadCompactedOptions } from './read-compacted.ts';
export { publishDeadLetter } from './dead-letter-topic.ts';
